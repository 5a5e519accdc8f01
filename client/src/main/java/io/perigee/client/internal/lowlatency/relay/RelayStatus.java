package io.perigee.client.internal.lowlatency.relay;

import io.perigee.protocol.ErrorCode;

/**
 * What an instance of a relay reports. The thread that polls the relay writes it, and any thread may read it.
 */
public final class RelayStatus
{
    /** A figure that is not known. */
    public static final long UNKNOWN = -1;

    /** The part of an instance. */
    public enum Role
    {
        /** The instance has not stored a step, nor seen one of another instance, since its start or last failure. */
        WAITING,
        ACTIVE,
        STANDBY
    }

    private final long startMs;
    private volatile Role role = Role.WAITING;
    private volatile RelayFault fault;
    private volatile String notice;
    private volatile long position = UNKNOWN;
    private volatile long completeMs = UNKNOWN;
    private volatile long copiedCount;
    private volatile long returnedCount;
    /** From the last answer of the source. */
    private volatile SourceLog source;
    /** Of the last attempt. It remains through further attempts, until one makes progress. */
    private RelayFault failure;
    /** Whether {@link #completeMs} is the store time of the first message after the stored bookmark. */
    private boolean hasWaitingMessage;

    record SourceLog(long endPosition, long bytesPerSecond, long retentionTimeMs, long retentionLengthBytes)
    {
    }

    RelayStatus(final long startMs)
    {
        this.startMs = startMs;
    }

    public Role role()
    {
        return role;
    }

    /** The reason why the instance waits; null if there is none. */
    public RelayFault fault()
    {
        return fault;
    }

    /** The last event for the operator's log, such as a change of a topic at the target; null if there was none. */
    public String notice()
    {
        return notice;
    }

    /** Copies that the target has acknowledged to this instance. */
    public long copiedCount()
    {
        return copiedCount;
    }

    /** Messages that this instance has left out because they have come from the target. */
    public long returnedCount()
    {
        return returnedCount;
    }

    /**
     * The age of the newest moment up to which all messages are known to be copied. Until the instance has read a
     * bookmark, this is the time since its start.
     */
    public long lagMs(final long nowMs)
    {
        return Math.max(0, nowMs - (UNKNOWN == completeMs ? startMs : completeMs));
    }

    /** The source's log after the stored bookmark, with the records of other topics. */
    public long lagBytes()
    {
        final SourceLog log = source;
        return null == log || UNKNOWN == position ? UNKNOWN : Math.max(0, log.endPosition - position);
    }

    /**
     * Estimate when the source's retention would pass the bookmark if the relay stopped now.
     *
     * @return {@link Long#MAX_VALUE} if neither its time nor its length sets a bound. 0 while the bookmark or the
     *         retention is not known, because no time can be promised then.
     */
    public long retentionLeftMs(final long nowMs)
    {
        final SourceLog log = source;
        if (null == log || UNKNOWN == position)
        {
            return 0;
        }
        long leftMs = log.retentionTimeMs > 0 ? log.retentionTimeMs - lagMs(nowMs) : Long.MAX_VALUE;
        final long leftBytes = log.retentionLengthBytes - lagBytes();
        if (log.retentionLengthBytes > 0 && (log.bytesPerSecond > 0 || leftBytes <= 0))
        {
            leftMs = Math.min(leftMs, (long)(1000.0 * leftBytes / Math.max(1, log.bytesPerSecond)));
        }
        return Math.max(0, leftMs);
    }

    /** Of the stored bookmark. */
    long position()
    {
        return position;
    }

    /** The target has this bookmark. A message that waits after it may be older than the bookmark's time. */
    void onBookmark(final long newPosition, final long newCompleteMs)
    {
        if (!hasWaitingMessage || newPosition != position)
        {
            onStored(newPosition, newCompleteMs, 0);
        }
    }

    void onStored(final long newPosition, final long newCompleteMs, final long copies)
    {
        hasWaitingMessage = false;
        completeMs = newCompleteMs;
        position = newPosition;
        copiedCount += copies;
    }

    /** The oldest message that is not copied has this store time. */
    void onWaitingMessage(final long storeTimeMs)
    {
        hasWaitingMessage = true;
        completeMs = storeTimeMs;
    }

    void onNotice(final String text)
    {
        notice = text;
    }

    void onReturned()
    {
        returnedCount++;
    }

    void onProgress(final Role newRole)
    {
        if (role != newRole || null != failure)
        {
            role = newRole;
            failure = null;
            fault = null;
        }
    }

    void onFailure(final RelayFault cause)
    {
        role = Role.WAITING;
        // A step that a slave lacks is hidden from the next start, whose own step is then refused.
        final boolean isConsequence = null != failure &&
            ErrorCode.SLAVE_NOT_AVAILABLE == failure.code() && ErrorCode.CONDITION_FAILED == cause.code();
        failure = isConsequence ? failure : cause;
        fault = failure;
    }

    /** @param current why a connection waits; null if none does. */
    void onWaiting(final RelayFault current)
    {
        fault = null != current ? current : failure;
    }

    boolean hasFailed()
    {
        return null != failure;
    }

    void onSource(final SourceLog log)
    {
        source = log;
    }
}
