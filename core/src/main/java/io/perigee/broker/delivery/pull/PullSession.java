package io.perigee.broker.delivery.pull;

import io.perigee.protocol.ErrorCode;

/**
 * One pull: the messages of its source stream to the client while there are any and its credit lasts. Owned by the
 * delivery agent.
 */
public final class PullSession
{
    /** What a pull waits for. */
    public enum State
    {
        /** Its turn. */
        READY,
        /** A message. */
        LONG_POLL,
        /** Credit from its client. */
        NO_CREDIT,
        /** Its client, which reads it in the pass of the session. */
        DIRECT,
        /** The prefetcher, which brings its next messages into memory, or the evaluator of its filter. */
        PREFETCH,
        /** Housekeeping, which opens or repairs a part of its queue. */
        UNREADABLE,
        /** Room in the transport for its last frame. */
        ENDING,
        /** Nothing: it is over. */
        ENDED
    }

    static final long NULL_POSITION = -1;

    public final Prefetch prefetch = new Prefetch();
    public final PullLag lag = new PullLag();
    /** Record bytes that the client has room for, since the pull was opened or returned from direct read. */
    public long creditLimit;
    /** Record bytes that were sent since then. */
    public long sentBytes;
    /** Sent bytes of a record that is longer than a frame. */
    public int partOffset;
    /** Whether it stands in the {@link LongRecordTurns} of its session. */
    boolean isInLongLine;
    /** Whether the client waits for the confirmation that nothing it has read was taken back. */
    public boolean isUnconfirmed;
    /** When it last sent something or was prefetched. */
    public long lastActivityNs;
    /** Position of the damaged record that ends it. */
    public long damagedPosition = NULL_POSITION;
    /** Number of the first latency sample that counts for it: older ones have not waited for delivery. */
    public long nextSample;
    /** Null unless a user reads a topic that exists. */
    public PullAccess access;
    /** Whether it has reached the end of its messages, and has not been late since. */
    public boolean hasCaughtUp;

    private final DeliverySession session;
    private final long id;
    private final long longPollNs;
    private PullSource source;
    private State state = State.READY;
    private String reason = "opened";
    private ErrorCode endStatus = ErrorCode.OK;

    public PullSession(final DeliverySession session, final long id, final long longPollNs, final long creditLimit)
    {
        this.session = session;
        this.id = id;
        this.longPollNs = longPollNs;
        this.creditLimit = creditLimit;
    }

    public DeliverySession session()
    {
        return session;
    }

    public long id()
    {
        return id;
    }

    public PullSource source()
    {
        return source;
    }

    /** The only place where the source changes. No prefetch may be open. */
    public void turnTo(final PullSource newSource)
    {
        source = newSource;
    }

    public boolean isDenied()
    {
        return null != access && access.isDenied();
    }

    /** Whether it waits for the rate of its user, or for the long record of another pull. */
    boolean isPaused(final long nowNs)
    {
        return null != access && access.throttle.isPaused(nowNs) || awaitsLongRecords();
    }

    /** Whether its next record is long, and other pulls of the session send theirs first. */
    public boolean awaitsLongRecords()
    {
        return isInLongLine && !session().longRecords.isFirst(this);
    }

    public State state()
    {
        return state;
    }

    /** Whether it sends no more messages. */
    public boolean isOver()
    {
        return state.compareTo(State.ENDING) >= 0;
    }

    public ErrorCode endStatus()
    {
        return endStatus;
    }

    /** The only place where the state changes. */
    public void transition(final State newState, final String newReason)
    {
        if (isOver() && newState.compareTo(state) <= 0)
        {
            throw new IllegalStateException(
                "pull " + id + " is " + state + " (" + reason + ") and cannot be " + newState + ": " + newReason);
        }
        state = newState;
        reason = newReason;
    }

    /** End it; the client receives the status and the next offset. */
    public void end(final ErrorCode status)
    {
        endStatus = status;
        transition(State.ENDING, status.sentence());
    }

    public boolean hasCredit()
    {
        return sentBytes < creditLimit;
    }

    public boolean isLongPollOver(final long nowNs)
    {
        return State.LONG_POLL == state && nowNs - lastActivityNs >= longPollNs;
    }
}
