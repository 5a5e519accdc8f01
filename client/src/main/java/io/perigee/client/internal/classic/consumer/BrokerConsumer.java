package io.perigee.client.internal.classic.consumer;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.StepSubscriber;
import io.perigee.common.message.MessageQueue;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Consumes from one broker the queues of its {@link QueueOwnership}. It never waits, so it closes in several cycles.
 * Belongs to the I/O thread. A cycle takes these steps:
 * <ol>
 * <li>Poll the subscriber, whose messages go to the {@link BrokerQueues}.</li>
 * <li>Send the outputs of a step listener, and hand a run of each queue to the dispatcher.</li>
 * <li>Send failed messages back, and return the credit of the messages that are done.</li>
 * <li>Commit the queues that have advanced by a batch, and from time to time all queues.</li>
 * </ol>
 */
public final class BrokerConsumer
{
    private static final MessageHandler DISCARD = (message) -> {};
    private static final int DISCARD_LIMIT = 1024;

    private enum State
    {
        CONSUMING,
        /** Running calls of the listener are awaited. */
        DRAINING,
        /** Failed messages are on their way back; otherwise they would come once more than they should. */
        SENDING_BACK,
        /** The last commits are on their way. */
        STORING,
        /** The member has left its group, and keeps the queues of orderly calls until these return. */
        HOLDING,
        CLOSED
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.CONSUMING, State.DRAINING, State.SENDING_BACK)
        .from(State.DRAINING, State.SENDING_BACK)
        .from(State.SENDING_BACK, State.STORING)
        .from(State.STORING, State.HOLDING)
        .fromAny(State.CLOSED);

    private final Subscriber subscriber;
    private final MessageDispatcher dispatcher;
    private final NanoClock clock;
    private final ConsumerLog log;
    private final int pollLimit;
    private final long commitIntervalNs;
    private final Set<String> topics;
    private final QueueOwnership ownership;
    private final BrokerQueues queues;
    private final Consumer<QueueIntake> commitBatch;
    private final FailedMessages failedMessages;
    /** Where a broadcasting consumer stores its offsets; null if the broker does it for the group. */
    private final LocalOffsets localOffsets;
    /** Null without a step listener. */
    private StepOutputs outputs;
    private State state = State.CONSUMING;
    private ErrorCode lastFault = ErrorCode.OK;
    private long stateSinceNs;
    private long nextCommitNs;
    private boolean isSuspended;

    public BrokerConsumer(
        final ConsumerOptions settings,
        final Map<String, SubscriptionExpression> subscription,
        final Function<SubscriptionListener, Subscriber> subscribers,
        final Supplier<Publisher> deadLetters,
        final MessageDispatcher dispatcher,
        final CacheLimits limits,
        final LocalOffsets localOffsets,
        final NanoClock clock)
    {
        final int commitBatchSize = settings.commitBatchSize();
        this.topics = new HashMap<>(subscription).keySet();
        this.dispatcher = dispatcher;
        this.clock = clock;
        this.pollLimit = Math.max(BrokerQueues.RUN_LIMIT, settings.getPullBatchSize());
        this.commitBatch = (intake) -> commit(intake, commitBatchSize);
        this.commitIntervalNs = TimeUnit.MILLISECONDS.toNanos(settings.getPersistConsumerOffsetInterval());
        this.localOffsets = localOffsets;
        this.nextCommitNs = clock.nanoTime();
        this.ownership = new QueueOwnership(
            settings, new HashMap<>(subscription), subscribers, deadLetters, dispatcher, limits, localOffsets, clock);
        this.subscriber = ownership.subscriber;
        this.queues = ownership.queues;
        this.log = ownership.log;
        this.failedMessages = ownership.failedMessages;
    }

    /** For a step listener, before the first cycle. */
    BrokerConsumer sendOutputsWith(final StepSubscriber steps)
    {
        outputs = new StepOutputs(steps, ownership);
        queues.admission(outputs::admit);
        return this;
    }

    public int doWork()
    {
        if (isOver())
        {
            // Frames after these messages may confirm positions, without which commits are held back.
            final int workCount = subscriber.poll(DISCARD, DISCARD_LIMIT);
            if (isHolding() && (!subscriber.isConnected() || !ownership.holdsQueues() && subscriber.tryRelease()))
            {
                close();
            }
            return workCount;
        }
        final long nowNs = clock.nanoTime();
        final boolean isReady = ownership.isResumed() && !isSuspended && State.CONSUMING == state;
        int workCount = 0;
        try
        {
            workCount += queues.poll(isReady ? pollLimit : 0, nowNs);
        }
        finally
        {
            // A poll can throw for one queue in every cycle.
            workCount += serveQueues(isReady, nowNs);
        }
        return workCount;
    }

    private int serveQueues(final boolean isReady, final long nowNs)
    {
        int workCount = 0;
        try
        {
            workCount += sendOutputs();
            workCount += isReady ? queues.handOver() : 0;
        }
        finally
        {
            workCount += settle(nowNs);
        }
        return workCount;
    }

    private int sendOutputs()
    {
        return null == outputs ? 0 : outputs.send();
    }

    /** Send failed messages back, return credit, and commit. */
    private int settle(final long nowNs)
    {
        final int workCount = failedMessages.send(subscriber) + queues.returnRoom(commitBatch);
        if (lastFault != subscriber.fault())
        {
            lastFault = subscriber.fault();
            logRefusals();
        }
        if (nowNs - nextCommitNs >= 0)
        {
            nextCommitNs = nowNs + commitIntervalNs;
            commit();
            log.onFault(subscriber.fault());
            logRefusals();
            log.reportTotals();
        }
        return workCount;
    }

    /** Whether another thread may give it work at any moment, by ending a message. */
    boolean hasMessages()
    {
        return queues.hasMessages();
    }

    /**
     * Begin no more calls of the listener.
     *
     * @return whether those that run have ended, or take too long: {@link #tryClose} commits what they have done.
     */
    boolean tryDrain()
    {
        if (State.CONSUMING == state)
        {
            transition(State.DRAINING);
        }
        boolean isDrained = true;
        for (final QueueIntake intake : queues.all())
        {
            isDrained &= ownership.tryDrain(intake.window());
        }
        return isDrained;
    }

    /**
     * Commit, and end. What the listener has not got yet is not consumed any more.
     *
     * @param timeoutNs longest wait for the broker to store the commits.
     * @return false to be called again after {@link #doWork()}.
     */
    boolean tryClose(final long timeoutNs)
    {
        if (State.CONSUMING == state || State.DRAINING == state)
        {
            transition(State.SENDING_BACK);
            failedMessages.send(subscriber);
        }
        if (State.SENDING_BACK == state &&
            (!failedMessages.hasUnanswered() || clock.nanoTime() - stateSinceNs >= ownership.handOverTimeoutNs))
        {
            flush();
            ownership.close();
            transition(State.STORING);
        }
        final boolean isLate = clock.nanoTime() - stateSinceNs >= timeoutNs;
        if (State.STORING == state && (subscriber.areCommitsStored() || isLate))
        {
            leave(isLate);
        }

        return State.CLOSED == state || isHolding();
    }

    /** Whether it needs {@link #doWork()} after {@link #tryClose}, to keep queues from the other members. */
    boolean isHolding()
    {
        return State.HOLDING == state;
    }

    /** End at once: commits that are not stored yet are lost, and their messages come again. */
    void close()
    {
        if (!subscriber.areCommitsStored())
        {
            log.onCommitsLost(subscriber.broker());
        }
        ownership.close();
        transition(State.CLOSED);
        if (null == localOffsets && ownership.holdsQueues())
        {
            subscriber.closeKeepingLeases();
        }
        else
        {
            subscriber.closeNow();
        }
    }

    /**
     * Continue at another offset of a queue.
     *
     * @return false as long as the queue is not known.
     */
    boolean seek(final MessageQueue queue, final TopicPosition position)
    {
        if (queue.getQueueId() >= subscriber.queueCount(queue.getTopic()))
        {
            return false;
        }
        commit();
        dispatcher.onSeek(queue);
        if (!position.seek(subscriber, queue))
        {
            dispatcher.onDeleted(queue);
        }
        ownership.restart(queue);
        return true;
    }

    /**
     * Send a message back for the application.
     *
     * @return false if the queue is not read.
     */
    boolean sendBack(final String topic, final int queueId, final PendingSendBack request)
    {
        final QueueIntake intake = queues.find(topic, queueId);
        if (null != intake)
        {
            failedMessages.add(intake.window(), request);
        }
        return null != intake;
    }

    /** Commit, and have the broker store that at once. */
    void flush()
    {
        sendOutputs();
        commit();
        subscriber.flushCommits();
    }

    /** The queues that it consumes, each with the offset of the first message that is not done. */
    Map<MessageQueue, Long> positions()
    {
        final Map<MessageQueue, Long> positions = new HashMap<>();
        queues.all().forEach((intake) -> positions.put(intake.window().queue(), queues.position(intake)));
        return positions;
    }

    /** Offset of the first unfinished message of a queue; {@link QueueWindow#UNKNOWN} if it is not consumed. */
    long position(final MessageQueue queue)
    {
        final QueueIntake intake = queues.find(queue.getTopic(), queue.getQueueId());
        return null == intake ? QueueWindow.UNKNOWN : queues.position(intake);
    }

    /** The same for a later subscriber; null if it is not known. */
    TopicPosition topicPosition(final MessageQueue queue)
    {
        final long queueOffset = position(queue);
        return queueOffset < 0 ? null :
            TopicPosition.of(subscriber, queues.find(queue.getTopic(), queue.getQueueId()).window(), queueOffset);
    }

    /** Offset that was committed last in a queue; {@link QueueWindow#UNKNOWN} if none was. */
    long committed(final MessageQueue queue)
    {
        final QueueIntake intake = queues.find(queue.getTopic(), queue.getQueueId());
        return null == intake ? QueueWindow.UNKNOWN : intake.window().committedOffset();
    }

    QueueOwnership ownership()
    {
        return ownership;
    }

    /** The topics that it consumes. */
    Set<String> topics()
    {
        return topics;
    }

    int topicId(final String topic)
    {
        return subscriber.topicId(topic);
    }

    boolean isConnected()
    {
        return subscriber.isConnected();
    }

    /** Whether the broker is not connected yet, and more time may help. */
    boolean isConnecting()
    {
        return !subscriber.isConnected() && !PerigeeException.isFinal(subscriber.fault()) &&
            ErrorCode.BROKER_AWAY != subscriber.fault();
    }

    /** Why access control keeps the consumer from a topic; null if it does not. */
    PerigeeException accessRefusal(final String topic)
    {
        return subscriber.refusal(topic);
    }

    /** Why the broker refuses a SQL filter, or all of them; null if it does not. */
    PerigeeException filterRefusal()
    {
        return switch (subscriber.fault())
        {
            case FILTER_INVALID, FILTER_TOO_COMPLEX, TOO_MANY_FILTERS, VERSION_UNSUPPORTED ->
                new PerigeeException(subscriber.fault(), subscriber.faultDetail());
            default -> null;
        };
    }

    /**
     * The start of the consumer waits no longer.
     *
     * @return why the broker is not connected, or denies all topics, which is logged; otherwise null.
     */
    PerigeeException onStartEnded(final String brokerName)
    {
        final List<PerigeeException> refusals = accessRefusals();
        if (!refusals.isEmpty() && refusals.size() == topics.size())
        {
            return refusals.get(0);
        }
        return isConnected() ? null : log.onNotConnected(brokerName, subscriber.fault(), subscriber.faultDetail());
    }

    void suspend(final boolean isToBeSuspended)
    {
        isSuspended = isToBeSuspended;
    }

    /** Commit all changed offsets, also of queues without a consumed message: they keep the start of the group. */
    void commit()
    {
        queues.all().forEach((intake) -> commit(intake, 1));
    }

    private void commit(final QueueIntake intake, final int minDistance)
    {
        final QueueWindow window = intake.window();
        final long offset = queues.commitOffset(intake);
        if (offset >= 0 && Math.abs(offset - window.committedOffset()) >= minDistance &&
            queues.isCurrent(window) && tryCommit(window, offset))
        {
            window.committedOffset(offset);
        }
    }

    private boolean tryCommit(final QueueWindow window, final long offset)
    {
        return null == localOffsets ? subscriber.commit(window.topicId(), window.queue().getQueueId(), offset) :
            localOffsets.put(subscriber, window, offset);
    }

    private List<PerigeeException> accessRefusals()
    {
        return topics.stream().map(subscriber::refusal).filter(Objects::nonNull).toList();
    }

    private void logRefusals()
    {
        if (AccessRefusals.contains(subscriber.fault()))
        {
            accessRefusals().forEach((refusal) -> log.onAccessRefused(subscriber.broker(), refusal));
        }
        else if (isConnected())
        {
            log.onAccessGranted();
        }
    }

    /** The last frame of a session can be lost, so an orderly member first releases its leases, which can be long. */
    private void leave(final boolean isLate)
    {
        final boolean hasLeft = dispatcher.isOrderly() && subscriber.leaveGroup();
        if (hasLeft && !subscriber.tryRelease() && !isLate)
        {
            return;
        }

        if (hasLeft && ownership.holdsQueues())
        {
            transition(State.HOLDING);
        }
        else
        {
            close();
        }
    }

    private boolean isOver()
    {
        return State.STORING == state || isHolding() || State.CLOSED == state;
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
        stateSinceNs = clock.nanoTime();
    }
}
