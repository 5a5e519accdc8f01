package io.perigee.gateway.produce;

import io.perigee.client.BrokerInfo;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.internal.TopicRoutes;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Right;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the broker and the queue of a key in a last-value topic, from the same routes as Perigee's producers.
 */
final class KeyRoutes
{
    private static final long SCAN_INTERVAL_MS = 10_000;

    /** The brokers that accept messages, sorted; empty without a complete route. */
    private final Map<String, List<BrokerInfo>> brokersByTopic = new HashMap<>();
    private final Cluster cluster;
    private final LastValueQueue mode;
    private final TopicRoutes routes;
    private int brokerCount;

    KeyRoutes(final Loop loop, final Cluster cluster, final LastValueQueue mode)
    {
        this.cluster = cluster;
        this.mode = mode;
        routes = cluster.client().followRoutes(this::onRoute);
        cluster.onBroker((broker) -> brokerCount++);
        loop.add((nowNs) -> routes.poll());
        loop.every(SCAN_INTERVAL_MS, this::removeMissing);
        loop.onClose(routes::close);
    }

    /**
     * Address a send to the queue of its key, if its topic keeps last values. It changes its broker at most once.
     *
     * @return false if it must wait for a route.
     */
    boolean place(final Send send, final PublishedTopic target)
    {
        if (send.broker != send.request.broker())
        {
            return true;
        }

        final OutgoingMessage message = send.firstMessage();
        if (!target.keepsLastValues() || LastValueQueue.NAMED == mode || null == message)
        {
            send.queueId = send.namedQueueId;
            return true;
        }
        if (1 == brokerCount)
        {
            send.queueId = message.queueOfKey(target.queueCount());
            return true;
        }
        if (null == brokersByTopic.putIfAbsent(send.topic, List.of()))
        {
            routes.add(send.topic);
        }

        final List<BrokerInfo> brokers = brokersByTopic.get(send.topic);
        int index = message.queueOfKey(brokers.stream().mapToInt(BrokerInfo::writeQueueCount).sum());
        for (final BrokerInfo info : brokers)
        {
            if (index < info.writeQueueCount())
            {
                return address(send, cluster.broker(info.name()), index);
            }
            index -= info.writeQueueCount();
        }
        return false;
    }

    /** @param broker null until the gateway serves it. */
    private static boolean address(final Send send, final Broker broker, final int queueId)
    {
        if (null != broker)
        {
            send.request.caller().at(broker).require(Right.WRITE, send.topic);
            send.broker = broker;
            send.queueId = queueId;
        }
        return null != broker;
    }

    /** If no broker accepts messages, all count, so that the refusal is that of a broker. */
    private void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        if (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code)
        {
            final List<BrokerInfo> writable =
                brokers.stream().filter((info) -> Permission.isWritable(info.permission())).toList();
            brokersByTopic.put(topic, writable.isEmpty() ? brokers : writable);
        }
    }

    private void removeMissing()
    {
        brokersByTopic.keySet().stream().filter((topic) -> brokersByTopic.get(topic).isEmpty()).forEach(routes::remove);
        brokersByTopic.values().removeIf(List::isEmpty);
    }
}
