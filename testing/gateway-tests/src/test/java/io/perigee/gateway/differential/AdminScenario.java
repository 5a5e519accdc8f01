package io.perigee.gateway.differential;

import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.BoundaryType;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.filter.FilterAPI;
import org.apache.rocketmq.remoting.protocol.heartbeat.ConsumeType;
import org.apache.rocketmq.remoting.protocol.heartbeat.ConsumerData;
import org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.apache.rocketmq.remoting.protocol.heartbeat.ProducerData;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.apache.rocketmq.remoting.protocol.subscription.CustomizedRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.ExponentialRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.GroupRetryPolicyType;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import static io.perigee.gateway.differential.Side.BROKER;
import static io.perigee.gateway.differential.Side.CLUSTER;
import static io.perigee.gateway.differential.Side.TIMEOUT_MS;

/**
 * Sends mixed with the administration of one topic, two groups and a namespace of values. Steps after which the two
 * sides are meant to differ are in {@link AdminEdgeCases}, so that no listed difference covers the state here.
 */
final class AdminScenario extends AdminSteps implements Scenario
{
    private static final int STEPS = 14;
    private static final int MAX_QUEUES = 3;

    private final int[] counts = new int[MAX_QUEUES];
    private final Set<String> groups = new HashSet<>();
    /** RocketMQ ignores their commits until a pull, and keeps the reset when the topic is deleted. */
    private final Set<String> resetGroups = new TreeSet<>();
    private final Set<String> keys = new HashSet<>();
    private final String topic;
    /** Null while the topic does not exist. */
    private TopicConfig config;
    private boolean hasType;

    AdminScenario(final Run run)
    {
        super(run);
        topic = run.name("t");
    }

    @Override
    public void act() throws Exception
    {
        for (int i = 0; i < STEPS; i++)
        {
            final String group = run.name(run.pick("g", "g", "h"));
            final int step = null == config && run.random().nextBoolean() ? 0 : run.random().nextInt(20);
            switch (step)
            {
                case 0, 1 -> changeTopic();
                case 2 -> removeTopic();
                case 3 -> changeGroup(group);
                case 4 -> removeGroup(group);
                case 5, 6, 7 -> commit(group);
                case 8, 9 -> move(group);
                case 10 -> changeValue();
                case 11 -> connect(group);
                case 12, 13, 14 -> search();
                default -> produce();
            }
        }
    }

    @Override
    public void check() throws Exception
    {
        if (side instanceof RocketMqSide)
        {
            repairRoute();
        }
        route("", topic);
        topicConfig(hasType ? "" : ".untyped", topic);
        topicStats(topic);
        search();
        for (final String group : List.of(run.name("g"), run.name("h")))
        {
            progress("", group, run.pick(topic, null));
            run.observe("topicsOfGroup", group, () -> api().queryTopicsByConsumer(broker(), group, TIMEOUT_MS));
            if (groups.contains(group))
            {
                groupConfig("", group);
            }
        }
        run.observe(keys.isEmpty() ? "values.none" : "values", "",
            () -> side.admin().getKVListByNamespace(run.name("n")));

        // These read the tables of all seeds.
        if (0 == run.random().nextInt(25))
        {
            list();
        }
    }

    @Override
    public void alone() throws Exception
    {
        list();
        new AdminEdgeCases(run).play();
    }

    private void list()
    {
        run.observe("topics", "", () -> own(listed(side.admin().fetchAllTopicList().getTopicList())));
        run.observe("topics", CLUSTER, () -> own(listed(side.admin().fetchTopicsByCLuster(CLUSTER).getTopicList())));
        run.observe("topicConfigs", "", () -> own(api().getAllTopicConfig(broker(), TIMEOUT_MS).getTopicConfigTable()));
        run.observe("groupConfigs", "",
            () -> own(api().getAllSubscriptionGroup(broker(), TIMEOUT_MS).getSubscriptionGroupTable()));
        groupsOfTopic(topic);
        run.observe("cluster", "", side.admin()::examineBrokerClusterInfo);
    }

    private void changeTopic()
    {
        // Perigee refuses counts that hide messages from consumers.
        final int readCount = Math.max(run.pick(1, 2, 2, 3), null == config ? 1 : config.getReadQueueNums());
        final TopicConfig next =
            new TopicConfig(topic, readCount, Math.min(readCount, run.pick(1, 2, 2, 3)),
                run.pick(6, 6, 6, 6, 6, 4, 2, 0));
        next.setOrder(0 == run.random().nextInt(8));
        final int attributes = run.random().nextInt(10);
        if (0 == attributes)
        {
            next.setAttributes(run.pick(Map.of("+message.type", "OTHER"), Map.of("+a", "b"), Map.of("a", "b")));
        }
        else if (attributes < 4)
        {
            hasType = !hasType || 1 == attributes;
            next.setAttributes(!hasType ? Map.of("-message.type", "") :
                Map.of("+message.type", run.pick("NORMAL", "FIFO", "DELAY", "TRANSACTION", "UNSPECIFIED")));
        }

        updateTopic("", next);
        config = 0 == attributes ? config : next;
        topicConfig(hasType ? "" : ".untyped", topic);
    }

    private void removeTopic()
    {
        List.copyOf(resetGroups).forEach(this::removeGroup);
        deleteTopic("", topic);
        config = null;
        hasType = false;
        Arrays.fill(counts, 0);
        run.perform("statistic", topic, () -> api().viewBrokerStatsData(broker(), "TOPIC_PUT_NUMS", topic, TIMEOUT_MS));
    }

    private void changeGroup(final String group)
    {
        updateGroup("", group, (settings) ->
        {
            settings.setRetryMaxTimes(run.pick(16, 16, 0, 3));
            settings.setConsumeMessageOrderly(run.pick(false, false, true));
            final int policy = run.random().nextInt(4);
            if (0 == policy)
            {
                settings.getGroupRetryPolicy().setCustomizedRetryPolicy(new CustomizedRetryPolicy(new long[]{ 1, 2 }));
            }
            else if (1 == policy)
            {
                settings.getGroupRetryPolicy().setType(GroupRetryPolicyType.EXPONENTIAL);
                settings.getGroupRetryPolicy().setExponentialRetryPolicy(new ExponentialRetryPolicy(100, 9000, 3));
            }
        });
        groups.add(group);
    }

    private void create(final String group)
    {
        if (groups.add(group))
        {
            updateGroup("", group, (settings) -> {});
        }
    }

    private void removeGroup(final String group)
    {
        deleteGroup("", group, true);
        groups.remove(group);
        resetGroups.remove(group);
    }

    private void produce() throws Exception
    {
        if (null != config && 6 == config.getPerm())
        {
            final int queueId = run.random().nextInt(Math.min(config.getReadQueueNums(), config.getWriteQueueNums()));
            final long offset = send(new MessageQueue(topic, BROKER, queueId)).getQueueOffset();
            run.observe("sentOffset", queueId, () -> offset);
            counts[queueId]++;
        }
    }

    private void commit(final String group)
    {
        create(group);
        final MessageQueue queue = readQueue();
        if (!resetGroups.contains(group))
        {
            setOffset("", group, queue, run.random().nextInt(counts[queue.getQueueId()] + 1));
        }
        progress("", group, null);
    }

    private void move(final String group)
    {
        if (run.random().nextBoolean())
        {
            create(group);
        }
        final MessageQueue queue = readQueue();
        final int count = counts[queue.getQueueId()];
        if (run.random().nextBoolean())
        {
            reset(group, topic, time(), true);
        }
        else
        {
            resetQueue("", group, queue, time(), run.pick(-1, -1, -2, 0, count / 2, count, count + 2));
        }
        resetGroups.add(group);
        progress("", group, null);
    }

    private void search()
    {
        final MessageQueue queue = readQueue();
        final long timeMs = time();
        final BoundaryType boundary = run.pick(BoundaryType.values());
        run.observe("search", boundary + " " + timeMs + " in " + storeTimesMs,
            () -> api().searchOffset(broker(), queue, timeMs, boundary, TIMEOUT_MS));
        run.observe("earliest", queue, () -> numberOf(api().getEarliestMsgStoretime(broker(), queue, TIMEOUT_MS)));
    }

    private void changeValue()
    {
        final String key = run.pick("a", "a", "b c", "\u00e4:\"");
        final String value = run.pick("", "broker-a:4;b:2", "{\"\u20ac\":\n1}", null);
        if (null == value)
        {
            run.perform("deleteValue", key, () -> side.admin().deleteKvConfig(run.name("n"), key));
            keys.remove(key);
        }
        else
        {
            run.perform("putValue", key, () -> side.admin().createAndUpdateKvConfig(run.name("n"), key, value));
            keys.add(key);
        }
        run.observe("value", key, () -> side.admin().getKVConfig(run.name("n"), key));
    }

    private void connect(final String group) throws Exception
    {
        create(group);
        final ConsumerData consumer = new ConsumerData();
        consumer.setGroupName(group);
        consumer.setConsumeType(run.pick(ConsumeType.values()));
        consumer.setConsumeFromWhere(run.pick(ConsumeFromWhere.values()));
        consumer.setMessageModel(run.pick(MessageModel.values()));
        final String expression = run.pick("*", "a", "a || b", "a|| ||c", "x > 1");
        consumer.getSubscriptionDataSet().add(FilterAPI.build(
            run.pick(topic, run.name("other")), expression, expression.contains(">") ? "SQL92" : "TAG"));
        final ProducerData producer = new ProducerData();
        producer.setGroupName(group);
        final HeartbeatData heartbeat = new HeartbeatData();
        heartbeat.setClientID(run.name("client"));
        heartbeat.getConsumerDataSet().add(consumer);
        heartbeat.getProducerDataSet().add(producer);

        run.observe("heartbeat", "", () -> api().sendHeartbeat(broker(), heartbeat, TIMEOUT_MS));
        connections(group);
        progress("", group, topic);
        run.observe("progress", "list",
            () -> rowsOf(api().getConsumeStats(broker(), group, List.of(topic), TIMEOUT_MS)));
        api().unregisterClient(broker(), heartbeat.getClientID(), group, group, TIMEOUT_MS);
        connections(group);
    }

    private void connections(final String group)
    {
        run.observe("memberIds", "", () -> api().getConsumerIdListByGroup(broker(), group, TIMEOUT_MS));
        run.observe("consumers", "", () ->
        {
            final var found = api().getConsumerConnectionList(broker(), group, TIMEOUT_MS);
            found.getConnectionSet().forEach((it) -> it.setClientAddr(withoutPort(it.getClientAddr())));
            return found;
        });
        run.observe("producers", "", () ->
        {
            final var found = api().getProducerConnectionList(broker(), group, TIMEOUT_MS);
            found.getConnectionSet().forEach((it) -> it.setClientAddr(withoutPort(it.getClientAddr())));
            return found;
        });
        run.observe("allProducers", "", () ->
        {
            final var found = own(api().getAllProducerInfo(broker(), TIMEOUT_MS).getData());
            found.values().forEach((all) -> all.forEach((it) -> it.setRemoteIP(withoutPort(it.getRemoteIP()))));
            return found;
        });
    }

    private static String withoutPort(final String address)
    {
        return address.replaceFirst(":[1-9]\\d*$", ":<port>");
    }

    private MessageQueue readQueue()
    {
        return new MessageQueue(topic, BROKER, run.random().nextInt(null == config ? 1 : config.getReadQueueNums()));
    }

    /** Mostly within a millisecond of a message. */
    private long time()
    {
        return storeTimesMs.isEmpty() || 0 == run.random().nextInt(4) ? run.pick(-1L, 0L, Long.MAX_VALUE) :
            storeTimesMs.get(run.random().nextInt(storeTimesMs.size())) + run.pick(-1, 0, 1);
    }

    /** A periodic registration of RocketMQ's broker can overtake a change, and restore the former route. */
    private void repairRoute() throws Exception
    {
        if (null == config)
        {
            api().deleteTopicInNameServer(side.address(), topic, TIMEOUT_MS);
        }
        else if (!isRouted())
        {
            config.setAttributes(Map.of());
            for (int i = 0; i < 2; i++)
            {
                config.setOrder(!config.isOrder());
                side.admin().createAndUpdateTopicConfig(broker(), config);
            }
            run.await(this::isRouted);
        }
    }

    private boolean isRouted() throws Exception
    {
        try
        {
            final QueueData queues = side.admin().examineTopicRouteInfo(topic).getQueueDatas().get(0);
            return config.getPerm() == queues.getPerm() && config.getReadQueueNums() == queues.getReadQueueNums() &&
                config.getWriteQueueNums() == queues.getWriteQueueNums();
        }
        catch (final MQClientException ex)
        {
            return false;
        }
    }
}
