package io.perigee.client.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DefaultLitePullConsumerTest
{
    private static final MessageQueue QUEUE = new MessageQueue("TopicTest", "broker-a", 0);

    private final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("group");

    @Test
    void shouldHaveTheDefaultsOfRocketMQ()
    {
        assertEquals(10, consumer.getPullBatchSize());
        assertEquals(10_000, consumer.getPullThresholdForAll());
        assertEquals(1000, consumer.getPullThresholdForQueue());
        assertEquals(100, consumer.getPullThresholdSizeForQueue());
        assertEquals(5000, consumer.getPollTimeoutMillis());
        assertEquals(5000, consumer.getAutoCommitIntervalMillis());
        assertEquals(30_000, consumer.getTopicMetadataCheckIntervalMillis());
        assertEquals(MessageModel.CLUSTERING, consumer.getMessageModel());
        assertTrue(consumer.isAutoCommit());
        assertFalse(consumer.isRunning());
    }

    @Test
    void shouldNotMixSubscribedAndAssignedQueues() throws Exception
    {
        consumer.subscribe("TopicTest");
        assertThrows(IllegalStateException.class, () -> consumer.assign(Set.of(QUEUE)));
        consumer.unsubscribe("TopicTest");
        consumer.assign(Set.of(QUEUE));
        assertThrows(MQClientException.class, () -> consumer.subscribe("TopicTest"));

        assertEquals(Set.of(QUEUE), consumer.assignment());
    }

    @Test
    void shouldKeepItsQueuesWhenAnAssignmentIsRefused()
    {
        assertEquals(Set.of(), consumer.assignment());
        consumer.assign(Set.of(QUEUE));
        for (final MessageQueue bad : List.of(
            new MessageQueue("a b", "b0", 0), new MessageQueue("t", null, 0), new MessageQueue("t", "b0", -1)))
        {
            assertThrows(IllegalArgumentException.class, () -> consumer.assign(List.of(QUEUE, bad)));
        }

        assertEquals(Set.of(QUEUE), consumer.assignment());
    }

    @Test
    void shouldReportMisuse()
    {
        assertThrows(IllegalStateException.class, consumer::poll);
        assertThrows(IllegalStateException.class, consumer::commit);
        assertThrows(IllegalArgumentException.class, () -> consumer.assign(List.of()));
        assertThrows(IllegalArgumentException.class, () -> consumer.setSubExpressionForAssign("TopicTest", " "));
        assertThrows(IllegalArgumentException.class, () -> consumer.commit(Map.of(QUEUE, -2L), false));
        consumer.setNamesrvAddr(null);
        assertTrue(assertThrows(MQClientException.class, consumer::start).getMessage()
            .contains("No name server address"));
        consumer.setPullBatchSize(0);
        assertTrue(assertThrows(MQClientException.class, consumer::start).getMessage()
            .contains("pullBatchSize is 0 but must be 1 to 1024"));
        consumer.shutdown();
    }

    @Test
    void shouldAcceptMessagesOfTheMaximumLength() throws Exception
    {
        consumer.setNamesrvAddr("127.0.0.1:1");
        try (PerigeeClient client = consumer.connect())
        {
            assertEquals(64 * 1024 * 1024, client.context().get(ClientContext.MAX_MESSAGE_LENGTH));
        }
    }

    @Test
    void shouldRejectACommitOfAQueueThatItDoesNotOwn() throws Exception
    {
        consumer.setNamesrvAddr("127.0.0.1:1");
        consumer.start();
        try
        {
            assertTrue(assertThrows(IllegalStateException.class, () -> consumer.commit(Map.of(QUEUE, 1L), false))
                .getMessage().contains(QUEUE.toString()));
            assertThrows(IllegalStateException.class, () -> consumer.commit(Set.of(QUEUE), false));
            consumer.commit(Map.of(QUEUE, -1L), false);
        }
        finally
        {
            consumer.shutdown();
        }
    }
}
