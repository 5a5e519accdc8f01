package io.perigee.gateway.consume;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.protocol.access.SystemTopics;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Makes consumers rebalance when a topic is created after their subscription. A Java client needs two rebalances for
 * it, which are 20 s apart unless it is notified: the first fetches the route, and the second takes the queues.
 */
final class AwaitedTopics
{
    private static final long INTERVAL_MS = 1000;

    /** Consumers of further topics find them by their own timers. */
    private static final int MAX_TOPICS = 256;

    /** A client merges the notifications that arrive within a second of its last rebalance, so two may be too few. */
    private static final int NOTIFICATIONS = 3;

    /** The topics with a lookup that is running or scheduled. */
    private final Map<String, Set<Group>> groupsByTopic = new HashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final ClientTable clients;
    private final ClientTable.Listener notifier;

    AwaitedTopics(
        final Loop loop, final Cluster cluster, final ClientTable clients, final ClientTable.Listener notifier)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.clients = clients;
        this.notifier = notifier;
    }

    /** The members of a group have equal subscriptions, as RocketMQ requires, so the newest one stands for all. */
    void onConsumersChanged(final Broker broker, final String group)
    {
        clients.consumers(broker, group).stream().max(Comparator.comparingLong(Member::heartbeatNs)).ifPresent(
            (member) -> member.subscriptions().keySet().forEach((topic) -> add(topic, new Group(broker, group))));
    }

    private void add(final String topic, final Group group)
    {
        if (groupsByTopic.containsKey(topic))
        {
            groupsByTopic.get(topic).add(group);
        }
        else if (groupsByTopic.size() < MAX_TOPICS && !topic.startsWith(SystemTopics.RETRY_PREFIX))
        {
            groupsByTopic.put(topic, new HashSet<>(Set.of(group)));
            lookUp(topic, false);
        }
    }

    private void lookUp(final String topic, final boolean wasMissing)
    {
        cluster.route(topic, (code, route) ->
        {
            final Set<Group> groups = groupsByTopic.get(topic);
            groups.removeIf((group) ->
                clients.consumers(group.broker, group.name).stream().noneMatch((member) -> member.reads(topic)));
            if (route.isEmpty() && !groups.isEmpty())
            {
                loop.after(INTERVAL_MS, () -> lookUp(topic, true));
                return;
            }

            groupsByTopic.remove(topic);
            if (wasMissing)
            {
                groups.forEach(this::notifyMembers);
            }
        });
    }

    private void notifyMembers(final Group group)
    {
        for (int i = 0; i < NOTIFICATIONS; i++)
        {
            loop.after(i * INTERVAL_MS, () -> notifier.onConsumersChanged(group.broker, group.name));
        }
    }

    private record Group(Broker broker, String name)
    {
    }
}
