package io.perigee.journal.log;

import io.perigee.journal.JournalContext;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether the oldest segment is deleted, and whether messages are rejected.
 * A full disk removes nothing unless the operator has set a percentage for that. A percentage counts only when little
 * is free as well: a tenth of a large disk is still a lot of room.
 */
final class RetentionPolicy
{
    /** Why a segment goes. */
    enum Reason
    {
        /** It stays. */
        NONE,
        /** All of it is older than the retention time. */
        AGE,
        /** The log exceeds its longest length, or an operator has trimmed it. */
        LENGTH,
        /** The disk is nearly full. */
        DISK
    }

    private static final int ALL_PERCENT = 100;
    private static final int URGENT_RESERVES = 3;
    private static final int DELETE_RESERVES = 2;
    private static final int REFUSE_RESERVES = 1;

    private final boolean isTimeChosen;
    private final long lengthBytes;
    private final long reserveBytes;
    private final int urgentPercent;
    private final int deletePercent;
    private final int refusePercent;
    private volatile long timeMs;

    RetentionPolicy(final JournalContext context)
    {
        timeMs = TimeUnit.NANOSECONDS.toMillis(context.get(JournalContext.RETENTION_TIME));
        isTimeChosen = context.isChosen(JournalContext.RETENTION_TIME);
        lengthBytes = context.get(JournalContext.RETENTION_LENGTH);
        reserveBytes = context.get(JournalContext.DISK_RESERVE);
        urgentPercent = context.get(JournalContext.DISK_HURRY_PERCENT);
        deletePercent = context.get(JournalContext.DISK_DELETE_PERCENT);
        refusePercent = context.get(JournalContext.DISK_REFUSE_PERCENT);
    }

    /** The retention time in force; 0 for ever. Any agent. */
    long timeMs()
    {
        return timeMs;
    }

    /**
     * Take over a longer time of an earlier start or of the leader, unless the operator has chosen one. A lost
     * configuration thus never shortens retention.
     *
     * @return whether the time has changed.
     */
    boolean inherit(final long otherTimeMs)
    {
        final boolean isLonger = !isTimeChosen && 0 != timeMs && (0 == otherTimeMs || otherTimeMs > timeMs);
        if (isLonger)
        {
            timeMs = otherTimeMs;
        }
        return isLonger;
    }

    /**
     * Whether the oldest segment must go.
     *
     * @param ageMs          that all of the segment has at least.
     * @param logLengthBytes from the start of that segment to the end of the log.
     * @param usedBytes      of the file system.
     * @param availableBytes of the file system, to this process.
     * @return why, or that it stays.
     */
    Reason reason(final long ageMs, final long logLengthBytes, final long usedBytes, final long availableBytes)
    {
        if (timeMs > 0 && ageMs >= timeMs)
        {
            return Reason.AGE;
        }
        if (lengthBytes > 0 && logLengthBytes > lengthBytes)
        {
            return Reason.LENGTH;
        }
        return deletePercent < ALL_PERCENT && isReached(deletePercent, DELETE_RESERVES, usedBytes, availableBytes) ?
            Reason.DISK : Reason.NONE;
    }

    /** The longest log that the limit of its length and the file system allow. */
    long capacityBytes(final long usedBytes, final long availableBytes)
    {
        return Math.min(lengthBytes > 0 ? lengthBytes : Long.MAX_VALUE, usedBytes + availableBytes);
    }

    /** Whether the disk is so full that it should be checked more often. */
    boolean isUrgent(final long usedBytes, final long availableBytes)
    {
        return isReached(urgentPercent, URGENT_RESERVES, usedBytes, availableBytes);
    }

    /** Whether the disk is so full that messages must be refused. */
    boolean refuses(final long usedBytes, final long availableBytes)
    {
        return isReached(refusePercent, REFUSE_RESERVES, usedBytes, availableBytes);
    }

    private boolean isReached(
        final int percent, final int reserves, final long usedBytes, final long availableBytes)
    {
        final double used = Math.max(0, usedBytes);
        final double available = Math.max(0, availableBytes);
        return used > 0 && available < (double)reserves * reserveBytes &&
            used * ALL_PERCENT >= percent * (used + available);
    }
}
