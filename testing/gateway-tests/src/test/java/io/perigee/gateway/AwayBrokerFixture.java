package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.server.PerigeeServer;
import org.agrona.CloseHelper;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A topic has two queues at each of two brokers, and a test stops or drains the second broker. */
abstract class AwayBrokerFixture
{
    static final String SECOND = "second";
    static final String REMOVE = "perigee cluster remove second";

    final GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
    final String topic = fixture.newTopic(2);
    final List<MessageQueue> queues = Stream.of("b0", SECOND).flatMap(
        (name) -> Stream.of(new MessageQueue(topic, name, 0), new MessageQueue(topic, name, 1))).toList();
    final List<AutoCloseable> clients = new ArrayList<>();
    final Set<String> received = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path directory;
    PerigeeServer second;

    @BeforeEach
    void start() throws Exception
    {
        startSecond();
        assertEquals(queues, fixture.producer().fetchPublishMessageQueues(topic));
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(() -> CloseHelper.closeAll(clients), second, fixture);
    }

    void assertKeysStayAndOtherSendsMove(final String fix) throws Exception
    {
        final DefaultMQProducer producer = fixture.producer();
        assertEquals(queues, producer.fetchPublishMessageQueues(topic));
        assertEquals(queues.get(1), producer.send(message(), new SelectMessageQueueByHash(), 1).getMessageQueue());
        assertThrows(RemotingException.class, () -> producer.send(message(), new SelectMessageQueueByHash(), 3));

        for (int i = 0; i < queues.size(); i++)
        {
            assertEquals("b0", producer.send(message()).getMessageQueue().getBrokerName());
        }
        for (int i = 0; i < queues.size(); i++)
        {
            assertEquals("b0", producer.send(List.of(message(), message())).getMessageQueue().getBrokerName());
        }
        for (int i = 0; i < 4 * queues.size(); i++)
        {
            assertEquals(SendStatus.SEND_OK, fixture.sendAsynchronously(message()).get().getSendStatus());
        }

        assertOnlyOneWaySendsWithoutKeysMove();
        try (RawClient raw = new RawClient(address(SECOND)))
        {
            final String remark = raw.call(send()).remark();
            assertTrue(remark.contains(SECOND) && remark.contains(fix), remark);
        }
    }

    void assertOnlyOneWaySendsWithoutKeysMove() throws Exception
    {
        final long storedBefore = storedAtFirst();
        final int waitingBefore = waitingOneWaySends();
        for (int i = 0; i < 2 * queues.size(); i++)
        {
            fixture.producer().sendOneway(new Message(topic, new byte[1]));
        }
        fixture.producer().sendOneway(new Message(topic, "", "key", new byte[1]), queues.get(2));

        Await.until(() -> waitingOneWaySends() + refusedOneWaySends() + storedAtFirst() >
            waitingBefore + storedBefore + 2 * queues.size());
        assertEquals(waitingBefore + 1, waitingOneWaySends());
        assertEquals(0, refusedOneWaySends());
        assertEquals(storedBefore + 2 * queues.size(), storedAtFirst());
    }

    long refusedOneWaySends()
    {
        return fixture.gateway().status().oneWayRefusals().getOrDefault("send", 0L);
    }

    int waitingOneWaySends()
    {
        return fixture.gateway().status().oneWayWaiting().get(SECOND);
    }

    long storedAtFirst()
    {
        try (Admin admin = fixture.client().admin("b0"))
        {
            return admin.queueOffsets(topic, 0).maxOffset() + admin.queueOffsets(topic, 1).maxOffset();
        }
    }

    static void assertNamesSecond(final Executable request)
    {
        final String text = assertThrows(Exception.class, request).getMessage();
        assertTrue(text.contains(REMOVE), text);
    }

    void push(final String group, final Setup setup) throws Exception
    {
        final DefaultMQPushConsumer consumer = fixture.configure(new DefaultMQPushConsumer(group));
        clients.add(consumer::shutdown);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setHeartbeatBrokerInterval(1_000);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            record(group, messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        setup.apply(consumer);
        consumer.start();
    }

    void record(final String group, final List<MessageExt> messages)
    {
        messages.forEach((message) -> received.add(group + " " + new String(message.getBody(), UTF_8)));
    }

    void awaitReceived(final DefaultLitePullConsumer lite, final int count)
    {
        assertTrue(Deadline.after(Duration.ofSeconds(45)).await(() ->
        {
            record("lite", lite.poll(10));
            return count == received.size();
        }), received::toString);
    }

    void sendToEachQueue() throws Exception
    {
        for (final MessageQueue queue : queues)
        {
            final String body = queue.getBrokerName() + "/" + queue.getQueueId();
            fixture.producer().send(new Message(topic, "", "key", body.getBytes(UTF_8)), queue);
        }
    }

    Message message()
    {
        return new Message(topic, new byte[1]);
    }

    Command send()
    {
        return Command.request(RequestCode.SEND_MESSAGE_V2).with("b", topic).with("e", 0);
    }

    String address(final String broker)
    {
        return fixture.brokerAddress(broker);
    }

    void startSecond()
    {
        second = PerigeeServer.launch(fixture.secondBroker(directory).topic(topic, 2));
        fixture.awaitSecondBroker(second);
    }

    void stopSecond()
    {
        second.close();
        Await.until(() -> fixture.gateway().status().isAway().getOrDefault(SECOND, false));
    }

    @FunctionalInterface
    interface Setup
    {
        void apply(DefaultMQPushConsumer consumer) throws MQClientException;
    }
}
