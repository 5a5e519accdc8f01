package io.perigee.client.internal.classic.consumer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The brokers that have the topics of a consumer. Belongs to the I/O thread.
 */
final class SubscribedRoutes implements TopicRoutes.Listener, AutoCloseable
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    /** What is known of one topic. */
    private static final class Route
    {
        /** Also brokers that have left the route: a topic that is deleted may be created again. */
        private final Map<String, Integer> queueCounts = new TreeMap<>();
        /** Those that the last complete route lacks. A broker that is only away stays in the route. */
        private final Set<String> gone = new TreeSet<>();
        /** Of the last answer; null before the first. */
        private ErrorCode code;
    }

    private final Map<String, Route> byTopic = new TreeMap<>();
    private final TopicRoutes routes;
    private boolean isChanged;

    /**
     * @param routes makes what follows the routes.
     */
    SubscribedRoutes(final Function<TopicRoutes.Listener, TopicRoutes> routes)
    {
        this.routes = routes.apply(this);
    }

    /** Follow these topics, and no others. */
    void follow(final Set<String> topics)
    {
        byTopic.keySet().stream().filter((topic) -> !topics.contains(topic)).forEach(routes::remove);
        byTopic.keySet().retainAll(topics);
        for (final String topic : topics)
        {
            if (null == byTopic.putIfAbsent(topic, new Route()))
            {
                routes.add(topic);
            }
        }
    }

    int poll()
    {
        return routes.poll();
    }

    /** Whether there was an answer since the last call. */
    boolean takeChange()
    {
        final boolean wasChanged = isChanged;
        isChanged = false;
        return wasChanged;
    }

    /** Whether the first query for each topic has ended, with a route or without. */
    boolean areAnswered()
    {
        return byTopic.values().stream().allMatch((route) -> null != route.code);
    }

    /** Names of the brokers that have had any of the topics. */
    Set<String> brokerNames()
    {
        final Set<String> names = new TreeSet<>();
        byTopic.values().forEach((route) -> names.addAll(route.queueCounts.keySet()));
        return names;
    }

    /** Whether a broker has had a topic. */
    boolean has(final String brokerName, final String topic)
    {
        return byTopic.get(topic).queueCounts.containsKey(brokerName);
    }

    /** Whether a broker has left the routes of all its topics. */
    boolean isGone(final String brokerName)
    {
        return byTopic.values().stream()
            .allMatch((route) -> !route.queueCounts.containsKey(brokerName) || route.gone.contains(brokerName));
    }

    /** The queues of a topic at the brokers of its last route. */
    Set<MessageQueue> queues(final String topic)
    {
        final Set<MessageQueue> queues = new TreeSet<>();
        final Route route = byTopic.getOrDefault(topic, new Route());
        route.queueCounts.forEach((brokerName, count) ->
        {
            for (int queueId = 0; queueId < count && !route.gone.contains(brokerName); queueId++)
            {
                queues.add(new MessageQueue(topic, brokerName, queueId));
            }
        });
        return queues;
    }

    /** For each topic the number of its queues. */
    List<Integer> queueCounts()
    {
        return byTopic.values().stream()
            .map((route) -> route.queueCounts.values().stream().mapToInt(Integer::intValue).sum()).toList();
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        final Route route = byTopic.get(topic);
        if (null == route)
        {
            return;
        }
        if (ErrorCode.OK != code && code != route.code && route.queueCounts.isEmpty())
        {
            // As in RocketMQ, consuming starts when there is a route.
            final PerigeeException refusal = routes.refusal(topic);
            LOGGER.log(System.Logger.Level.WARNING, MQAdminMethods.failure(null != refusal ? refusal :
                new PerigeeException(code, ErrorCode.TOPIC_NOT_FOUND == code ? topic :
                "asked " + routes.nameServers() + " for " + topic + ", and asks again")).getMessage());
        }
        if (ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code)
        {
            route.gone.addAll(route.queueCounts.keySet());
        }
        onAnswer(route, brokers, code);
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
    {
        final Route route = byTopic.get(topic);
        if (null != route)
        {
            onAnswer(route, brokers, ErrorCode.ROUTE_INCOMPLETE);
        }
    }

    @Override
    public void close()
    {
        routes.close();
    }

    private void onAnswer(final Route route, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        for (final BrokerInfo broker : brokers)
        {
            route.queueCounts.put(broker.name(), broker.readQueueCount());
            route.gone.remove(broker.name());
        }
        route.code = code;
        isChanged = true;
    }
}
