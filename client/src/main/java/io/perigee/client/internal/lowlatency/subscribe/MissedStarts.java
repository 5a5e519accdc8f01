package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.start.StartReading;
import io.perigee.client.internal.shared.start.TopicStart;
import io.perigee.transport.session.BrokerSession;
import org.agrona.CloseHelper;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether the removed messages of a queue without an offset are a gap. They are if the group already had an
 * offset or a start in the topic, at any broker, when the last removed record was stored. So a new group has no gap,
 * even if its members reach the brokers at different times.
 */
final class MissedStarts
{
    /** Answers are dropped after this time without use. It is longer than the pause of a refused queue. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(2);

    enum Result
    {
        GAP, NO_GAP, AWAITS_OWN_BROKER, AWAITS_OTHER_BROKER
    }

    private final Map<TopicSubscription, StartReading> ownReadings = new HashMap<>();
    private final Map<String, TopicStart> otherReadings = new LinkedHashMap<>();
    /** By topic, the broker that it waits for. Entries outlast a session, so a removal during a reconnect counts. */
    private final Map<TopicSubscription, String> awaitedBrokers = new HashMap<>();
    private final ClientContext context;
    private final BrokerSession session;
    private final SubscriberProxy requests;
    private final Subscription subscription;
    private final BoundCalls<TopicSubscription> reads;
    /** Null unless other brokers are queried. */
    private OtherBrokerStarts others;
    private long usedNs;

    MissedStarts(
        final ClientContext context,
        final Connection connection,
        final SubscriberProxy requests,
        final Subscription subscription)
    {
        this.context = context;
        this.session = connection.session();
        this.requests = requests;
        this.subscription = subscription;
        this.reads = connection.calls().bind(this::onAnswer);
    }

    /** @param startMs the store time from which the group gets messages; 0 for all. */
    Result check(final TopicSubscription topic, final int groupId, final long startMs, final long nowNs)
    {
        usedNs = nowNs;
        final StartReading own = ownReadings.get(topic);
        if (null == own)
        {
            if (reads.isEmpty())
            {
                reads.add(topic, requests.readStart(groupId, topic.topicId()));
            }
            return Result.AWAITS_OWN_BROKER;
        }
        if (startMs >= own.removedUntilMs())
        {
            return Result.NO_GAP;
        }
        if (own.hasRemovedWithin(own.offsetsAgeMs()))
        {
            return Result.GAP;
        }

        final TopicStart other = queried(topic.name());
        if (null != other && own.hasRemovedWithin(other.offsetsAgeMs()))
        {
            return Result.GAP;
        }
        if (null == other)
        {
            return Result.NO_GAP;
        }
        return others.hasWholeRoute(topic.name()) ? checkSilence(topic, other) : Result.AWAITS_OTHER_BROKER;
    }

    /** A broker that leaves the route without an answer may have had the offsets of the group. */
    private Result checkSilence(final TopicSubscription topic, final TopicStart other)
    {
        final String awaited = awaitedBrokers.get(topic);
        if (null != awaited && !other.expects(awaited))
        {
            return Result.GAP;
        }
        return null == awaitedBrokers.compute(topic, (key, former) -> other.silentBroker()) ?
            Result.NO_GAP : Result.AWAITS_OTHER_BROKER;
    }

    /** A broker that has not answered for a topic; null if none is known. */
    String silentBroker(final TopicSubscription topic)
    {
        return otherReadings.get(topic.name()).silentBroker();
    }

    void poll(final long nowNs)
    {
        if (!ownReadings.isEmpty() && nowNs - usedNs >= IDLE_NS)
        {
            clear();
        }
        if (null != others)
        {
            others.poll(nowNs);
        }
    }

    void clear()
    {
        CloseHelper.close(others);
        others = null;
        ownReadings.clear();
        otherReadings.clear();
    }

    /** Returns null if no other broker counts: for retries, and for a subscriber that refuses to have several. */
    private TopicStart queried(final String topic)
    {
        if (null == others && !subscription.broker().isEmpty())
        {
            subscription.topics().stream().filter((filter) -> !filter.isOptional())
                .forEach((filter) -> otherReadings.put(filter.name(), new TopicStart(0)));
            otherReadings.values().forEach((start) -> start.onAnswered(subscription.broker(), usedNs));
            others = new OtherBrokerStarts(
                context, subscription.group(), subscription.broker(), Connection.ANY_REPLICA, otherReadings);
        }
        return otherReadings.get(topic);
    }

    /** The pull reports a topic that is denied or deleted. */
    private void onAnswer(final TopicSubscription topic, final Answer answer)
    {
        switch (answer.status())
        {
            case OK -> ownReadings.put(topic, StartReading.of(answer.start()));
            case ACCESS_DENIED, TOPIC_NOT_FOUND -> ownReadings.put(topic, StartReading.NONE);
            default -> session.end(answer.status(), "the start in " + topic.name());
        }
    }
}
