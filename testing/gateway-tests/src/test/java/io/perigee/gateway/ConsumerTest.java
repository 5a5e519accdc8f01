package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * RocketMQ's own consumers.
 */
@Tag("system")
@Timeout(60)
class ConsumerTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();
    private final RawConsumer probe = new RawConsumer(fixture);
    private final BlockingQueue<MessageExt> received = new LinkedBlockingQueue<>();
    private final List<Runnable> shutdowns = new ArrayList<>();

    @AfterEach
    void close()
    {
        shutdowns.forEach(Runnable::run);
        probe.close();
    }

    @Test
    void shouldDeliverMessageUnchanged() throws Exception
    {
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.subscribe(probe.topic, MessageSelector.bySql("city = 'Zürich'"));
        consumer.start();
        final Message sent = new Message(probe.topic, "tag", "k1 k2", 7, new byte[10_000], true);
        sent.putUserProperty("city", "Zürich");
        probe.produce("other");
        final SendResult result = fixture.producer().send(sent);

        final MessageExt message = received.take();
        assertArrayEquals(sent.getBody(), message.getBody());
        assertEquals(List.of(result.getMsgId(), "tag", "k1 k2", 7, "Zürich"), List.of(
            message.getMsgId(), message.getTags(), message.getKeys(), message.getFlag(), message.getProperty("city")));
        assertEquals(result.getOffsetMsgId(),
            MessageDecoder.createMessageId(message.getStoreHost(), message.getCommitLogOffset()));
    }

    @Test
    @Tag("long")
    void shouldLeaveOutNativePropertiesThatDoNotFit() throws Exception
    {
        newConsumer().start();
        try (Publisher publisher = fixture.client().addPublisher(probe.topic, 0))
        {
            publisher.awaitConnected(Duration.ofSeconds(30));
            assertTrue(publisher.offer(new OutgoingMessage().topic(publisher.topic())
                .property("long", "x".repeat(32_740)).property("a", "b")
                .body(new UnsafeBuffer(new byte[3]), 0, 3)) > 0);
            assertTrue(publisher.awaitAnswers(Duration.ofSeconds(30)));
        }

        final MessageExt message = received.take();
        assertEquals("b", message.getProperty("a"));
        assertNull(message.getProperty("long"));
    }

    @Test
    void shouldNotStartWithInvalidFilter() throws Exception
    {
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.subscribe(probe.topic, MessageSelector.bySql("a >"));

        assertEquals(ResultCode.SUBSCRIPTION_PARSE_FAILED,
            assertThrows(MQClientException.class, consumer::start).getResponseCode());
    }

    @Test
    void shouldRetryAndThenStoreDeadLetter() throws Exception
    {
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.setMaxReconsumeTimes(1);
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            received.addAll(messages);
            context.setDelayLevelWhenNextConsume(1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        probe.produce("a");

        assertEquals("a", probe.awaitDeadLetter().getTags());
        assertEquals(List.of(probe.topic + " 0", probe.topic + " 1"),
            received.stream().map((message) -> message.getTopic() + " " + message.getReconsumeTimes()).toList());
    }

    @Test
    void shouldStoreDeadLetterOfOrderlyConsumer() throws Exception
    {
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.setMaxReconsumeTimes(1);
        consumer.setSuspendCurrentQueueTimeMillis(10);
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            received.addAll(messages);
            return "a".equals(messages.get(0).getTags()) ?
                ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT : ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        probe.produce("a", "b");

        assertEquals(List.of("a", "a", "b"), List.of(nextTag(), nextTag(), nextTag()));
        final MessageExt deadLetter = probe.awaitDeadLetter();
        assertEquals(2, deadLetter.getReconsumeTimes());
        assertArrayEquals(new byte[100], deadLetter.getBody());
    }

    @Test
    @Tag("long")
    void shouldRetryCopyThatClientSendsItself() throws Exception
    {
        newConsumer().start();
        final Message copy = new Message("%RETRY%" + probe.group, "a", new byte[1]);
        copy.getProperties().putAll(Map.of("RETRY_TOPIC", probe.topic, "RECONSUME_TIME", "3", "DELAY", "1"));
        fixture.producer().send(copy);

        final MessageExt retry = received.take();
        assertEquals(probe.topic, retry.getTopic());
        assertEquals(3, retry.getReconsumeTimes());
    }

    @Test
    @Tag("long")
    void shouldFollowResetWhileItRuns() throws Exception
    {
        newConsumer().start();
        probe.produce("a");
        assertEquals("a", nextTag());

        probe.reset(0);
        assertEquals("a", nextTag());
    }

    @Test
    void shouldHandQueueToNextMember() throws Exception
    {
        final DefaultMQPushConsumer first = newConsumer();
        first.setAwaitTerminationMillisWhenShutdown(10_000);
        first.start();
        probe.produce("a");
        assertEquals("a", nextTag());

        final DefaultMQPushConsumer second = newConsumer();
        second.setInstanceName(first.getInstanceName() + "-next");
        second.start();
        first.shutdown();
        probe.produce("b");
        assertEquals("b", nextTag());
    }

    @Test
    @Tag("long")
    void shouldBroadcastWithoutGroupAtBroker() throws Exception
    {
        probe.produce("a");
        for (int i = 0; i < 2; i++)
        {
            final DefaultMQPushConsumer consumer = newConsumer();
            consumer.setMessageModel(MessageModel.BROADCASTING);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.start();
            assertEquals("a", nextTag());
        }
        assertTrue(fixture.admin(Admin::listGroups).stream().noneMatch((group) -> probe.group.equals(group.name())));
    }

    @Test
    void shouldPollAndCommit() throws Exception
    {
        probe.produce("a", "b");
        final DefaultLitePullConsumer consumer = fixture.configure(new DefaultLitePullConsumer(probe.group));
        shutdowns.add(consumer::shutdown);
        consumer.subscribe(probe.topic, "b");
        consumer.start();

        assertEquals("b", consumer.poll(50_000).get(0).getTags());
        consumer.commit(consumer.assignment(), true);
        Await.until(() -> 2 == probe.committed());
    }

    @Test
    @Tag("long")
    void shouldPullWhatTheGroupHasPoppedWithoutAcknowledgement() throws Exception
    {
        probe.produce("a", "b");
        probe.raw.call(probe.request(RequestCode.POP_MESSAGE)
            .with("maxMsgNums", 2).with("invisibleTime", 600_000).with("pollTime", 20_000));
        Await.until(() -> 0 == probe.committed());
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.setClientRebalance(false);
        consumer.start();

        assertNull(received.take().getProperty("POP_CK"));
        assertNull(received.take().getProperty("POP_CK"));
    }

    @Test
    @Tag("long")
    void shouldPopWhenBrokerRebalances() throws Exception
    {
        probe.setMode(probe.topic, "POP", 0);
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.setClientRebalance(false);
        consumer.start();
        probe.produce("a");

        assertNotNull(received.take().getProperty("POP_CK"));
        Await.until(() -> 1 == probe.committed());
    }

    @Test
    @Tag("long")
    void shouldGivePopConsumerTheRetriesOfFormerConsumers() throws Exception
    {
        probe.setMode(probe.topic, "POP", 0);
        probe.raw.call(probe.request(RequestCode.SEND_MESSAGE).with("topic", "%RETRY%" + probe.group)
            .with("properties", "TAGS\1left").body(new byte[1]));
        final DefaultMQPushConsumer consumer = newConsumer();
        consumer.setClientRebalance(false);
        consumer.start();

        assertEquals("left", nextTag());
    }

    private String nextTag() throws InterruptedException
    {
        return received.take().getTags();
    }

    private DefaultMQPushConsumer newConsumer() throws MQClientException
    {
        final DefaultMQPushConsumer consumer = fixture.configure(new DefaultMQPushConsumer(probe.group));
        shutdowns.add(consumer::shutdown);
        consumer.subscribe(probe.topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }
}
