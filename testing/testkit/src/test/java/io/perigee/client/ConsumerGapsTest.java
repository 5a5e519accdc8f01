package io.perigee.client;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;
import io.perigee.testkit.PerigeeSimulation;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Classic consumers at messages that retention has removed, or that their listeners fail on, in a Raft group. */
@PerigeeSimulation(replicas = 3, settings = "perigee.journal.retention.time=20s")
class ConsumerGapsTest extends ConsumerFixture
{
    @Test
    void shouldLetAnOrderlyListenerWaitUntilItsGroupIsReset() throws Exception
    {
        missMessages();
        member("a", calls::add).start();
        awaitCall("other");
        cluster.advance(Duration.ofSeconds(3));

        assertEquals(List.of("first", "other"), calls);
        assertEquals(1, logged.stream().filter((line) -> line.endsWith("groups skip g --topic orders")).count());
        admin((admin) -> assertEquals(1, admin.listWaitingQueues().size()));

        admin((admin) -> admin.resetOffsets("g", "orders", Admin.EARLIEST));
        awaitCall("later");
    }

    @Test
    void shouldLetALitePullConsumerWaitUntilItSeeks() throws Exception
    {
        missMessages();
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("g");
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.assign(List.of(FIRST));
        consumer.start();
        shutdowns.add(consumer::shutdown);
        assertEquals(List.of(), consumer.poll(3_000));

        consumer.seekToBegin(FIRST);
        assertEquals("later", new String(consumer.poll(3_000).get(0).getBody()));
    }

    @Test
    void shouldLetAConcurrentListenerContinue() throws Exception
    {
        missMessages();
        concurrent().start();
        awaitCall("later");

        assertTrue(logged.stream().anyMatch((line) -> line.contains("offset 2 instead of 1")), logged::toString);
    }

    @Test
    void shouldWaitAtRemovedMessagesOfAQueueThatWasAddedWhileItsGroupWasStopped() throws Exception
    {
        missMessagesOfAddedQueue();
        member("a", calls::add).start();
        awaitCall("other");
        cluster.advance(Duration.ofSeconds(3));

        assertEquals(List.of("first", "other"), calls);
        admin((admin) -> assertEquals(
            List.of(new WaitingQueue("g", "orders", 2, 0, ErrorCode.WAITS_AT_GAP)), admin.listWaitingQueues()));
        admin((admin) -> assertEquals(0, admin.committedOffset("g", "orders", 2)));

        admin((admin) -> admin.resetOffsets("g", "orders", Admin.EARLIEST));
        awaitCall("later");
    }

    @Test
    void shouldReportThatAConcurrentListenerSkipsInAnAddedQueue() throws Exception
    {
        missMessagesOfAddedQueue();
        concurrent().start();
        awaitCall("later");

        assertTrue(logged.stream().anyMatch((line) -> line.contains("offset 1 instead of 0")), logged::toString);
    }

    @Test
    void shouldLetABroadcastingConsumerWaitThatHasNeverHadAMessage() throws Exception
    {
        final DefaultMQPushConsumer first = member("a", calls::add);
        first.setMessageModel(MessageModel.BROADCASTING);
        first.start();
        first.shutdown();
        miss(FIRST);

        final DefaultMQPushConsumer second = member("a", calls::add);
        second.setMessageModel(MessageModel.BROADCASTING);
        second.start();
        awaitCall("other");
        cluster.advance(Duration.ofSeconds(3));

        assertEquals(List.of("other"), calls);
    }

    @Test
    void shouldLetANewGroupStartAfterRemovedMessages() throws Exception
    {
        missMessagesOfAddedQueue();
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.setConsumerGroup("new");
        consumer.start();

        awaitCall("later");
        admin((admin) -> assertEquals(List.of(), admin.listWaitingQueues()));
    }

    @Test
    void shouldLetAReaderOfLastValuesWaitIfItIgnoresTheStartOfASnapshot() throws Exception
    {
        final byte[] value = new byte[60_000];
        cluster.random().nextBytes(value);
        admin((admin) -> admin.keepLastValues("orders", 4, 65_536));
        final DefaultMQPushConsumer consumer = member("a", (body) -> {});
        consumer.subscribe("orders", MessageSelector.byTag("*").fromLastValues());
        consumer.setSnapshotListener((queue) -> calls.add("snapshot " + queue.getQueueId()));
        consumer.setPullThresholdForQueue(1);
        consumer.start();
        awaitCall("snapshot 0");
        consumer.suspend();
        for (int i = 0; producer.minOffset(FIRST) < 50; i++)
        {
            assertTrue(i < 200, "retention removes nothing");
            producer.send(new Message("orders", "", "key", value), FIRST);
            cluster.advance(Duration.ofSeconds(1));
        }
        consumer.resume();

        cluster.await(LIMIT, () -> logged.stream().anyMatch((line) -> line.endsWith("groups skip g --topic orders")));
        assertEquals(1, calls.stream().filter("snapshot 0"::equals).count());
    }

    @Test
    void shouldRetryABroadcastMessageThatItsListenerFailsOn() throws Exception
    {
        final DefaultMQPushConsumer consumer = concurrent();
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.start();
        send(FIRST, "fails");

        cluster.await(Duration.ofMinutes(3), () -> calls.size() > 20);
    }

    @Test
    void shouldDropABroadcastMessageAtTheLimitOfItsApplication() throws Exception
    {
        final DefaultMQPushConsumer consumer = concurrent();
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setMaxReconsumeTimes(1);
        consumer.start();
        send(FIRST, "fails");
        cluster.advance(Duration.ofSeconds(20));

        assertEquals(List.of("fails", "fails"), calls);
    }

    @Test
    void shouldRepeatAMessageThatItsListenerRollsBack() throws Exception
    {
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            calls.add(new String(messages.get(0).getBody()));
            return 1 == calls.size() ? ConsumeOrderlyStatus.ROLLBACK : ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        send(FIRST, "a", "b");
        awaitCall("b");

        assertEquals(List.of("a", "a", "b"), calls);
    }

    private DefaultMQPushConsumer concurrent() throws Exception
    {
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            calls.add(new String(messages.get(0).getBody()));
            return calls.contains("fails") ?
                ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }

    /** The group reads the first message of the first queue, and retention removes the second. */
    private void missMessages() throws Exception
    {
        readFirst();
        miss(FIRST);
    }

    private void missMessagesOfAddedQueue() throws Exception
    {
        readFirst();
        admin((admin) -> admin.alterTopic("orders", 3, 3, 6));
        cluster.advance(Duration.ofSeconds(35));
        miss(new MessageQueue("orders", "b0", 2));
    }

    private void readFirst() throws Exception
    {
        final DefaultMQPushConsumer consumer = member("first", calls::add);
        consumer.start();
        send(FIRST, "first");
        awaitCall("first");
        consumer.shutdown();
    }

    private void miss(final MessageQueue queue) throws Exception
    {
        send(queue, "missed");

        final byte[] filler = new byte[300_000];
        cluster.random().nextBytes(filler);
        producer.createTopic("", "filler", 1, null);
        for (int i = 0; producer.minOffset(queue) < producer.maxOffset(queue); i++)
        {
            assertTrue(i < 50, "retention removes nothing");
            producer.send(new Message("filler", filler));
            cluster.advance(Duration.ofSeconds(3));
        }
        send(queue, "later");
        send(SECOND, "other");
    }
}
