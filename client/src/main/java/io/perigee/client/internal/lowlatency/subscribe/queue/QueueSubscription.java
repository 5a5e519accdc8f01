package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.Subscriber;
import io.perigee.client.SubscriptionListener;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WatchMarkDecoder;

import static io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition.UNKNOWN;

/**
 * A queue that a subscriber reads. Lives as long as its topic. In each session it takes these steps:
 * <ol>
 * <li>A member of a group waits for its {@link QueueLease}.</li>
 * <li>The queue is <i>located</i>: it continues at its own position, at the offset of the group, or at its start.</li>
 * <li>It is pulled, and pulled again whenever a pull ends. After a refusal it pauses first.</li>
 * </ol>
 * A pull brings all messages of its keys in order, unless this is a {@link LastValueSubscription}.
 */
public sealed class QueueSubscription extends PullCursor permits LastValueSubscription
{
    /**
     * Steps of a session.
     */
    public enum State
    {
        /** Another member of the group reads it, or none. */
        NOT_OWNED,
        /** To ask where to start. */
        START_OFFSET_DUE,
        /** The position is known, and no pull is open. */
        PULL_DUE,
        /** The broker sends messages. */
        PULLING
    }

    /** A new session may put a queue into any state, except that it is located before it is pulled. */
    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.PULL_DUE, State.PULLING)
        .fromAny(State.NOT_OWNED, State.START_OFFSET_DUE, State.PULL_DUE);

    private final TopicSubscription topic;
    private final QueueCommit commit = new QueueCommit();
    private final QueueLease lease = new QueueLease();
    private State state = State.START_OFFSET_DUE;
    private String reason = "new";
    private boolean isLocating;
    private long groupOffset = UNKNOWN;
    private int resetEpoch = -1;
    private long resetEpochLogId;
    private boolean isSought;
    /** From the answer about its start until the broker has confirmed that offset, or the session ends. */
    private boolean isAtStart;
    private QueueLoss loss;
    private long missedMessages;
    private long queriedEnd;
    private ErrorCode refusal = ErrorCode.OK;
    private String refusalDetail = "";
    private boolean isPaused;
    private boolean wasPulled;

    QueueSubscription(final TopicSubscription topic, final int queueId)
    {
        super(topic, queueId, new QueueWatch(topic.keys(), topic.readsLastValues()));
        this.topic = topic;
    }

    public TopicSubscription topic()
    {
        return topic;
    }

    /** Where to start without a committed offset: an offset, or one of the constants of the filter. */
    public long startOffset()
    {
        return topic.startOffset(queueId);
    }

    public QueueCommit commit()
    {
        return commit;
    }

    public QueueLease lease()
    {
        return lease;
    }

    public State state()
    {
        return state;
    }

    /** Whether the broker must be asked where to go on. */
    public boolean isLocationDue()
    {
        return State.START_OFFSET_DUE == state;
    }

    /** Whether it waits for the answer to a request for where to go on. */
    public boolean isLocating()
    {
        return isLocating;
    }

    public void isLocating(final boolean isRequested)
    {
        isLocating = isRequested;
    }

    /** Offset that the group has committed in the log of the session; {@link QueuePosition#UNKNOWN} if none. */
    public long groupOffset()
    {
        return groupOffset;
    }

    /** Why the queue could not be read last; OK since it was read again. */
    public ErrorCode refusal()
    {
        return refusal;
    }

    boolean isDenied()
    {
        return ErrorCode.ACCESS_DENIED == refusal;
    }

    String refusalDetail()
    {
        return refusalDetail;
    }

    void refusal(final ErrorCode code, final String detail)
    {
        refusal = code;
        refusalDetail = detail;
    }

    /** Whether it waits for the next attempt after a refusal. */
    public boolean isPaused()
    {
        return isPaused || commit.steps.isWaiting();
    }

    void isPaused(final boolean isToBePaused)
    {
        isPaused = isToBePaused;
        wasPulled &= !isToBePaused;
    }

    /** Whether it was pulled since it was last located or refused. */
    public boolean wasPulled()
    {
        return wasPulled;
    }

    /** How often the group's offset was reset; less than 0 if this is not known. */
    int resetEpoch()
    {
        return resetEpoch;
    }

    /** @param queueOffset at which the queue ends, as the broker has answered; 0 to rely on its frames. */
    public void queriedEnd(final long queueOffset)
    {
        queriedEnd = queueOffset;
    }

    /** The messages that the application has yet to handle, as far as the end of the queue is known. */
    public long lag()
    {
        return State.NOT_OWNED == state || !position.isKnown() ?
            0 : Math.max(0, Math.min(endOffset(), Math.max(maxOffset, queriedEnd)) - resumeOffset()) +
            pull.keptMessages();
    }

    /** Whether a refusal or a failed input keeps the queue from being pulled, although its end may be queried. */
    public boolean isStopped()
    {
        return 0 == pull.id() && State.NOT_OWNED != state && ErrorCode.ACCESS_DENIED != refusal &&
            (isPaused() || ErrorCode.OK != refusal);
    }

    /** The messages that the broker has announced, and the application has not handled. */
    public long unreadCount()
    {
        final StepInput input = StepInput.lastOf(this);
        final long handledOffset = null == input ? position.reachedOffset() : input.handledOffset();
        return handledOffset < 0 ? 0 : Math.max(0, maxOffset - handledOffset) + pull.keptMessages();
    }

    /** Whether its position is the start of the queue as the broker has just named it, which retention may move. */
    public boolean isAtStart()
    {
        return isAtStart;
    }

    /** Null unless {@link QueueGaps} must decide about a loss before the next pull. */
    public QueueLoss loss()
    {
        return loss;
    }

    public void loss(final QueueLoss newLoss)
    {
        loss = newLoss;
    }

    /** The broker has checked the position, and left out the messages up to an offset that it cannot send. */
    public void onBlockedAt(final long queueOffset)
    {
        final ErrorCode reported = refusal;
        onConfirmed();
        onReadTo(queueOffset);
        refusal = reported;
    }

    public long missedMessages()
    {
        return missedMessages;
    }

    /** The broker cannot send some messages any more. */
    public void onMissed(final long count)
    {
        missedMessages += Math.max(0, count);
    }

    public void onSessionOpen(final GroupMembership membership, final long brokerLogId, final long brokerTerm)
    {
        commit.onSessionOpen(position.onSessionOpen(brokerLogId, brokerTerm));
        pull.end();
        isLocating = false;
        groupOffset = UNKNOWN;
        isPaused = false;
        wasPulled = false;
        isAtStart = false;
        keys.selectAtBroker();
        startAtFixedOffset();
        transition(membership.isMember() ? State.NOT_OWNED : afterGroupOffset(), "session opened");
    }

    private void startAtFixedOffset()
    {
        if (!position.isKnown() && startOffset() >= 0)
        {
            position.moveTo(startOffset());
            isSought = true;
        }
    }

    /** Read no more: another member is to own the queue. */
    public void stop()
    {
        pull.end();
        transition(State.NOT_OWNED, "wanted by another member");
    }

    /** Another member owns the queue: when it returns, the committed offset of the group counts. */
    public void forget()
    {
        moveTo(UNKNOWN);
        commit.forget();
        clearRefusal();
        isSought = false;
        pull.end();
        transition(State.NOT_OWNED, "owned by another member");
    }

    /** The broker does not have the queue any more. Called between two sessions. */
    void end(final ErrorCode code, final SubscriptionListener listener)
    {
        if (!isAtEnd() && (State.NOT_OWNED != state() || 0 != lease.lastGeneration()))
        {
            topic.onQueueCut();
        }
        listener.onQueueEnded(topic.name(), queueId, code);
        pull.end();
        commit.forget();
        if (0 != lease.lastGeneration())
        {
            forget();
            lease.onLost();
            listener.onQueueLost(topic.name(), queueId);
        }
    }

    /**
     * The broker reports where the group is. Go on there, if the group has read on without this member, or its offset
     * was reset.
     *
     * @return whether it was reset since this member has last heard of it.
     */
    public boolean onGroupOffset(final long queueOffset, final int newResetEpoch)
    {
        // A lower epoch is that of an older copy of the log. That copy can reuse epochs, but none below its term.
        final boolean mayBeReused =
            resetEpochLogId != position.brokerLogId() && newResetEpoch >= Math.max(1, position.brokerTerm());
        final boolean isReset = resetEpoch >= 0 && (newResetEpoch > resetEpoch || mayBeReused);
        resetEpochLogId = position.brokerLogId();
        isLocating = false;
        groupOffset = queueOffset;
        resetEpoch = newResetEpoch;
        // Another member may have read on.
        loss = isReset || null != loss && queueOffset > loss.queueOffset() ? null : loss;
        if (isReset)
        {
            isSought = false;
            commit.offset(UNKNOWN);
        }
        // Offsets of two logs do not compare; in another log the broker names the position.
        if (isReset || queueOffset > position.nextOffset() && !isSought && position.isInBrokersLog())
        {
            moveTo(queueOffset);
        }
        startAtFixedOffset();
        transition(afterGroupOffset(), "group offset " + queueOffset);

        return isReset;
    }

    /** @param isMissed whether it is a gap if retention has removed the start. */
    public void onStartOffset(final long queueOffset, final boolean isMissed)
    {
        isLocating = false;
        if (State.START_OFFSET_DUE == state)
        {
            position.moveTo(Math.max(0, queueOffset));
            isAtStart = !isMissed;
            transition(State.PULL_DUE, "start offset " + queueOffset);
        }
    }

    public void onPulled()
    {
        transition(State.PULLING, "pulled");
    }

    /** The application moves the subscriber, whatever the group has committed. */
    public void seek(final Subscriber.Position newPosition)
    {
        position.moveTo(newPosition);
        isAtStart = false;
        keys.onMoved();
        isSought = true;
        loss = null;
        clearRefusal();
        pull.end();
        transition(State.NOT_OWNED == state ? state : State.PULL_DUE, "sought");
    }

    @Override
    public void onConfirmed()
    {
        position.confirm();
        if (commit.isHeld() && topic.hasGaps())
        {
            // The commit may cover messages that the filter left out, and that a crash has replaced by others.
            commit.moveBackTo(position.nextOffset());
        }
        commit.release();
        isAtStart = false;
        refusal = ErrorCode.OK;
    }

    /** Whether the broker sends last values now, and not all messages. */
    public boolean readsLastValues()
    {
        return false;
    }

    /** Whether all messages of the period were handed out. */
    public boolean isAtEnd()
    {
        return position.nextOffset() >= endOffset() && null == loss;
    }

    /** Let the period of a queue of last values consist of its snapshot. */
    public void endAfterSnapshot()
    {
    }

    /** Whether the application has yet to get the end of a snapshot. */
    public boolean awaitsSnapshot()
    {
        return false;
    }

    /** The offset before which nothing is left to read. Conflated values arrive in any order. */
    long resumeOffset()
    {
        return position.nextOffset();
    }

    public Subscriber.Position positionToStore()
    {
        final long queueOffset = position.isKnown() ? resumeOffset() : UNKNOWN;
        return new Subscriber.Position(queueOffset, position.logId(), position.term());
    }

    @Override
    public void onReadTo(final long passedOffset)
    {
        final long queueOffset = Math.min(passedOffset, endOffset());
        if (keys.isWatchList() && queueOffset > position.nextOffset())
        {
            // Otherwise the next session has the broker read every record since the last message of a watched key.
            position.moveTo(queueOffset);
        }
        position.skipTo(queueOffset);
    }

    /** A snapshot starts or ends. Returns false if the pull has not asked for last values. */
    public boolean onSnapshotMark(final boolean isEnd, final long queueOffset)
    {
        return false;
    }

    public void onWatchMark(final WatchMarkDecoder mark)
    {
        onConfirmed();
        onReadTo(mark.nextQueueOffset());
        maxOffset = mark.maxQueueOffset();
        keys.onMark(mark);
    }

    public void onPullEnd(final ErrorCode status)
    {
        pull.end();
        transition(State.PULL_DUE, status.name());
    }

    @Override
    public void onMoved(final long queueOffset)
    {
        moveTo(queueOffset);
        commit.moveBackTo(queueOffset);
    }

    @Override
    public String toString()
    {
        return "queue " + queueId + " of '" + topic.name() + "' at offset " + position.nextOffset() + " (" + state +
            ": " + reason + ")";
    }

    public void clearRefusal()
    {
        refusal = ErrorCode.OK;
        isPaused = false;
    }

    /** The broker or the group moves the queue, so that messages are left out or repeated. */
    void moveTo(final long queueOffset)
    {
        position.moveTo(queueOffset);
        isAtStart = false;
    }

    private State afterGroupOffset()
    {
        return position.isKnown() ? State.PULL_DUE : State.START_OFFSET_DUE;
    }

    private void transition(final State next, final String why)
    {
        state = TRANSITIONS.check(state, next);
        reason = why;
        wasPulled = State.PULLING == next || State.PULL_DUE == next && wasPulled;
    }
}
