package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.GroupAssignment;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.queue.BrokerStart;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.start.TopicStart;
import org.agrona.CloseHelper;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The starts of a subscriber's topics that are a moment in time: those of a group that begins at the latest message or
 * at a time, and those that the application dates.
 */
final class SubscriberStarts
{
    /** How often settled starts are compared with those that the member has found at other brokers. */
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ClientContext context;
    private final Subscription subscription;
    private final GroupAssignment assignment;
    private final BrokerStart[] starts;
    private final Map<TopicSubscription, BrokerStart> byTopic = new HashMap<>();
    /** Null unless other brokers are still to be queried. */
    private OtherBrokerStarts others;
    private boolean areOwnStartsSet;
    private boolean areSettled;
    private long nextCheckNs;

    SubscriberStarts(
        final ClientContext context,
        final Connection connection,
        final SubscriberProxy requests,
        final Subscription subscription,
        final SubscriberTopics allTopics,
        final GroupMembership membership,
        final OffsetCommits commits)
    {
        this.context = context;
        this.subscription = subscription;
        this.assignment = membership.assignment();
        final TopicSubscription[] topics = Stream.of(allTopics.topics())
            .filter((topic) -> BrokerStart.isNeeded(topic, subscription.hasGroup()))
            .toArray(TopicSubscription[]::new);
        final Map<String, TopicStart> unrouted = new LinkedHashMap<>();
        for (final TopicSubscription topic : topics)
        {
            byTopic.put(topic, new BrokerStart(context, connection, requests, membership, topic, commits.mayRepeat()));
            if (!subscription.broker().isEmpty())
            {
                final TopicStart start = membership.assignment().start(topic.name());
                start.expect(List.of(subscription.broker()));
                if (subscription.hasGroup() && !start.hasRoute())
                {
                    unrouted.put(topic.name(), start);
                }
            }
        }
        starts = Stream.of(topics).map(byTopic::get).toArray(BrokerStart[]::new);
        if (!unrouted.isEmpty())
        {
            query(unrouted);
        }
    }

    /**
     * The broker that a group waits for before it reads a topic from its start; null if there is none. That broker is
     * queried, because the member may have no subscriber there.
     */
    String awaitedBroker(final TopicSubscription topic)
    {
        final String broker = subscription.hasGroup() ? assignment.start(topic.name()).awaitedBroker() : null;
        if (null != broker && null == others)
        {
            query(Stream.of(starts).map((start) -> start.topic().name())
                .filter((name) -> null != assignment.start(name).awaitedBroker())
                .collect(Collectors.toMap((name) -> name, assignment::start)));
        }
        return broker;
    }

    private void query(final Map<String, TopicStart> topics)
    {
        others = new OtherBrokerStarts(context, subscription.group(), subscription.broker(), Connection.MASTER, topics);
    }

    /** Returns null if the start of the topic is not a moment in time. */
    BrokerStart of(final TopicSubscription topic)
    {
        return byTopic.get(topic);
    }

    /** Also without a session: another member may store a later start before this one reaches a broker. */
    void pollApplication(final long nowNs)
    {
        if (null != others && others.poll(nowNs))
        {
            close();
        }
        if (!areOwnStartsSet)
        {
            areOwnStartsSet = true;
            for (final BrokerStart start : starts)
            {
                areOwnStartsSet &= start.isOwnStartSet();
            }
        }
    }

    void close()
    {
        CloseHelper.close(others);
        others = null;
    }

    void onSessionOpen()
    {
        for (final BrokerStart start : starts)
        {
            start.onSessionOpen();
        }
    }

    void begin(final long nowNs)
    {
        areSettled = false;
        for (final BrokerStart start : starts)
        {
            if (start.topic().isDescribed())
            {
                start.begin();
            }
        }
    }

    /** Returns whether the queues can be located. */
    boolean poll(final long nowNs)
    {
        if (areSettled && nowNs - nextCheckNs < 0)
        {
            return true;
        }

        nextCheckNs = nowNs + CHECK_INTERVAL_NS;
        areSettled = true;
        for (final BrokerStart start : starts)
        {
            start.poll(nowNs);
            areSettled &= start.isSettled();
        }

        return areSettled;
    }
}
