package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.KeyQueues;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import org.agrona.CloseHelper;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.topic.DeleteTopicSubCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A topic has two queues at each of two brokers, and the second broker is stopped or drained. */
@Tag("system")
@Timeout(120)
class AwayBrokerTest
{
    private static final String SECOND = "second";
    private static final String REMOVE = "perigee cluster remove second";

    private final GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
    private final String topic = fixture.newTopic(2);
    private final List<MessageQueue> queues = Stream.of("b0", SECOND).flatMap(
        (name) -> Stream.of(new MessageQueue(topic, name, 0), new MessageQueue(topic, name, 1))).toList();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path directory;
    private PerigeeServer second;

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

    @Test
    void shouldKeepTheQueuesOfKeysUntilTheBrokerIsRemoved() throws Exception
    {
        stopSecond();
        assertKeysStayAndOtherSendsMove(REMOVE);
        fixture.restartGateway();
        assertKeysStayAndOtherSendsMove(REMOVE);
        assertFalse(fixture.notices(REMOVE).isEmpty());

        try (Admin admin = fixture.client().admin("b0"))
        {
            admin.removeBroker(SECOND);
        }

        Await.until(() -> 2 == fixture.producer().fetchPublishMessageQueues(topic).size());
        Await.until(() -> Map.of("b0", false).equals(fixture.gateway().status().isAway()));
    }

    @Test
    void shouldKeepTheQueuesOfKeysWhileTheBrokerIsDrained() throws Exception
    {
        tool().wipeWritePermOfBroker(fixture.address(), SECOND);

        assertKeysStayAndOtherSendsMove("cluster resume");
    }

    @Test
    void shouldKeepTheBrokerOfALastValue() throws Exception
    {
        for (final String name : List.of("b0", SECOND))
        {
            try (Admin admin = fixture.client().admin(name))
            {
                admin.keepLastValues(topic, 10, 1024);
            }
        }
        stopSecond();
        fixture.restartGateway();

        for (int i = 0; i < 8; i++)
        {
            final Message value = new Message(topic, "", "key-" + i, new byte[1]);
            final MessageQueue queue = queues.get(KeyQueues.indexOf(value.getKeys(), queues.size()));
            if (SECOND.equals(queue.getBrokerName()))
            {
                assertNamesSecond(() -> fixture.producer().send(value, queues.get(0)));
            }
            else
            {
                assertEquals(queue, fixture.producer().send(value).getMessageQueue());
            }
        }
    }

    @Test
    void shouldNotReportTheOtherBrokerAsTheWhole() throws Exception
    {
        sendToEachQueue();
        final DefaultMQAdminExt tool = tool();
        final SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName("risk");
        tool.createAndUpdateSubscriptionGroupConfig(address("b0"), group);
        tool.createAndUpdateSubscriptionGroupConfig(address(SECOND), group);
        tool.resetOffsetByTimestamp(topic, "risk", 0, true);
        stopSecond();

        assertNamesSecond(() -> tool.examineTopicStats(topic));
        assertNamesSecond(() -> tool.examineConsumeStats("risk"));
        assertNamesSecond(tool::fetchAllTopicList);
        assertNamesSecond(() -> tool.resetOffsetByTimestamp(topic, "risk", -1, true));
        assertThrows(MQClientException.class, () -> tool.queryMessage(topic, "key", 32, 0, Long.MAX_VALUE));

        startSecond();
        assertEquals(queues.size(), tool.examineConsumeStats("risk").computeTotalDiff());
        assertEquals(queues.size(), tool.queryMessage(topic, "key", 32, 0, Long.MAX_VALUE).getMessageList().size());
        stopSecond();
        assertNamesSecond(() -> DeleteTopicSubCommand.deleteTopic(tool, "DefaultCluster", topic));
    }

    @Test
    void shouldAnswerForTheMembersAtTheAwayBroker()
    {
        stopSecond();
        fixture.restartGateway();
        try (RawClient first = new RawClient(address("b0")); RawClient away = new RawClient(address(SECOND)))
        {
            assertEquals(ResultCode.SUCCESS, first.call(Command.request(RequestCode.HEART_BEAT).json(
                Map.of("clientID", "one", "consumerDataSet", List.of(Map.of("groupName", "risk"))))).code());

            final Command members =
                away.call(Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP).with("consumerGroup", "risk"));

            assertEquals("{\"consumerIdList\":[\"one\"]}", new String(members.body(), UTF_8));
            // An old client takes an error for a new group, and would wait for a timeout in each queue.
            final byte[] query = RawClient.frame(Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .with("consumerGroup", "risk").with("topic", topic).with("queueId", 0));
            away.write(new String(query, ISO_8859_1).replace(":" + Command.VERSION, ":400").getBytes(ISO_8859_1));
            assertNull(away.nextResponse());
        }
    }

    @Test
    @Tag("long")
    void shouldConsumeTheOtherBrokerAndTheAwayOneAfterItsReturn() throws Exception
    {
        sendToEachQueue();
        final DefaultMQAdminExt tool = tool();
        for (final String address : List.of(address("b0"), address(SECOND)))
        {
            tool.setMessageRequestMode(address, topic, "pop", MessageRequestMode.POP, 0, 10_000);
        }
        stopSecond();
        fixture.restartGateway();

        push("push", (consumer) -> consumer.subscribe(topic, MessageSelector.bySql("KEYS = 'key' or 1 = 1")));
        push("pop", (consumer) -> consumer.setClientRebalance(false));
        push("broadcast", (consumer) -> consumer.setMessageModel(MessageModel.BROADCASTING));
        push("orderly", (consumer) -> consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            record("orderly", messages);
            return ConsumeOrderlyStatus.SUCCESS;
        }));
        final DefaultLitePullConsumer lite = fixture.configure(new DefaultLitePullConsumer("lite"));
        clients.add(lite::shutdown);
        lite.setHeartbeatBrokerInterval(1_000);
        lite.subscribe(topic, "*");
        lite.start();

        awaitReceived(lite, 5 * 2);
        startSecond();
        awaitReceived(lite, 5 * 4);
    }

    @Test
    void shouldStoreASendAtTheBrokerThatItNamesAfterPortsHaveChanged() throws Exception
    {
        try (RawClient raw = new RawClient(address("b0")))
        {
            assertEquals(ResultCode.SUCCESS, raw.call(send().with("n", SECOND)).code());
        }

        assertEquals(1, tool().examineTopicStats(topic).getOffsetTable().get(queues.get(2)).getMaxOffset());
    }

    @Test
    void shouldRefuseARouteThatStaysPartial()
    {
        final Command query = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "new");
        try (RawClient raw = fixture.rawNameServer(); Admin admin = fixture.client().admin("b0"))
        {
            admin.createTopic("new", 1);
            Await.until(() ->
            {
                // The route is partial for as long as the topic is new at one of two brokers.
                final CompletableFuture<Command> answer = CompletableFuture.supplyAsync(() -> raw.call(query));
                while (null == answer.copy().completeOnTimeout(null, 500, TimeUnit.MILLISECONDS).join())
                {
                    admin.deleteTopic("new");
                    admin.createTopic("new", 1);
                }
                return String.valueOf(answer.join().remark()).contains(ErrorCode.ROUTE_INCOMPLETE.label());
            });
        }
    }

    private void assertKeysStayAndOtherSendsMove(final String fix) throws Exception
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

    private void assertOnlyOneWaySendsWithoutKeysMove() throws Exception
    {
        final long storedBefore = storedAtFirst();
        final long refusedBefore = refusedOneWaySends();
        for (int i = 0; i < 2 * queues.size(); i++)
        {
            fixture.producer().sendOneway(new Message(topic, new byte[1]));
        }
        fixture.producer().sendOneway(new Message(topic, "", "key", new byte[1]), queues.get(2));

        Await.until(() -> refusedOneWaySends() > refusedBefore && storedAtFirst() >= storedBefore + 2 * queues.size());
        assertEquals(refusedBefore + 1, refusedOneWaySends());
        assertEquals(storedBefore + 2 * queues.size(), storedAtFirst());
    }

    private long refusedOneWaySends()
    {
        return fixture.gateway().status().oneWayRefusals().getOrDefault("send", 0L);
    }

    private long storedAtFirst()
    {
        try (Admin admin = fixture.client().admin("b0"))
        {
            return admin.queueOffsets(topic, 0).maxOffset() + admin.queueOffsets(topic, 1).maxOffset();
        }
    }

    private static void assertNamesSecond(final Executable request)
    {
        final String text = assertThrows(Exception.class, request).getMessage();
        assertTrue(text.contains(REMOVE), text);
    }

    private void push(final String group, final Setup setup) throws Exception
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

    private void record(final String group, final List<MessageExt> messages)
    {
        messages.forEach((message) -> received.add(group + " " + new String(message.getBody(), UTF_8)));
    }

    private void awaitReceived(final DefaultLitePullConsumer lite, final int count)
    {
        assertTrue(Deadline.after(Duration.ofSeconds(45)).await(() ->
        {
            record("lite", lite.poll(10));
            return count == received.size();
        }), received::toString);
    }

    private void sendToEachQueue() throws Exception
    {
        for (final MessageQueue queue : queues)
        {
            final String body = queue.getBrokerName() + "/" + queue.getQueueId();
            fixture.producer().send(new Message(topic, "", "key", body.getBytes(UTF_8)), queue);
        }
    }

    private DefaultMQAdminExt tool() throws MQClientException
    {
        final DefaultMQAdminExt tool = fixture.configure(new DefaultMQAdminExt(30_000));
        clients.add(tool::shutdown);
        tool.start();
        return tool;
    }

    private Message message()
    {
        return new Message(topic, new byte[1]);
    }

    private Command send()
    {
        return Command.request(RequestCode.SEND_MESSAGE_V2).with("b", topic).with("e", 0);
    }

    private String address(final String broker)
    {
        try (RawClient raw = fixture.rawNameServer())
        {
            return raw.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO)).json()
                .object("brokerAddrTable").object(broker).object("brokerAddrs").text("0");
        }
    }

    private void startSecond()
    {
        second = PerigeeServer.launch(fixture.secondBroker(directory).topic(topic, 2));
        fixture.awaitSecondBroker(second);
    }

    private void stopSecond()
    {
        second.close();
        Await.until(() -> fixture.gateway().status().isAway().getOrDefault(SECOND, false));
    }

    @FunctionalInterface
    private interface Setup
    {
        void apply(DefaultMQPushConsumer consumer) throws MQClientException;
    }
}
