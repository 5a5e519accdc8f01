package io.perigee.client.internal.classic.consumer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.GapPolicy;
import io.perigee.client.GroupAssignment;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.internal.classic.consumer.dispatch.ConcurrentDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.client.internal.shared.OrderlyLeases;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What a consumer is to its group: its topics, where it starts in them, and how it selects its queues. Makes the
 * subscription for each broker. Belongs to the I/O thread.
 */
final class GroupSubscription
{
    /** In the place of a strategy's name, for members whose queues the application chooses. */
    private static final String ASSIGNED = "ASSIGNED";
    /** Before a strategy's name: members that do not read retries cannot share a group with those that do. */
    private static final String WITHOUT_RETRIES = "WITHOUT_RETRIES ";
    /** A queue that takes longer to get is still another member's. */
    private static final long ACQUIRE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClientContext context;
    private final String group;
    private final String strategyName;
    private final boolean isBroadcasting;
    private final boolean readsRetries;
    private final boolean takesSnapshotStarts;
    private final Set<Gap> skippedGaps;
    /** By the names of broker and topic. They outlast the subscribers, which each change of the topics replaces. */
    private final Map<List<String>, HeldKeys> heldKeys = new HashMap<>();
    private final ConsumeFromWhere fromWhere;
    private final long fromTimestampMs;
    private final QueueAllocation allocation;
    private final GroupAssignment assignment;
    /** When each topic was subscribed to; null until the start is over. */
    private final Map<String, Long> subscribedNs = new HashMap<>();
    /** What all members must share; null if the application chooses the queues. */
    private Subscription shared;
    private long changedNs;
    private boolean isStarted;

    /**
     * @param background runs the strategy.
     */
    GroupSubscription(
        final ConsumerOptions settings,
        final MessageDispatcher dispatcher,
        final ClientContext context,
        final Executor background,
        final Executor ioThread)
    {
        final AllocateMessageQueueStrategy strategy = settings.getAllocateMessageQueueStrategy();
        this.context = context;
        this.group = settings.getConsumerGroup();
        this.readsRetries = settings.readsRetries();
        this.skippedGaps = new HashSet<>(skippedGaps(settings, dispatcher, context));
        this.takesSnapshotStarts = null != settings.snapshotListener() &&
            !FaultReporter.ignores(SnapshotListener.class, settings.snapshotListener(), "onSnapshotStart");
        if (takesSnapshotStarts)
        {
            skippedGaps.add(Gap.LAST_VALUES);
        }
        this.strategyName = readsRetries ? strategy.getName() : WITHOUT_RETRIES + strategy.getName();
        this.isBroadcasting = settings.isBroadcasting();
        this.fromWhere = settings.getConsumeFromWhere();
        this.fromTimestampMs = settings.consumeTimestampMs();
        this.allocation = new QueueAllocation(strategy, background, ioThread, this::onChanged);
        this.assignment = new GroupAssignment("", new Subscription().group(group), allocation, context.random());
        if (dispatcher.isOrderly())
        {
            assignment.orderlyLeases(new OrderlyLeases(context.get(ClientContext.ORDERLY_LEASE),
                dispatcher::runningCallNs, dispatcher::expectWork, context.nanoClock().nanoTime()));
        }
    }

    /**
     * Let the strategy divide the queues of these topics.
     *
     * @param nowNs time of the application's call.
     */
    void subscribe(final Map<String, SubscriptionExpression> topics, final long nowNs)
    {
        select(topics.keySet(), nowNs);
        shared = subscription(topics);
        onChanged();
    }

    /** Read the queues that the application has chosen, of these topics. */
    void assign(final Set<MessageQueue> queues, final Set<String> topics, final long nowNs)
    {
        select(topics, nowNs);
        allocation.assign(queues);
        shared = null;
        onChanged();
    }

    /** The start of the consumer returns: a new group gets the messages that are sent from now on. */
    void onStarted()
    {
        isStarted = true;
        final long nowNs = context.nanoClock().nanoTime();
        List.copyOf(subscribedNs.keySet()).forEach((topic) -> onSubscribed(topic, nowNs));
    }

    void poll(final long nowNs)
    {
        allocation.retryFailed(nowNs);
        if (null != assignment.orderlyLeases())
        {
            assignment.orderlyLeases().poll(nowNs);
        }
    }

    /** Whether the application chooses the queues. */
    boolean isAssigned()
    {
        return null == shared;
    }

    /**
     * Whether the member is about to get queues. A strategy of the application selects them after the brokers are
     * connected.
     *
     * @param read the queues that the member reads.
     */
    boolean awaitsQueues(final Supplier<Set<MessageQueue>> read)
    {
        return allocation.isPending() ||
            context.nanoClock().nanoTime() - changedNs < ACQUIRE_NS && !read.get().containsAll(allocation.selected());
    }

    /** A listener that reports routes to the group's assignment, and then to another listener. */
    TopicRoutes.Listener before(final TopicRoutes.Listener listener)
    {
        return new TopicRoutes.Listener()
        {
            @Override
            public void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
            {
                if (ErrorCode.OK == code)
                {
                    assignment.onRoute(topic, brokers);
                }
                listener.onRoute(topic, brokers, code);
            }

            @Override
            public void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
            {
                assignment.onRoute(topic, brokers);
                listener.onPartialRoute(topic, brokers);
            }
        };
    }

    /** The subscription to those topics that a broker has. */
    Subscription at(final String brokerName, final Map<String, SubscriptionExpression> topics)
    {
        final Subscription ofBroker =
            subscription(topics).broker(brokerName).returnsCredit(true).decompress(false).tracksMinOffsets(true)
                .skipGaps(skippedGaps).heldKeys((topic) -> takesSnapshotStarts ?
                null : heldKeys.computeIfAbsent(List.of(brokerName, topic), (names) -> new HeldKeys()));
        // Until then the start can throw, and so can each pull from a queue that the application has chosen.
        ofBroker.topics().forEach((topic) -> topic.isRefusedAlone(() -> isStarted && !isAssigned()));
        if (!isBroadcasting)
        {
            ofBroker.group(group).assignment(assignment);
            if (readsRetries && !topics.containsKey(Subscription.RETRY_TOPIC_PREFIX + group))
            {
                ofBroker.retries();
            }
        }
        return ofBroker;
    }

    private static Set<Gap> skippedGaps(
        final ConsumerOptions settings, final MessageDispatcher dispatcher, final ClientContext context)
    {
        if (GapPolicy.SKIP == context.get(ClientContext.GAPS))
        {
            return Set.of(Gap.values());
        }
        // A repair can bring a damaged message back. A pull consumer reports a loss as an illegal offset.
        return dispatcher instanceof ConcurrentDispatcher ? Set.of(Gap.RETENTION, Gap.LOSS, Gap.DELETION) :
            settings.namesOffsets() ? Set.of(Gap.LOSS, Gap.DELETION) : Set.of();
    }

    private void select(final Set<String> topics, final long nowNs)
    {
        subscribedNs.keySet().retainAll(topics);
        for (final String topic : topics)
        {
            assignment.onConnecting(topic, nowNs);
            if (null == subscribedNs.putIfAbsent(topic, null) && isStarted)
            {
                onSubscribed(topic, nowNs);
            }
        }
    }

    private void onSubscribed(final String topic, final long nowNs)
    {
        subscribedNs.put(topic, nowNs);
        assignment.onSubscribed(topic, nowNs);
    }

    /** The time of the subscription on the wall clock as it is set now; 0 until the start is over. */
    private long subscribedMs(final String topic)
    {
        final Long timeNs = subscribedNs.get(topic);
        return null == timeNs ? 0 : context.epochClock().time() +
            Math.floorDiv(timeNs - context.nanoClock().nanoTime(), TimeUnit.MILLISECONDS.toNanos(1));
    }

    private void onChanged()
    {
        changedNs = context.nanoClock().nanoTime();
        assignment.change(isAssigned() ? ASSIGNED : strategyName, isAssigned() ? new Subscription() : shared);
    }

    private Subscription subscription(final Map<String, SubscriptionExpression> topics)
    {
        final Subscription selected = new Subscription();
        topics.forEach((topic, expression) ->
        {
            expression.addTo(selected.topic(topic));
            expression.addLastValues(selected);
            switch (fromWhere)
            {
                case CONSUME_FROM_FIRST_OFFSET -> selected.fromEarliest();
                case CONSUME_FROM_TIMESTAMP -> selected.fromTime(fromTimestampMs);
                default -> selected.fromLatest(() -> subscribedMs(topic));
            }
        });
        return selected;
    }
}
