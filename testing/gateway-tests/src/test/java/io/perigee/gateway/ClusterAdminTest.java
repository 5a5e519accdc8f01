package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.server.FreePorts;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import org.agrona.CloseHelper;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Apache's admin API with three brokers, and with a Raft group beside one broker. */
@Tag("long")
@Timeout(180)
class ClusterAdminTest
{
    private static final String CLUSTER = "DefaultCluster";
    private static final String TOPIC = "orders";
    private static final String GROUP = "risk";
    private static final long WAIT_MS = 20_000;

    private final GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
    private final Map<Integer, PerigeeServer> servers = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final int firstPort = FreePorts.find("127.0.0.1", 8);
    private DefaultMQAdminExt tool;

    @TempDir
    Path directory;

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(() -> tool.shutdown(), () -> CloseHelper.closeAll(servers.values()), fixture);
    }

    @Test
    void shouldAdministerThreeBrokers() throws Exception
    {
        startBroker(1);
        startBroker(2);
        connect(3);
        create();
        verify();

        servers.remove(1).close();
        Await.until(() -> fixture.gateway().status().isAway().containsValue(true));
        assertThrows(MQClientException.class, tool::fetchAllTopicList);
        assertThrows(MQClientException.class, () -> tool.deleteKvConfig("space", "key"));
        tool.createAndUpdateKvConfig("space", "key", "missed");
        startBroker(1);
        Await.until(() -> 3 == fixture.gateway().status().brokerCount());
        assertEquals("missed", tool.getKVConfig("space", "key"));
        tool.createAndUpdateKvConfig("space", "key", "value");

        verify();
        drainAndDelete("a2");
    }

    @Test
    void shouldAdministerRaftGroupThroughAChangeOfLeader() throws Exception
    {
        final String members = IntStream.rangeClosed(1, 3).mapToObj((id) -> id + "=127.0.0.1:" + port(id))
            .collect(Collectors.joining(","));
        final Map<Integer, CompletableFuture<PerigeeServer>> launches = new TreeMap<>();
        for (final int id : List.of(1, 2, 3))
        {
            launches.put(id,
                CompletableFuture.supplyAsync(() -> startMember(id, members), (task) -> new Thread(task).start()));
        }
        for (final int id : launches.keySet())
        {
            servers.put(id, launches.get(id).get());
        }
        connect(2);
        create();
        verify();

        final BrokerInfo leader = fixture.admin(Admin::brokers).stream()
            .filter((broker) -> "raft".equals(broker.name())).findAny().orElseThrow();
        servers.remove(leader.memberId()).close();
        verify();

        tool.shutdown();
        fixture.restartGateway();
        connect(2);
        verify();
        drainAndDelete("raft");
    }

    private void create() throws Exception
    {
        final TopicConfig topic = new TopicConfig(TOPIC, 2, 2, 6);
        topic.setAttributes(Map.of("+message.type", "FIFO"));
        final SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName(GROUP);
        group.setRetryMaxTimes(3);
        for (final String address : addresses.values())
        {
            tool.createAndUpdateTopicConfig(address, topic);
            tool.createAndUpdateSubscriptionGroupConfig(address, group);
        }
        for (final MessageQueue queue : fixture.producer().fetchPublishMessageQueues(TOPIC))
        {
            fixture.producer().send(new Message(TOPIC, "tag", "key", new byte[1]), queue);
        }
        tool.resetOffsetByTimestamp(TOPIC, GROUP, 0, true);
        tool.createAndUpdateKvConfig("space", "key", "value");
    }

    /** Expects and leaves the group at the start of each queue. */
    private void verify() throws Exception
    {
        final int queueCount = 2 * addresses.size();
        assertEquals(addresses.keySet(), tool.examineBrokerClusterInfo().getClusterAddrTable().get(CLUSTER));
        assertEquals(queueCount, tool.examineTopicStats(TOPIC).getOffsetTable().values().stream()
            .filter((row) -> 1 == row.getMaxOffset() && row.getLastUpdateTimestamp() > 0).count());
        assertEquals(queueCount, tool.examineConsumeStats(GROUP).computeTotalDiff());
        assertEquals(Set.of(GROUP), tool.queryTopicConsumeByWho(TOPIC).getGroupList());
        assertTrue(tool.fetchTopicsByCLuster(CLUSTER).getTopicList().containsAll(List.of(TOPIC, "%RETRY%" + GROUP)));
        assertEquals("value", tool.getKVConfig("space", "key"));

        for (final String name : addresses.keySet())
        {
            final String address = addresses.get(name);
            assertEquals(Map.of("message.type", "FIFO"), tool.examineTopicConfig(address, TOPIC).getAttributes());
            assertEquals(3, tool.examineSubscriptionGroupConfig(address, GROUP).getRetryMaxTimes());
            assertEquals(2, tool.fetchConsumeStatsInBroker(address, false, WAIT_MS).getTotalDiff());
            assertEquals(name, tool.getBrokerConfig(address).get("brokerName"));
            assertEquals("true", tool.fetchBrokerRuntimeStats(address).getTable().get("brokerActive"));
            assertEquals(1, tool.searchOffset(new MessageQueue(TOPIC, name, 1), Long.MAX_VALUE));
        }

        assertEquals(queueCount, tool.resetOffsetByTimestamp(TOPIC, GROUP, -1, true).size());
        assertEquals(0, tool.examineConsumeStats(GROUP).computeTotalDiff());
        tool.resetOffsetByTimestamp(TOPIC, GROUP, 0, true);
    }

    private void drainAndDelete(final String drained) throws Exception
    {
        tool.wipeWritePermOfBroker(fixture.address(), drained);
        assertEquals(2 * addresses.size(), fixture.producer().fetchPublishMessageQueues(TOPIC).size());
        assertThrows(MQClientException.class, () -> tool.createAndUpdateKvConfig("space", "key", "refused"));
        assertEquals("value", tool.getKVConfig("space", "key"));

        tool.deleteTopicInBroker(Set.of(addresses.get(drained)), TOPIC);
        assertEquals(addresses.size() - 1, tool.examineTopicRouteInfo(TOPIC).getQueueDatas().size());
        tool.addWritePermOfBroker(fixture.address(), drained);
        tool.createAndUpdateTopicConfig(addresses.get(drained), new TopicConfig(TOPIC, 1, 1, 6));
        assertEquals(Map.of(),
            tool.getAllTopicConfig(addresses.get(drained), WAIT_MS).getTopicConfigTable().get(TOPIC).getAttributes());

        tool.deleteTopicInBroker(Set.copyOf(addresses.values()), TOPIC);
        tool.deleteKvConfig("space", "key");
        for (final String address : addresses.values())
        {
            tool.deleteSubscriptionGroup(address, GROUP, true);
            assertEquals(Map.of(), tool.getAllSubscriptionGroup(address, WAIT_MS).getSubscriptionGroupTable());
        }
        assertFalse(tool.fetchAllTopicList().getTopicList().contains(TOPIC));
        assertThrows(MQClientException.class, () -> tool.getKVConfig("space", "key"));
    }

    private void connect(final int brokerCount) throws Exception
    {
        tool = fixture.configure(new DefaultMQAdminExt(WAIT_MS));
        tool.start();
        Await.until(() -> brokerCount == fixture.gateway().status().brokerCount());
        tool.examineBrokerClusterInfo().getBrokerAddrTable()
            .forEach((name, broker) -> addresses.put(name, broker.selectBrokerAddr()));
    }

    /** An empty member waits for the others, and then starts once more with the log of its leader. */
    private PerigeeServer startMember(final int id, final String members)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                final PerigeeServer server = PerigeeServer.launch(context(id).set(BrokerContext.NAME, "raft")
                    .set(BrokerContext.MEMBER_ID, id).set(BrokerContext.MEMBERS, members)
                    .set(BrokerContext.ELECTION_TIMEOUT, TimeUnit.SECONDS.toNanos(1)));
                Await.until(() -> null != server.fault() || server.isReady() && 0 != server.broker().leaderId());
                if (null == server.fault())
                {
                    return server;
                }
                server.close();
                throw server.fault();
            }
            catch (final RuntimeException ex)
            {
                if (3 == attempt)
                {
                    throw ex;
                }
            }
        }
    }

    /** Its name sorts before that of the fixture's broker. */
    private void startBroker(final int id)
    {
        servers.put(id, PerigeeServer.launch(context(id).set(BrokerContext.NAME, "a" + id)));
    }

    private PerigeeServerContext context(final int id)
    {
        return fixture.secondBroker(directory.resolve("broker-" + id))
            .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024).set(PerigeeServerContext.BROKER_PORT, port(id));
    }

    private int port(final int id)
    {
        return firstPort + 2 * id;
    }
}
