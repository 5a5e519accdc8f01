package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Follows the brokers of some topics, for a client that names no broker and so reaches only one. Such a client refuses
 * to start if the topics are at several brokers, and reports a broker that they gain later. Away brokers count too.
 */
public final class SoleBroker implements TopicRoutes.Listener, AutoCloseable
{
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(3);

    private final TopicRoutes routes;
    private final List<String> topics;
    private final Set<String> unanswered;
    private final Map<String, List<String>> brokersByTopic = new HashMap<>();
    private final Set<String> brokers = new TreeSet<>();
    private ErrorCode fault = ErrorCode.OK;
    private long quietEndNs;
    private int nextTopic;
    private boolean isQuiet;

    /** @param topics to follow; an empty name stands for the whole cluster. */
    public SoleBroker(final ClientContext context, final List<String> topics)
    {
        this.topics = topics;
        unanswered = new HashSet<>(topics);
        quietEndNs = context.nanoClock().nanoTime();
        routes = new RouteQueries(context, this);
        topics.forEach(routes::add);
    }

    /**
     * Null if the subscription names its broker. The topic of a group's retries does not count, and neither do the
     * statuses of feeds beside other topics.
     */
    public static SoleBroker of(final ClientContext context, final Subscription subscription)
    {
        return !subscription.broker().isEmpty() ? null : new SoleBroker(context,
            subscription.topics().stream().filter((topic) -> !topic.isOptional()).map(TopicFilter::name)
            .filter((name) -> !SystemTopics.FEEDS.equals(name) || 1 == subscription.topics().size()).toList());
    }

    /** Returns whether each topic has had an answer that is not partial, or a query that has failed. */
    public boolean poll()
    {
        routes.poll();

        return unanswered.isEmpty();
    }

    /** The same for a reader, which queries more often while it has no messages that a query could delay. */
    public boolean poll(final long nowNs)
    {
        if (nowNs - quietEndNs >= 0)
        {
            if (isQuiet && !topics.isEmpty())
            {
                routes.refresh(topics.get(nextTopic));
                nextTopic = (nextTopic + 1) % topics.size();
            }
            quietEndNs = nowNs + QUIET_NS;
            isQuiet = true;
        }

        return poll();
    }

    /** The reader has had messages. */
    public void onBusy()
    {
        isQuiet = false;
    }

    /** Whether each topic has a route. */
    public boolean hasAllRoutes()
    {
        return brokersByTopic.keySet().containsAll(topics);
    }

    /** Names of the brokers that are known to have one of the topics. */
    public Set<String> brokers()
    {
        return brokers;
    }

    public boolean hasOtherThan(final String broker)
    {
        return brokers.size() > (brokers.contains(broker) ? 1 : 0);
    }

    /** The first of the topics that one of the {@link #brokers()} has. */
    public String topicAt(final String broker)
    {
        return topics.stream().filter((topic) -> brokersByTopic.getOrDefault(topic, List.of()).contains(broker))
            .findFirst().orElseThrow();
    }

    /** The detail of BROKER_NOT_NAMED for a client at a broker. */
    public String explain(final String broker)
    {
        final String others = String.join(", ", brokers.stream().filter((name) -> !name.equals(broker)).toList());

        return "it is at " + broker + ", and leaves out " + others;
    }

    /** Why the last query has brought no route; OK if it has. */
    public ErrorCode fault()
    {
        return fault;
    }

    @Override
    public void close()
    {
        routes.close();
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> route, final ErrorCode code)
    {
        // The route of a new topic may be late. The broker reports a topic that does not exist.
        fault = ErrorCode.TOPIC_NOT_FOUND == code ? ErrorCode.ROUTE_INCOMPLETE : code;
        unanswered.remove(topic);
        if (ErrorCode.OK == code)
        {
            final List<String> names = route.stream().map(BrokerInfo::name).toList();
            if (!names.equals(brokersByTopic.put(topic, names)))
            {
                brokers.clear();
                brokersByTopic.values().forEach(brokers::addAll);
            }
        }
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> route)
    {
        fault = ErrorCode.ROUTE_INCOMPLETE;
    }
}
