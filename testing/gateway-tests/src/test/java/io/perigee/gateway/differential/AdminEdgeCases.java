package io.perigee.gateway.differential;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.TopicFilterType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static io.perigee.gateway.differential.Side.BROKER;
import static io.perigee.gateway.differential.Side.CLUSTER;
import static io.perigee.gateway.differential.Side.TIMEOUT_MS;

/** Administrative calls with bad arguments, those about a whole broker, and one for each listed difference. */
final class AdminEdgeCases extends AdminSteps
{
    private final String topic;
    private final String missing;
    private final MessageQueue queue;

    AdminEdgeCases(final Run run)
    {
        super(run);
        topic = run.name("e");
        missing = run.name("missing");
        queue = new MessageQueue(topic, BROKER, 0);
    }

    void play() throws Exception
    {
        run.newTopic("e", 2);
        final SendResult sent = send(queue);
        send(queue);

        names();
        topicSettings();
        groupSettings();
        offsets();
        messages(sent);
        runningConsumer(sent);
        wholeBroker();
        requestsWithoutFields();
    }

    private void names()
    {
        for (final String name : List.of("", "a b", "a.b", "\u00e4", "x".repeat(128), "x".repeat(300)))
        {
            updateTopic(".badName", new TopicConfig(name, 1, 1));
            route(".badName", name);
            topicConfig(".badName", name);
            topicStats(name);
            progress(".badName", name, null);
            reset(name, topic, 0, true);
            deleteGroup(".badName", name, true);
            deleteTopic(".badName", name);
        }
        groupConfig(".badName", "a b");
        updateGroup(".badName", "a b", (group) -> {});

        for (final String name : List.of("TBW102", "SCHEDULE_TOPIC_XXXX", "rmq_sys_a", CLUSTER, BROKER))
        {
            updateTopic(".reserved", new TopicConfig(name, 1, 1));
            deleteTopic(".reserved", name);
        }
        route(".trace", "RMQ_SYS_TRACE_TOPIC");
        updateTopic(".builtIn", new TopicConfig("RMQ_SYS_TRACE_TOPIC", 1, 1));
        updateTopic(".builtIn", new TopicConfig("BenchmarkTest", 1, 1));
        List.of("TBW102", CLUSTER + "_REPLY_TOPIC", "%DLQ%" + missing).forEach((name) -> route("", name));
        List.of(CLUSTER, BROKER).forEach((name) -> route(".ofBroker", name));
        route(".retries", "%RETRY%" + missing);
    }

    private void topicSettings()
    {
        topicConfig(".noWriteQueues", create("noWriteQueues", (config) -> config.setWriteQueueNums(0)));
        topicConfig(".flags", create("flags", (config) ->
        {
            config.setPerm(7);
            config.setTopicSysFlag(1);
            config.setTopicFilterType(TopicFilterType.MULTI_TAG);
            config.getAttributes().put("+cleanup.policy", "DELETE");
        }));
        create("negative", (config) -> config.setReadQueueNums(-1));
        create("unreadable", (config) -> config.setWriteQueueNums(2));
        create("tooMany", (config) -> config.setReadQueueNums(1025));
        create("retention", (config) -> config.getAttributes().put("+reserve.time", "1"));
        create("mixed", (config) -> config.setAttributes(Map.of("+message.type", "MIXED")));
        create("unsetType", (config) -> config.setAttributes(Map.of("-message.type", "")));
        batchQueue();

        final String closed = create("closed", (config) -> config.setPerm(4));
        run.perform("sendClosed", "",
            () -> side.producer().send(new Message(closed, new byte[1]), new MessageQueue(closed, BROKER, 0)));
        final String shrunk = create("shrunk", (config) -> config.setReadQueueNums(2));
        run.perform("sendShrunk", "",
            () -> side.producer().send(new Message(shrunk, new byte[1]), new MessageQueue(shrunk, BROKER, 1)));
        run.perform("putValue.long", "", () -> side.admin().createAndUpdateKvConfig(topic, "a", "x".repeat(600)));
    }

    private void batchQueue()
    {
        final String name = create("batchQueue", (config) -> config.getAttributes().put("+queue.type", "BatchCQ"));
        final MessageQueue only = new MessageQueue(name, BROKER, 0);
        topicConfig(".batchQueue", name);
        for (final int count : new int[]{3, 2})
        {
            final List<Message> batch = Stream.generate(() -> new Message(name, new byte[1])).limit(count).toList();
            run.observe("sendBatchQueue", "", () ->
            {
                final SendResult result = side.producer().send(batch, only);
                return Map.of("queueOffset", result.getQueueOffset(), "ids", result.getMsgId().split(",").length);
            });
        }
    }

    private String create(final String circumstance, final Consumer<TopicConfig> setup)
    {
        final TopicConfig config = new TopicConfig(run.name(circumstance), 1, 1);
        config.setAttributes(new HashMap<>(Map.of("+message.type", "NORMAL")));
        setup.accept(config);
        updateTopic("." + circumstance, config);
        return config.getTopicName();
    }

    private void groupSettings()
    {
        final String group = run.name("set");
        groupConfig("", group);
        isListed(".described", group);
        updateGroup("", group, (config) -> config.setAttributes(Map.of("+a", "b")));
        updateGroup(".unsupported", group, (config) -> config.setConsumeEnable(false));
        updateGroup(".unsupported", group, (config) -> config.setRetryQueueNums(0));
        updateGroup(".unsupported", group, (config) -> config.setBrokerId(1));
        updateGroup(".unsupported", group, (config) -> config.setNotifyConsumerIdsChangedEnable(false));
        updateGroup("", group, (config) ->
        {
            config.setConsumeBroadcastEnable(false);
            config.setConsumeFromMinEnable(false);
            config.setRetryQueueNums(2);
            config.setWhichBrokerWhenConsumeSlowly(2);
            config.setConsumeTimeoutMinute(2);
            config.setGroupSysFlag(2);
        });
        groupConfig(".ignored", group);
        deleteGroup("", group, false);
        isListed("", group);
    }

    private void isListed(final String circumstance, final String group)
    {
        run.observe("isGroupListed" + circumstance, group,
            () -> api().getAllSubscriptionGroup(broker(), TIMEOUT_MS).getSubscriptionGroupTable().containsKey(group));
    }

    private void offsets()
    {
        final String group = run.name("moved");
        setOffset(".noGroup", group, queue, 1);
        updateGroup("", group, (config) -> {});
        setOffset("", group, queue, 1);
        run.observe("allProgress", "", () -> api().fetchConsumeStatsInBroker(broker(), false, TIMEOUT_MS)
            .getConsumeStatsList().stream().flatMap((groups) -> groups.getOrDefault(group, List.of()).stream())
            .map(this::rowsOf).toList());

        deleteGroup("", group, false);
        isListed(".withOffsets", group);
        progress("", group, null);
        updateGroup("", group, (config) -> {});

        reset(group, topic, -1, false);
        resetQueue(".pastEnd", group, queue, 0, 3);
        resetQueue(".noQueue", group, new MessageQueue(topic, BROKER, 5), 0, 0);
        reset(group, topic, 0, true);
        setOffset("", group, queue, 1);
        run.observe("offsetAfterReset", "", () -> side.committed(group, topic, 0, false));
        run.observe("earliest", "no queue",
            () -> api().getEarliestMsgStoretime(broker(), new MessageQueue(topic, BROKER, 5), TIMEOUT_MS));
    }

    private void messages(final SendResult sent) throws Exception
    {
        run.await(() -> 2 == side.admin().queryMessage(topic, "key", 9, 0, Long.MAX_VALUE).getMessageList().size());
        for (final String key : List.of("key", "other"))
        {
            run.observe("findByKey", key, () -> side.admin().queryMessage(topic, key, 9, 0, Long.MAX_VALUE));
            run.observe("findByKey", "one", () -> side.admin().queryMessage(topic, key, 1, 0, Long.MAX_VALUE));
            run.observe("findByKey", "long ago", () -> side.admin().queryMessage(topic, key, 9, 0, 1));
        }
        run.observe("findByKey", "id",
            () -> side.admin().queryMessageByUniqKey(null, topic, sent.getMsgId(), 1, 0, Long.MAX_VALUE));
        run.observe("findByPosition", "", () -> api().viewMessage(broker(), topic, 1L << 50, TIMEOUT_MS));

        final String hidden = run.newTopic("hidden", 1);
        final long position =
            MessageDecoder.decodeMessageId(send(new MessageQueue(hidden, BROKER, 0)).getOffsetMsgId()).getOffset();
        updateTopic("", new TopicConfig(hidden, 1, 1, 2));
        run.observe("findUnreadable", "", () -> api().viewMessage(broker(), hidden, position, TIMEOUT_MS));
    }

    private void runningConsumer(final SendResult sent) throws Exception
    {
        final String group = run.name("running");
        final List<MessageExt> received = new CopyOnWriteArrayList<>();
        final DefaultMQPushConsumer consumer = side.configure(new DefaultMQPushConsumer(group));
        consumer.subscribe(topic, "a");
        consumer.setAwaitTerminationMillisWhenShutdown(TIMEOUT_MS);
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        try
        {
            run.await(() -> 2 == received.size());
            run.observe("pullOffset", "", () ->
                api().getConsumeStats(broker(), group, topic, TIMEOUT_MS).getOffsetTable().get(queue).getPullOffset());
            for (final String id : List.of(consumer.buildMQClientId(), "other"))
            {
                run.observe("consumerStatus", id,
                    () -> api().getConsumerRunningInfo(broker(), group, id, false, TIMEOUT_MS).getSubscriptionSet());
                run.observe("resend", id, () -> api().consumeMessageDirectly(
                    broker(), group, id, topic, sent.getOffsetMsgId(), TIMEOUT_MS).getConsumeResult());
                assignments(group, id);
            }
            run.observe("resent", "", () -> received.get(2));
            setOffset("", group, queue, 2);
            groupsOfTopic(topic);
            route("", "%RETRY%" + group);
            topicStats("%RETRY%" + group);
            reset(group, "%RETRY%" + group, 0, true);
            statistics(group);
            deleteGroup(".connected", group, true);
        }
        finally
        {
            consumer.shutdown();
        }
    }

    private void assignments(final String group, final String clientId)
    {
        for (final MessageRequestMode mode : List.of(MessageRequestMode.POP, MessageRequestMode.PULL))
        {
            for (final String name : List.of(topic, missing, "%RETRY%" + group))
            {
                run.perform("setMode", name + " " + mode,
                    () -> api().setMessageRequestMode(broker(), name, group, mode, 0, TIMEOUT_MS));
                run.observe("assignment", name + " " + mode, () ->
                    api().queryAssignment(broker(), name, group, clientId, "AVG", MessageModel.CLUSTERING, TIMEOUT_MS));
            }
        }
    }

    /** Only whether they exist: RocketMQ's sums follow at its next sample. */
    private void statistics(final String group)
    {
        for (final String name : List.of("TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE", "GROUP_GET_NUMS", "GROUP_GET_SIZE",
            "SNDBCK_PUT_NUMS", "BROKER_PUT_NUMS", "BROKER_GET_NUMS", "QUEUE_PUT_NUMS", "OTHER"))
        {
            for (final String key : List.of(topic, topic + "@" + group, topic + "@0", CLUSTER, missing))
            {
                run.perform("statistic." + name, key, () -> api().viewBrokerStatsData(broker(), name, key, TIMEOUT_MS));
            }
        }
    }

    private void wholeBroker()
    {
        run.observe("status", "", () ->
        {
            final Map<String, String> forms = api().getBrokerRuntimeInfo(broker(), TIMEOUT_MS).getTable();
            forms.replaceAll((name, value) -> name.startsWith("broker") ? value :
                value.replaceAll("-?\\d+(\\.\\d+(E-?\\d+)?)?", "N").replaceAll("[KMGT]iB", "B").strip());
            return forms;
        });
        run.observe("brokerConfig", "", () ->
        {
            final Map<Object, Object> settings = new TreeMap<>(side.admin().getBrokerConfig(broker()));
            settings.keySet().retainAll(List.of("brokerClusterName", "brokerName", "brokerId", "brokerIP1",
                "autoCreateSubscriptionGroup", "autoCreateTopicEnable", "msgTraceTopicName", "flushDiskType"));
            return settings;
        });
        run.observe("systemTopics", "", () -> listed(api().getSystemTopicList(TIMEOUT_MS).getTopicList()));
        run.observe("systemTopics", BROKER,
            () -> listed(api().getSystemTopicListFromBroker(broker(), TIMEOUT_MS).getTopicList()));
        run.observe("topics", "other cluster", () -> side.admin().fetchTopicsByCLuster("other"));
        run.perform("unserved", "", () -> api().queryConsumeQueue(broker(), topic, 0, 0, 1, null, TIMEOUT_MS));

        run.observe("wipe.noBroker", "", () -> side.admin().wipeWritePermOfBroker(side.address(), "other"));
        // The next registration of RocketMQ's broker can undo it.
        run.await(() -> side.admin().wipeWritePermOfBroker(side.address(), BROKER) > 0 &&
            4 == side.admin().examineTopicRouteInfo(topic).getQueueDatas().get(0).getPerm());
        run.perform("sendWiped", "", () -> side.producer().send(new Message(topic, new byte[1]), queue));
        run.observe("addWritePerm", "", () -> side.admin().addWritePermOfBroker(side.address(), BROKER) > 0);
        route("", topic);
    }

    /** The last code of each list is unknown to both sides. */
    private void requestsWithoutFields()
    {
        List.of(12, 17, 29, 30, 31, 32, 33, 202, 203, 204, 207, 222, 307, 309, 315, 351, 352, 401, 9999)
            .forEach((code) -> callWithoutFields(broker(), code));
        List.of(100, 105, 9999).forEach((code) -> callWithoutFields(side.address(), code));
    }

    private void callWithoutFields(final String address, final int code)
    {
        final RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        request.addExtField("unknown", "field");
        run.observe("withoutFields." + code, "",
            () -> api().getRemotingClient().invokeSync(address, request, TIMEOUT_MS).getCode());
    }
}
