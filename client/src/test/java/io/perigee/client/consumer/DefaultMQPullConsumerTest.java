package io.perigee.client.consumer;

import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DefaultMQPullConsumerTest
{
    private static final MessageQueue QUEUE = new MessageQueue("TopicTest", "broker-a", 0);

    private final DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("group");

    @Test
    void shouldReportAnInterrupt()
    {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> consumer.pullBlockIfNotFound(QUEUE, "*", 0, 32));
    }

    @Test
    void shouldReportMisuse()
    {
        assertThrows(MQClientException.class, () -> consumer.pull(null, "*", 0, 32));
        assertThrows(MQClientException.class, () -> consumer.pull(QUEUE, "*", -1, 32));
        assertThrows(MQClientException.class, () -> consumer.pull(QUEUE, "*", 0, 0));
        assertThrows(MQClientException.class, () -> consumer.updateConsumeOffset(QUEUE, 1));
        assertTrue(assertThrows(MQClientException.class, () -> consumer.pull(QUEUE, "*", 0, 32)).getMessage()
            .contains("start() it first"));
        consumer.setMessageModel(MessageModel.BROADCASTING);
        assertTrue(assertThrows(MQClientException.class, consumer::start).getMessage().contains("cannot broadcast"));
        consumer.shutdown();
    }
}
