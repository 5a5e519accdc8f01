package io.perigee.gateway.produce;

import io.perigee.client.BrokerInfo;
import io.perigee.client.GroupAssignment.Queue;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.internal.shared.KeyRoute;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.session.Futures;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Chooses the broker and the queue of a key in a last-value topic, from the same routes as Perigee's producers.
 */
final class KeyRoutes
{
    private static final long SCAN_INTERVAL_MS = 10_000;
    private static final long RETRY_MS = 200;
    private static final KeyRoute NO_ROUTE = new KeyRoute("", List.of());

    /** Each is empty until a complete route is known. */
    private final Map<String, KeyRoute> routesByTopic = new HashMap<>();
    /** The topics about which another broker is asked, or was asked lately. */
    private final Set<String> lookedUp = new HashSet<>();
    private final List<Consumer<String>> listeners = new ArrayList<>();
    private final Loop loop;
    private final Cluster cluster;
    private final LastValueQueue mode;
    private final TopicRoutes routes;
    private int brokerCount;

    KeyRoutes(final Loop loop, final Cluster cluster, final LastValueQueue mode)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.mode = mode;
        routes = cluster.client().followRoutes(this::onRoute);
        cluster.onBroker((broker) -> brokerCount++);
        loop.add((nowNs) -> routes.poll());
        loop.every(SCAN_INTERVAL_MS, this::removeMissing);
        loop.onClose(routes::close);
    }

    /** @param listener gets each topic whose keys can be placed from now on. */
    void onFirstRoute(final Consumer<String> listener)
    {
        listeners.add(listener);
    }

    /**
     * Address a send to the queue of its key, if its topic keeps last values. It changes its broker at most once.
     *
     * @param isConnected whether the broker of the send can describe the target.
     * @return false if it must wait for a route.
     */
    boolean place(final Send send, final PublishedTopic target, final boolean isConnected)
    {
        if (send.isAtBrokerOfKey)
        {
            return true;
        }

        final boolean isUnknown = send.mayWait && !isConnected && !target.isResolved();
        if (isUnknown && needsLookup(send) && lookedUp.add(send.topic))
        {
            lookUp(send.topic, send.broker);
        }
        final boolean keepsLastValues = target.keepsLastValues() ||
            (isUnknown || send.broker.isAbsent()) && routesByTopic.containsKey(send.topic);
        if (!keepsLastValues || LastValueQueue.NAMED == mode || send.keyedMessages().isEmpty())
        {
            send.queueId = send.namedQueueId;
            return true;
        }
        if (1 == brokerCount)
        {
            send.queueId = soleQueue(send, (message) -> KeyRoute.withinBroker(
                message.keysBuffer(), message.keysOffset(), message.keysLength(), target.queueCount()));
            return true;
        }
        follow(send.topic);

        final KeyRoute route = routesByTopic.get(send.topic);
        if (route.isEmpty())
        {
            return false;
        }
        final Queue queue = soleQueue(
            send, (message) -> route.queueOf(message.keysBuffer(), message.keysOffset(), message.keysLength()));
        return address(send, cluster.broker(queue.broker()), queue.queueId());
    }

    private boolean needsLookup(final Send send)
    {
        return LastValueQueue.KEY == mode && !routesByTopic.containsKey(send.topic) && send.hasKeys();
    }

    private void follow(final String topic)
    {
        if (null == routesByTopic.putIfAbsent(topic, NO_ROUTE))
        {
            routes.add(topic);
        }
    }

    /** Query another broker of a topic whether it keeps last values, until one answers. */
    private void lookUp(final String topic, final Broker silent)
    {
        final Runnable retry = () -> loop.after(RETRY_MS, () -> lookUp(topic, silent));
        cluster.routeSoFar(topic, (code, route) ->
        {
            final List<Broker> others =
                route.stream().map((info) -> cluster.broker(info.name())).filter((it) -> it != silent).toList();
            if (others.isEmpty() && (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code))
            {
                onLookedUp(topic, false);
                return;
            }
            others.stream().filter((other) -> !other.isAbsent()).findFirst().ifPresentOrElse((other) -> other.admin(
                (admin) -> admin.describeLastValues(topic).maxKeys() > 0, (keepsLastValues, failure) ->
                {
                    if (null != failure && HeldSends.isOutage(Futures.code(failure)))
                    {
                        retry.run();
                    }
                    else
                    {
                        onLookedUp(topic, null == failure && keepsLastValues);
                    }
                }), retry);
        });
    }

    private void onLookedUp(final String topic, final boolean keepsLastValues)
    {
        loop.after(SCAN_INTERVAL_MS, () -> lookedUp.remove(topic));
        if (keepsLastValues)
        {
            follow(topic);
        }
    }

    /** A batch is stored in one queue, so it is refused if its keys have several. */
    private static <Q> Q soleQueue(final Send send, final Function<OutgoingMessage, Q> queueOfKey)
    {
        final List<Q> queues = send.keyedMessages().stream().map(queueOfKey).distinct().limit(2).toList();
        if (queues.size() > 1)
        {
            throw new Refusal(ResultCode.MESSAGE_ILLEGAL, "The keys of a batch for the last-value topic " + send.topic +
                " belong to several queues (" + ErrorCode.REQUEST_INVALID.label() + "): send the messages one by one");
        }
        return queues.get(0);
    }

    /** @param broker null until the gateway serves it. */
    private static boolean address(final Send send, final Broker broker, final int queueId)
    {
        if (null != broker)
        {
            if (broker.isAbsent() && !send.mayWait)
            {
                throw broker.absence();
            }

            send.isAtBrokerOfKey = broker != send.broker;
            send.broker = broker;
            send.queueId = queueId;
            send.checkRight();
        }
        return null != broker;
    }

    private void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        if (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code)
        {
            final KeyRoute former = routesByTopic.put(topic, new KeyRoute(topic, brokers));
            if ((null == former || former.isEmpty()) && !brokers.isEmpty())
            {
                listeners.forEach((listener) -> listener.accept(topic));
            }
        }
    }

    private void removeMissing()
    {
        routesByTopic.keySet().stream().filter((topic) -> routesByTopic.get(topic).isEmpty()).forEach(routes::remove);
        routesByTopic.values().removeIf(KeyRoute::isEmpty);
    }
}
