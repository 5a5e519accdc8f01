package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.PullResult;
import io.perigee.client.consumer.PullStatus;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import io.perigee.testkit.PerigeeSimulation;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

@PerigeeSimulation(replicas = 1)
class RecreatedTopicTest extends ConsumerFixture
{
    @Test
    void shouldNotUseTheOffsetsOfTheDeletedTopic() throws Exception
    {
        send(FIRST, "a", "b");
        final DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("g");
        shutdowns.add(consumer::shutdown);
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.start();
        consumer.updateConsumeOffset(FIRST, consumer.pull(FIRST, "*", 0, 2).getNextBeginOffset());

        recreate(2);
        send(FIRST, "c", "d", "e");
        cluster.advance(Duration.ofSeconds(6));
        consumer.updateConsumeOffset(FIRST, 2);
        cluster.advance(Duration.ofSeconds(6));

        assertEquals(0, consumer.fetchConsumeOffset(FIRST, true));
        final PullResult result = consumer.pull(FIRST, "*", 2, 2);
        assertEquals(PullStatus.OFFSET_ILLEGAL, result.getPullStatus());
        assertEquals(0, result.getNextBeginOffset());
        assertEquals("c", new String(consumer.pull(FIRST, "*", 0, 1).getMsgFoundList().get(0).getBody()));
    }

    @Test
    void shouldNotUseAnOffsetThatARefusedPullHasReturned() throws Exception
    {
        send(FIRST, "a", "b");
        final DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("g");
        shutdowns.add(consumer::shutdown);
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.start();
        final long offset = consumer.pull(FIRST, "*", 9, 1).getNextBeginOffset();

        recreate(2);
        send(FIRST, "c", "d", "e");
        cluster.advance(Duration.ofSeconds(2));

        assertEquals(0, consumer.pull(FIRST, "*", offset, 1).getNextBeginOffset());
    }

    @Test
    void shouldNotUseAnOffsetThatWasFetchedBeforeTheFirstPull() throws Exception
    {
        send(FIRST, "a", "b");
        final DefaultMQPushConsumer earlier = member("a", calls::add);
        earlier.start();
        awaitCall("b");
        earlier.shutdown();
        final DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("g");
        shutdowns.add(consumer::shutdown);
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.start();
        assertEquals(2, consumer.fetchConsumeOffset(FIRST, true));

        recreate(2);
        send(FIRST, "c", "d", "e");

        assertEquals(0, consumer.pull(FIRST, "*", 2, 1).getNextBeginOffset());
    }

    @Test
    void shouldReportTheQueuesAsGoneAndNew() throws Exception
    {
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.setMessageQueueListener((topic, all, own) -> calls.add(own.size() + " queues"));
        consumer.start();
        awaitCall("2 queues");

        recreate(2);
        cluster.advance(Duration.ofSeconds(3));

        assertEquals(List.of("2 queues", "0 queues", "2 queues"), calls);
    }

    @Test
    void shouldSendToATopicThatWasMissingAMomentAgo() throws Exception
    {
        final Message message = new Message("late", new byte[1]);
        assertThrows(MQClientException.class, () -> producer.send(message));

        admin((admin) -> admin.createTopic("late", 1));

        assertEquals(0, producer.send(message).getQueueOffset());
    }

    @Test
    void shouldSendToTheNewTopicInOrder() throws Exception
    {
        member("a", calls::add).start();
        send(FIRST, "old");
        awaitCall("old");
        recreate(2);

        final List<String> sent = new ArrayList<>(calls);
        for (int i = 0; i < 50; i++)
        {
            sent.add("m" + i);
            producer.sendOneway(new Message("orders", ("m" + i).getBytes()), FIRST);
            cluster.advance(Duration.ofNanos(i < 10 ? 0 : 50_000));
        }

        awaitCall("m49");
        assertEquals(sent, calls);
    }

    @Test
    void shouldClearTheLastValuesOfADeletedTopic() throws Exception
    {
        admin((admin) -> admin.keepLastValues("orders", 4, 0));
        send(SECOND, "a");
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.subscribe("orders", MessageSelector.byTag("*").fromLastValues());
        consumer.setSnapshotListener(new SnapshotListener()
        {
            @Override
            public void onSnapshotStart(final MessageQueue queue)
            {
                calls.removeIf((value) -> SECOND.equals(queue));
            }

            @Override
            public void onSnapshotEnd(final MessageQueue queue)
            {
            }
        });
        consumer.start();
        awaitCall("a");

        admin((admin) -> admin.deleteTopic("orders"));

        cluster.await(LIMIT, calls::isEmpty);
    }

    @Test
    void shouldContinueAGroupInAQueueThatReturns() throws Exception
    {
        continueInAQueueThatReturns(MessageModel.CLUSTERING);
    }

    @Test
    void shouldContinueABroadcastInAQueueThatReturns() throws Exception
    {
        continueInAQueueThatReturns(MessageModel.BROADCASTING);
    }

    private void continueInAQueueThatReturns(final MessageModel model) throws Exception
    {
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.setMessageModel(model);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.setPullBatchSize(1);
        consumer.setPullInterval(60_000);
        consumer.start();
        send(SECOND, "a", "cached");
        cluster.advance(Duration.ofSeconds(6));

        admin((admin) -> admin.alterTopic("orders", 2, 1, Admin.UNCHANGED));
        admin((admin) -> admin.forceAlterTopic("orders", 1, 1, Admin.UNCHANGED));
        cluster.advance(Duration.ofSeconds(6));
        consumer.setPullInterval(0);
        admin((admin) -> admin.alterTopic("orders", 2, 2, Admin.UNCHANGED));
        cluster.advance(Duration.ofSeconds(6));
        send(SECOND, "b");

        awaitCall("b");
        assertEquals(List.of("a", "cached", "b"), calls);
    }
}
