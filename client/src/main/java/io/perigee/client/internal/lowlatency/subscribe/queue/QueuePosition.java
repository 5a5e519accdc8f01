package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.Subscriber;

/**
 * Where a subscriber goes on in a queue, and the log that this offset belongs to.
 */
public final class QueuePosition
{
    /** An offset that is not known, or was never committed. */
    public static final long UNKNOWN = -1;

    private static final long FOREIGN_LOG_ID = Long.MAX_VALUE;

    private long nextOffset = UNKNOWN;
    private long resumeOffset = UNKNOWN;
    /** The highest next offset of the earlier sessions since the last move. */
    private long passedOffset = UNKNOWN;
    private long lastReadOffset = UNKNOWN;
    private long lastReadTerm;
    private long logId;
    private long term;
    private long brokerLogId;
    private long brokerTerm;

    /**
     * A session starts where the last message was read, or where reading started, and not after the messages that the
     * filter left out: a crash may have replaced them, and the broker can tell only next to a message that was read.
     *
     * @return whether the position counts only when the broker has confirmed it, because it was restarted since, or has
     * another log.
     */
    boolean onSessionOpen(final long newBrokerLogId, final long newBrokerTerm)
    {
        readFrom(newBrokerLogId, newBrokerTerm);
        logId = 0 == logId || !isKnown() ? brokerLogId : logId;
        passedOffset = reachedOffset();
        nextOffset = resumeOffset;

        return term > 0 && (logId != brokerLogId || term != brokerTerm);
    }

    /** Name the broker that confirms the position next, and keep the offset. */
    public void readFrom(final long newBrokerLogId, final long newBrokerTerm)
    {
        brokerLogId = newBrokerLogId;
        brokerTerm = newBrokerTerm;
    }

    boolean isKnown()
    {
        return UNKNOWN != nextOffset;
    }

    long brokerLogId()
    {
        return brokerLogId;
    }

    long brokerTerm()
    {
        return brokerTerm;
    }

    boolean isInBrokersLog()
    {
        return logId == brokerLogId;
    }

    public long nextOffset()
    {
        return nextOffset;
    }

    /** Each message before this offset was read or left out by the filter, perhaps in an earlier session. */
    public long reachedOffset()
    {
        return Math.max(passedOffset, nextOffset);
    }

    /** Term of the record before the next offset; 0 if that record was not read. */
    long lastTerm()
    {
        return lastReadOffset + 1 == nextOffset ? lastReadTerm : 0;
    }

    /** Log that the next offset and the last term belong to; 0 if it is not known. */
    long logId()
    {
        return logId;
    }

    /** Term of the broker that has named or confirmed the position; 0 if none has. */
    long term()
    {
        return term;
    }

    /** Go on elsewhere in the log of the session. */
    void moveTo(final long queueOffset)
    {
        confirm();
        nextOffset = queueOffset;
        resumeOffset = queueOffset;
        passedOffset = UNKNOWN;
        lastReadOffset = UNKNOWN;
        lastReadTerm = 0;
    }

    /** Go on at a position that was read in another session, perhaps from another log. */
    void moveTo(final Subscriber.Position stored)
    {
        moveTo(stored.queueOffset());
        if (0 != stored.logId())
        {
            logId = stored.logId();
            term = stored.term();
        }
    }

    /** Go on elsewhere in the same log and term. */
    public void returnTo(final long queueOffset)
    {
        moveTo(new Subscriber.Position(queueOffset, logId, term));
    }

    /** The offset is that of another topic. The broker must name a new one, even if its log continues the last. */
    void disown()
    {
        logId = FOREIGN_LOG_ID;
    }

    /** The broker sends messages from here on. */
    void confirm()
    {
        logId = brokerLogId;
        term = brokerTerm;
    }

    public void onRead(final long queueOffset, final long recordTerm)
    {
        nextOffset = queueOffset + 1;
        resumeOffset = nextOffset;
        lastReadOffset = queueOffset;
        lastReadTerm = recordTerm;
    }

    /** The filter left out the messages before this offset. */
    public void skipTo(final long queueOffset)
    {
        nextOffset = Math.max(nextOffset, queueOffset);
    }
}
