package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.admin.ConsumeStats;
import org.apache.rocketmq.remoting.protocol.admin.OffsetWrapper;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.ProducerInfo;
import org.apache.rocketmq.remoting.protocol.subscription.CustomizedRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.ExponentialRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.GroupRetryPolicyType;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The requests of RocketMQ's dashboard, exporter and Connect, with the responses decoded by Apache's client. */
@Tag("system")
@Timeout(60)
class ToolsTest
{
    private static final long WAIT_MS = 10_000;

    private final GatewayFixture fixture = GatewayFixture.shared();
    private final RawConsumer consumer = new RawConsumer(fixture);
    private final String broker = fixture.brokerAddress();
    private final String group = consumer.group;
    private final String topic = consumer.topic;
    private MQClientAPIImpl api;

    @BeforeEach
    @SuppressWarnings("deprecation")
    void connect() throws Exception
    {
        api = fixture.producer().getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    }

    @AfterEach
    void close()
    {
        consumer.close();
    }

    @Test
    void shouldReportLagOfQueuesWithoutCommit() throws Exception
    {
        update(new TopicConfig(topic, 2, 2, 6));
        send(0, 3);
        send(1, 7);
        assertEquals(10, api.getConsumeStats(broker, group, topic, WAIT_MS).computeTotalDiff());

        consumer.commit(3);
        assertEquals(7, api.getConsumeStats(broker, group, WAIT_MS).computeTotalDiff());
        assertEquals(List.of(7L), api.fetchConsumeStatsInBroker(broker, false, WAIT_MS).getConsumeStatsList().stream()
            .map((groups) -> groups.get(group)).filter(Objects::nonNull).flatMap(List::stream)
            .map(ConsumeStats::computeTotalDiff).toList());
        assertEquals(Set.of(topic), api.queryTopicsByConsumer(broker, group, WAIT_MS).getTopicList());
    }

    @Test
    void shouldReportMessagesInFlightAndExactStoreTimes() throws Exception
    {
        consumer.produce("a", "a", "a");
        heartbeat();
        final var pulled = RawConsumer.messages(consumer.raw.call(consumer.pull(0)));
        consumer.raw.call(consumer.pull(pulled.size()).with("sysFlag", 5).with("commitOffset", 1));

        final OffsetWrapper row = api.getConsumeStats(broker, group, WAIT_MS).getOffsetTable().get(queue(0));
        assertEquals(1, row.getConsumerOffset());
        assertTrue(row.getPullOffset() >= Math.max(2, pulled.size()));
        assertEquals(pulled.get(0).getStoreTimestamp(), row.getLastTimestamp());
    }

    @Test
    void shouldLeaveOutLagOfTopicThatMembersHaveGivenUp() throws Exception
    {
        final String former = fixture.newTopic(1);
        fixture.producer().send(new Message(former, new byte[1]));
        consumer.raw.call(
            consumer.request(RequestCode.UPDATE_CONSUMER_OFFSET).with("topic", former).with("commitOffset", 0));
        assertEquals(1, api.getConsumeStats(broker, group, WAIT_MS).computeTotalDiff());

        heartbeat();
        assertEquals(0, api.getConsumeStats(broker, group, WAIT_MS).computeTotalDiff());
        assertEquals(1, api.getConsumeStats(broker, group, List.of(former), WAIT_MS).computeTotalDiff());
    }

    @Test
    void shouldTakeMissingQueueForAnEmptyOne() throws Exception
    {
        for (final MessageQueue queue : List.of(queue(7), new MessageQueue(group, fixture.brokerName(), 0)))
        {
            assertEquals(0, api.getMinOffset(broker, queue, WAIT_MS));
            assertEquals(0, api.getMaxOffset(broker, queue, WAIT_MS));
            assertEquals(0, api.searchOffset(broker, queue, 1, WAIT_MS));
            assertEquals(-1, api.getEarliestMsgStoretime(broker, queue, WAIT_MS));
        }
    }

    @Test
    void shouldRefuseNamesWithRocketMqsResults() throws Exception
    {
        for (final String name : List.of("", "a b", "x".repeat(128), "TBW102", "DefaultCluster", "rmq_sys_a"))
        {
            assertEquals(29, assertThrows(MQClientException.class, () -> update(new TopicConfig(name, 1, 1, 6)), name)
                .getResponseCode(), name);
        }
        assertEquals(ResultCode.SUBSCRIPTION_GROUP_NOT_EXIST,
            consumer.raw.call(Command.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG).with("group", "a b")).code());
        assertEquals(ResultCode.TOPIC_NOT_EXIST, assertThrows(MQClientException.class,
            () -> api.getTopicRouteInfoFromNameServer("", WAIT_MS)).getResponseCode());
        assertEquals(Map.of(), api.getConsumeStats(broker, "a b", WAIT_MS).getOffsetTable());
        api.deleteSubscriptionGroup(broker, "a b", true, WAIT_MS);
    }

    @Test
    void shouldKeepNoPartOfRefusedChange() throws Exception
    {
        final TopicConfig config = new TopicConfig(topic, 100_000, 1, 6);
        config.setOrder(true);
        assertThrows(MQClientException.class, () -> update(config));
        assertFalse(api.getTopicConfig(broker, topic, WAIT_MS).isOrder());

        assertRefused("name", Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
            .json(Map.of("groupName", "a.b", "retryMaxTimes", 1)));
        assertNull(api.getAllSubscriptionGroup(broker, WAIT_MS).getSubscriptionGroupTable().get("a.b"));
    }

    @Test
    void shouldResetOnlyReadQueuesAndMoveNamedQueueForward() throws Exception
    {
        assertThrows(MQClientException.class, () -> update(new TopicConfig(topic, 1, 2, 6)));
        fixture.admin((admin) -> admin.forceAlterTopic(topic, 1, 2, 6));
        send(0, 2);
        assertEquals(ResultCode.SUBSCRIPTION_GROUP_NOT_EXIST, reset(9).code());
        api.createSubscriptionGroup(broker, groupConfig(), WAIT_MS);

        assertEquals(Map.of(queue(0), 0L), api.invokeBrokerToResetOffset(broker, topic, group, 0, true, WAIT_MS));
        reset(-1);
        assertEquals(2, consumer.committed());
    }

    @Test
    void shouldSetOffsetRightAfterAReset() throws Exception
    {
        send(0, 2);
        consumer.commit(2);
        reset(0);
        consumer.commit(1);

        assertEquals(1, consumer.committed());
    }

    @Test
    void shouldDescribeClientsAsRocketMqDoes() throws Exception
    {
        heartbeat();
        final ProducerInfo producer = api.getAllProducerInfo(broker, WAIT_MS).getData().get(group).get(0);
        assertEquals(System.currentTimeMillis(), producer.getLastUpdateTimestamp(), 60_000.0);
        assertTrue(producer.getRemoteIP().startsWith("/127.0.0.1:"));

        consumer.join("CONSUME_ACTIVELY");
        assertEquals(Set.of("a".hashCode()),
            api.getConsumerConnectionList(broker, group, WAIT_MS).getSubscriptionTable().get(topic).getCodeSet());
        assertEquals(ResultCode.SYSTEM_ERROR,
            consumer.raw.call(consumer.request(RequestCode.GET_CONSUMER_RUNNING_INFO).with("clientId", "gone")).code());
    }

    @Test
    void shouldCountSendsUntilTopicIsDeleted() throws Exception
    {
        send(0, 1);
        final TopicStatsTable stats = api.getTopicStatsInfo(broker, topic, WAIT_MS);
        assertTrue(stats.getTopicPutTps() > 0);

        api.deleteTopicInBroker(broker, topic, WAIT_MS);
        assertThrows(MQClientException.class, () -> lastMinute("TOPIC_PUT_NUMS", topic));
        assertThrows(MQClientException.class, () -> lastMinute("BROKER_PUT_NUMS", "other"));
    }

    @Test
    void shouldKeepEmptyValuesAndSeparateNamespaces() throws Exception
    {
        api.putKVConfigValue(topic + ":a", "b", "other", WAIT_MS);
        api.putKVConfigValue(topic, "a key", "", WAIT_MS);

        assertEquals(Map.of("a key", ""), api.getKVListByNamespace(topic, WAIT_MS).getTable());
    }

    @Test
    void shouldReportGroupThatHasOnlySubscribed() throws Exception
    {
        send(0, 2);
        heartbeat();

        assertEquals(2, api.getConsumeStats(broker, group, WAIT_MS).computeTotalDiff());
        assertTrue(isListed());
        assertTrue(api.getTopicListFromNameServer(WAIT_MS).getTopicList().contains("%RETRY%" + group));
    }

    @Test
    void shouldDescribeRetryTopicAsItsRouteDoes() throws Exception
    {
        assertEquals(1, api.getTopicStatsInfo(broker, "%RETRY%" + group, WAIT_MS).getOffsetTable().size());
        assertEquals(1, api.getConsumeStats(broker, group, "%RETRY%" + group, WAIT_MS).getOffsetTable().size());
        assertEquals(1, api.getTopicConfig(broker, "%RETRY%" + group, WAIT_MS).getReadQueueNums());
        assertEquals(ResultCode.TOPIC_NOT_EXIST,
            assertThrows(MQBrokerException.class, () -> api.getTopicStatsInfo(broker, group, WAIT_MS))
                .getResponseCode());
    }

    @Test
    void shouldListAndDeleteCreatedGroup() throws Exception
    {
        api.createSubscriptionGroup(broker, groupConfig(), WAIT_MS);
        assertTrue(isListed());
        assertEquals(List.of(), fixture.admin((admin) -> admin.describeGroup(group)).members());

        api.deleteSubscriptionGroup(broker, group, false, WAIT_MS);
        assertFalse(isListed());
    }

    @Test
    void shouldSetStartOfCreatedGroup() throws Exception
    {
        send(0, 2);
        assertEquals(ResultCode.SUBSCRIPTION_GROUP_NOT_EXIST, reset(-1).code());

        api.createSubscriptionGroup(broker, groupConfig(), WAIT_MS);
        assertEquals(ResultCode.SUCCESS, reset(-1).code());
        assertEquals(2, consumer.committed());
        assertTrue(reset(9).remark().contains("0 to 2"));

        api.deleteSubscriptionGroup(broker, group, false, WAIT_MS);
        assertEquals(2, consumer.committed());
    }

    @Test
    void shouldKeepRetryPolicyForTheProxy() throws Exception
    {
        final SubscriptionGroupConfig config = groupConfig();
        config.getGroupRetryPolicy().setCustomizedRetryPolicy(new CustomizedRetryPolicy(new long[]{ 1, 2, 3, 4 }));
        assertEquals(4, secondDelayMs(config));

        config.getGroupRetryPolicy().setType(GroupRetryPolicyType.EXPONENTIAL);
        config.getGroupRetryPolicy().setExponentialRetryPolicy(new ExponentialRetryPolicy(100, 9000, 3));
        assertEquals(300, secondDelayMs(config));
    }

    @Test
    void shouldRefuseGroupSettingsWithoutEffect() throws Exception
    {
        Map.of("retryQueueNums", 0, "brokerId", 1, "notifyConsumerIdsChangedEnable", false,
            "attributes", Map.of("+a", "b"), "groupRetryPolicy", Map.of("type", "LINEAR")).forEach((name, value) ->
            assertRefused(name, Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                .json(Map.of("groupName", group, name, value))));

        assertFalse(isListed());
    }

    @Test
    void shouldRefuseTopicAttributesWithoutEffect() throws Exception
    {
        final Command update = consumer.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
            .with("readQueueNums", 5).with("writeQueueNums", 5).with("perm", 6);
        Stream.of("+cleanup.policy=COMPACTION", "+mesage.type=FIFO", "message.type=FIFO", "+reserve.time=1", "-x", "+")
            .forEach((change) -> assertRefused(change, update.with("attributes", "+message.type=FIFO," + change)));
        assertEquals(1, api.getTopicConfig(broker, topic, WAIT_MS).getReadQueueNums());

        assertEquals(ResultCode.SUCCESS, consumer.raw.call(
            update.with("attributes", "+cleanup.policy=DELETE,+queue.type=BatchCQ,-reserve.time")).code());
    }

    @Test
    void shouldCloseTopicWithZeroQueues() throws Exception
    {
        update(new TopicConfig(topic, 1, 0, 6));
        assertEquals(4, routedPermission());
        update(new TopicConfig(topic, 0, 0, 6));
        assertEquals(0, routedPermission());
        update(new TopicConfig(topic, 1, 1, 6));
        assertEquals(6, routedPermission());
    }

    @Test
    void shouldListTopicsAndProducers() throws Exception
    {
        final TopicConfig config = new TopicConfig(topic, 3, 2, 6);
        config.setOrder(true);
        update(config);
        heartbeat();

        assertEquals(Map.of("message.type", "MIXED"), api.getTopicConfig(broker, topic, WAIT_MS).getAttributes());
        assertEquals(config, api.getAllTopicConfig(broker, WAIT_MS).getTopicConfigTable().get(topic));
        assertTrue(api.getTopicsByCluster("DefaultCluster", WAIT_MS).getTopicList().contains(topic));
        assertEquals(Set.of(), api.getTopicsByCluster("other", WAIT_MS).getTopicList());
        assertTrue(api.getSystemTopicList(WAIT_MS).getTopicList().containsAll(Set.of("DefaultCluster", "TBW102")));
        assertFalse(api.getSystemTopicListFromBroker(broker, WAIT_MS).getTopicList().contains(topic));
        assertEquals("one", api.getAllProducerInfo(broker, WAIT_MS).getData().get(group).get(0).getClientId());
        assertEquals(fixture.brokerName(), api.getBrokerConfig(broker, WAIT_MS).get("brokerName"));
    }

    @Test
    void shouldKeepValuesOfTheNameServer() throws Exception
    {
        api.putKVConfigValue("ORDER_TOPIC_CONFIG", topic, "b0:1", WAIT_MS);
        assertEquals("b0:1", api.getKVConfigValue("ORDER_TOPIC_CONFIG", topic, WAIT_MS));
        assertEquals("b0:1", api.getKVListByNamespace("ORDER_TOPIC_CONFIG", WAIT_MS).getTable().get(topic));

        api.deleteKVConfigValue("ORDER_TOPIC_CONFIG", topic, WAIT_MS);
        assertEquals(ResultCode.QUERY_NOT_FOUND, assertThrows(MQClientException.class,
            () -> api.getKVConfigValue("ORDER_TOPIC_CONFIG", topic, WAIT_MS)).getResponseCode());
    }

    @Test
    void shouldDrainAndResumeBroker() throws Exception
    {
        try
        {
            assertTrue(api.wipeWritePermOfBroker(fixture.address(), fixture.brokerName(), WAIT_MS) > 0);
            assertEquals(4, routedPermission());
            assertTrue(fixture.admin(Admin::isBrokerDrained));
        }
        finally
        {
            api.addWritePermOfBroker(fixture.address(), fixture.brokerName(), WAIT_MS);
        }
        assertEquals(6, routedPermission());
        assertThrows(MQClientException.class, () -> api.wipeWritePermOfBroker(fixture.address(), "none", WAIT_MS));
    }

    @Test
    void shouldCountTraffic() throws Exception
    {
        assertThrows(MQClientException.class, () -> lastMinute("TOPIC_PUT_NUMS", topic));
        fixture.producer().send(new Message(topic, new byte[100]));
        assertEquals(100, lastMinute("TOPIC_PUT_SIZE", topic));
        send(0, 3);
        final Command pulled = consumer.raw.call(consumer.pull(0));
        consumer.raw.call(consumer.request(RequestCode.CONSUMER_SEND_MSG_BACK).with("group", group)
            .with("delayLevel", -1).with("originTopic", topic)
            .with("offset", RawConsumer.messages(pulled).get(0).getCommitLogOffset()));

        assertEquals(4, lastMinute("TOPIC_PUT_NUMS", topic));
        assertEquals(RawConsumer.messages(pulled).size(), lastMinute("GROUP_GET_NUMS", topic + "@" + group));
        assertEquals(pulled.body().length, lastMinute("GROUP_GET_SIZE", topic + "@" + group));
        assertEquals(1, lastMinute("SNDBCK_PUT_NUMS", topic + "@" + group));
        assertTrue(
            api.viewBrokerStatsData(broker, "BROKER_PUT_NUMS", "DefaultCluster", WAIT_MS).getStatsDay().getSum() >= 4);
    }

    /** The exporter drops the whole status if it cannot parse one of these. */
    @Test
    void shouldReportStatusInRocketMqsFormats() throws Exception
    {
        send(0, 1);
        final long storedMs = RawConsumer.messages(consumer.raw.call(consumer.pull(0))).get(0).getStoreTimestamp();
        final Map<String, String> status = api.getBrokerRuntimeInfo(broker, WAIT_MS).getTable();

        Map.of(
            "msgPutTotalTodayNow msgGetTotalTodayNow bootTimestamp putMessageTimesTotal putMessageSizeTotal " +
            "earliestMessageTimeStamp", "[1-9]\\d*",
            "msgPutTotalTodayMorning msgGetTotalYesterdayMorning commitLogMinOffset putMessageEntireTimeMax " +
            "queryThreadPoolQueueCapacity dispatchMaxBuffer remainTransientStoreBufferNumbs", "\\d+",
            "putTps getMissTps getFoundTps getTotalTps getTransferedTps getTransferredTps", "([\\d.E-]+ ?){3}",
            "putMessageDistributeTime", "\\[<=0ms]:\\d+( \\[\\S+]:\\d+){12}",
            "commitLogDirCapacity", "Total : [\\d.]+ GiB, Free : [\\d.]+ GiB\\.",
            "remainHowManyDataToFlush", "\\d+ B").forEach((names, format) -> Stream.of(names.split(" "))
            .forEach((name) -> assertTrue(status.getOrDefault(name, "").matches(format), name + " in " + status)));
        assertTrue(Long.parseLong(status.get("earliestMessageTimeStamp")) <= storedMs);
        assertEquals(storedMs, api.getEarliestMsgStoretime(broker, queue(0), WAIT_MS));
    }

    @Test
    void shouldResendMessageToOneConsumer() throws Exception
    {
        final int code = RequestCode.CONSUME_MESSAGE_DIRECTLY;
        final SendResult sent = fixture.producer().send(new Message(topic, "again", new byte[1]));
        heartbeat();
        try (RawClient tool = fixture.rawBroker())
        {
            final Command resend = consumer.request(code).with("clientId", "one").with("Signature", 1);
            assertRefused("msgId", resend.with("msgId", "12"));
            tool.send(resend.with("msgId", sent.getOffsetMsgId()));
            final Command passed =
                Stream.generate(consumer.raw::nextRequest).filter((one) -> code == one.code()).findAny().orElseThrow();
            consumer.raw.send(Command.success().answering(passed).json(Map.of("consumeResult", "CR_SUCCESS")));

            assertEquals(List.of("again"), RawConsumer.tags(Command.success().body(passed.body())));
            assertEquals("DefaultCluster",
                RawConsumer.messages(Command.success().body(passed.body())).get(0).getProperty("CLUSTER"));
            assertNull(passed.text("Signature", null));
            assertEquals("CR_SUCCESS", tool.nextResponse().json().text("consumeResult"));
        }
    }

    private void assertRefused(final String cause, final Command request)
    {
        final Command response = consumer.raw.call(request);
        assertNotEquals(ResultCode.SUCCESS, response.code(), cause);
        assertTrue(response.remark().contains(cause), response.remark());
    }

    private void heartbeat()
    {
        consumer.raw.call(Command.request(RequestCode.HEART_BEAT).json(Map.of("clientID", "one",
            "producerDataSet", List.of(Map.of("groupName", group)),
            "consumerDataSet",
            List.of(Map.of("groupName", group, "subscriptionDataSet", List.of(Map.of("topic", topic)))))));
    }

    private Command reset(final long offset)
    {
        return consumer.raw.call(consumer.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
            .with("group", group).with("timestamp", -1).with("offset", offset));
    }

    private SubscriptionGroupConfig groupConfig()
    {
        final SubscriptionGroupConfig config = new SubscriptionGroupConfig();
        config.setGroupName(group);
        return config;
    }

    private long secondDelayMs(final SubscriptionGroupConfig config) throws Exception
    {
        api.createSubscriptionGroup(broker, config, WAIT_MS);
        return api.getSubscriptionGroupConfig(broker, group, WAIT_MS)
            .getGroupRetryPolicy().getRetryPolicy().nextDelayDuration(1);
    }

    private boolean isListed() throws Exception
    {
        return api.getAllSubscriptionGroup(broker, WAIT_MS).getSubscriptionGroupTable().containsKey(group);
    }

    private long lastMinute(final String name, final String key) throws Exception
    {
        return api.viewBrokerStatsData(broker, name, key, WAIT_MS).getStatsMinute().getSum();
    }

    private int routedPermission() throws Exception
    {
        return api.getTopicRouteInfoFromNameServer(topic, WAIT_MS).getQueueDatas().get(0).getPerm();
    }

    private void update(final TopicConfig config) throws Exception
    {
        api.createTopic(broker, "TBW102", config, WAIT_MS);
    }

    private void send(final int queueId, final int count) throws Exception
    {
        fixture.producer().send(
            Stream.generate(() -> new Message(topic, new byte[1])).limit(count).toList(), queue(queueId));
    }

    private MessageQueue queue(final int queueId)
    {
        return new MessageQueue(topic, fixture.brokerName(), queueId);
    }
}
