package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import static io.perigee.journal.JournalContext.RETENTION_INTERVAL;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Removes the oldest segments from the log when they have expired or their room is needed, and deletes them when no
 * reader uses them. Owned by the housekeeping agent.
 * <pre>
 *   deleted   removed, still held     log                                           append
 *  ─────────┼──────────────────────┼─────────────┬─────────────────┬────────────────┼────
 *                                 min        checkpoint          the segment that is appended to
 * </pre>
 * Only whole segments before the checkpoint are deleted, after the checkpoint file names the new start of the log. Ages
 * are measured by the monotonic clock: a segment that was filled since the start is as old as it is full. The age of an
 * older segment at the start is the difference of its store times to the last record or to the wall clock, whichever is
 * earlier. So a step of the wall clock deletes nothing early unless it lasts until a start. Time without a running
 * broker counts from the second start on.
 */
public final class LogRetention
{
    private static final int URGENT_DIVISOR = 10;
    /** The age of a segment may have to be read from the disk. */
    private static final int SEGMENTS_PER_CHECK = 64;
    private static final long UNKNOWN = -1;

    private final StorageIo storageIo;
    private final Path directory;
    private final SegmentTable segments;
    private final CheckpointWriter checkpoints;
    private final RemovedSegments removed;
    private final AtomicLong appendPosition;
    private final RetentionPolicy policy;
    private final LogScanner scanner;
    private final int segmentLength;
    private final long intervalNs;
    private final long recoveredPosition;
    private final long startTimestampMs;
    private RemovalListener listener = (minPosition) -> true;
    /** Start of the first segment that was not yet full. */
    private long unfilledPosition;
    private long startNs;
    private long nextCheckNs;
    private long timedPosition = UNKNOWN;
    private long timedTimestampMs;
    private boolean hasStarted;
    private LongSupplier limit;
    private volatile boolean refuses;
    private volatile long wantedPosition;
    private volatile long diskUsedBytes;
    private volatile long diskFreeBytes;
    private volatile long earlyCount;
    /** Whether the first segment was due at the last check only because the disk is nearly full. */
    private boolean isEarly;
    /** The segments before this position are being removed. */
    private long announcedPosition;
    /** Whether the last check has stopped before it came to a segment that stays. */
    private boolean hasMore;

    LogRetention(
        final JournalContext context,
        final Path directory,
        final SegmentTable segments,
        final CheckpointWriter checkpoints,
        final RemovedSegments removed,
        final AtomicLong appendPosition,
        final RecoveredLog tail)
    {
        storageIo = context.storageIo();
        policy = new RetentionPolicy(context);
        intervalNs = context.get(RETENTION_INTERVAL);
        segmentLength = context.get(SEGMENT_LENGTH);
        this.directory = directory;
        this.segments = segments;
        scanner = new LogScanner(segments);
        this.checkpoints = checkpoints;
        this.removed = removed;
        this.appendPosition = appendPosition;
        recoveredPosition = tail.position();
        startTimestampMs = Math.min(tail.storeTimestampMs(), context.epochClock().time());
        unfilledPosition = recoveredPosition & -segmentLength;
        limit = () -> checkpoints.current().checkpointPosition();
    }

    /** Set the listener that is called before the start of the log moves. To be called before the agent starts. */
    public void listener(final RemovalListener listener)
    {
        this.listener = listener;
    }

    /**
     * Set the limit for deleting segments, the checkpoint by default. To be called before the agent starts.
     *
     * @param limit position up to which the log is not needed, at most the checkpoint. Called by the housekeeping
     *     agent.
     */
    public void limit(final LongSupplier limit)
    {
        this.limit = limit;
    }

    /**
     * Do a bounded part of the work. Needs no space in the file system.
     *
     * @param nowNs time of the cycle.
     * @return 0 if there is nothing to do.
     */
    public int doWork(final long nowNs)
    {
        if (!hasStarted)
        {
            hasStarted = true;
            startNs = nowNs;
            nextCheckNs = nowNs;
        }

        final int workCount = deleteRemoved() + completeRemoval();
        if (nowNs - nextCheckNs >= 0 || isCheckDue())
        {
            nextCheckNs = nowNs + intervalNs;
            return workCount + check(nowNs);
        }
        return workCount;
    }

    /** Whether the disk was too full for messages at the last check, although there is some space. Any agent. */
    public boolean refusesMessages()
    {
        return refuses;
    }

    /**
     * End of the segment that the last check would have removed, had the limit allowed it; otherwise 0. Any agent.
     */
    public long wantedPosition()
    {
        return wantedPosition;
    }

    /** Segments that were removed before they had expired, because the disk was nearly full. Any agent. */
    public long earlyCount()
    {
        return earlyCount;
    }

    /** Used bytes of the file system at the last check, 0 before the first. Any agent. */
    public long diskUsedBytes()
    {
        return diskUsedBytes;
    }

    /** Bytes that the broker could still write at the last check, 0 before the first. Any agent. */
    public long diskFreeBytes()
    {
        return diskFreeBytes;
    }

    /**
     * Start to remove the first segment if it lies before a position and before the checkpoint. The segment of the last
     * record always stays. {@link #doWork(long)} removes it when the listener is ready, and deletes the file when no
     * reader uses it.
     *
     * @param position before which the log is not needed.
     * @return true if the first segment is being removed.
     */
    public boolean removeBelow(final long position)
    {
        final long end = segments.segments()[0].endPosition();
        if (!isAnnounced() && end <= Math.min(position, removablePosition()) && end < appendPosition.getAcquire())
        {
            announce(end);
        }

        return isAnnounced();
    }

    /** Remove an announced segment from the log if the listener is ready; the number of removed segments. */
    public int completeRemoval()
    {
        if (!isAnnounced() || !listener.isReady(checkpoints.current().minPosition()))
        {
            return 0;
        }
        removed.add(segments.removeFirst());
        return 1;
    }

    /** Unmap and delete the oldest removed segment, unless a reader uses it; the number of deleted segments. */
    public int deleteRemoved()
    {
        return removed.deleteFirst() ? 1 : 0;
    }

    /** Number of removed segments whose files are not deleted yet. */
    public int removedCount()
    {
        return removed.count();
    }

    void close()
    {
        removed.close();
    }

    private int check(final long nowNs)
    {
        noteFilled(nowNs);
        final long usedBytes = storageIo.usedSpaceBytes(directory);
        final long availableBytes = storageIo.usableSpaceBytes(directory);
        diskUsedBytes = usedBytes;
        diskFreeBytes = availableBytes;
        refuses = policy.refuses(usedBytes, availableBytes);

        if (policy.isUrgent(usedBytes, availableBytes))
        {
            nextCheckNs = nowNs + intervalNs / URGENT_DIVISOR;
        }
        if (isAnnounced())
        {
            return 0;
        }

        final long minPosition = segments.minPosition();
        final long dueEnd = dueEnd(nowNs);
        final long end = Math.max(minPosition, Math.min(dueEnd, removablePosition() & -segmentLength));
        wantedPosition = end < dueEnd ? end + segmentLength : 0;
        hasMore = end - minPosition == (long)SEGMENTS_PER_CHECK * segmentLength;
        if (end == minPosition)
        {
            return 0;
        }

        announce(end);
        earlyCount += isEarly ? 1 : 0;
        return 1 + completeRemoval() + deleteRemoved();
    }

    /** Checks follow the growth of the log and its limit, so that retention keeps up with any rate. */
    private boolean isCheckDue()
    {
        return !isAnnounced() && (hasMore || appendPosition.getAcquire() - unfilledPosition > segmentLength ||
            0 != wantedPosition && wantedPosition <= removablePosition());
    }

    /** End of the first segments that the policy would remove. */
    private long dueEnd(final long nowNs)
    {
        final long logEnd = appendPosition.getAcquire();
        final LogSegment[] all = segments.segments();
        final long fullEnd = Math.min(unfilledPosition, logEnd - 1);
        int count = 0;
        while (count < SEGMENTS_PER_CHECK && all[count].endPosition() <= fullEnd)
        {
            final RetentionPolicy.Reason reason = policy.reason(
                ageMs(all[count], nowNs), logEnd - all[count].startPosition(), diskUsedBytes, diskFreeBytes);
            // Removing a segment gives room only when its file is deleted: the next one waits for that.
            if (RetentionPolicy.Reason.NONE == reason ||
                RetentionPolicy.Reason.DISK == reason && count + removed.count() > 0)
            {
                break;
            }
            isEarly = 0 == count ? RetentionPolicy.Reason.DISK == reason : isEarly;
            count++;
        }

        return all[count].startPosition();
    }

    private long removablePosition()
    {
        return Math.min(limit.getAsLong(), checkpoints.current().checkpointPosition());
    }

    private void announce(final long minPosition)
    {
        checkpoints.minPosition(minPosition);
        announcedPosition = minPosition;
    }

    private boolean isAnnounced()
    {
        return announcedPosition > segments.minPosition();
    }

    /** Set the time of segments that were filled since the last check. */
    private void noteFilled(final long nowNs)
    {
        LogSegment segment = segments.segmentAt(unfilledPosition);
        while (null != segment && segment.endPosition() <= appendPosition.getAcquire())
        {
            segment.filledNs(nowNs);
            unfilledPosition = segment.endPosition();
            segment = segments.segmentAt(unfilledPosition);
        }
    }

    /** Minimum age of the records in a full segment. */
    private long ageMs(final LogSegment segment, final long nowNs)
    {
        if (segment.endPosition() > (recoveredPosition & -segmentLength))
        {
            return TimeUnit.NANOSECONDS.toMillis(nowNs - segment.filledNs());
        }
        if (timedPosition != segment.startPosition())
        {
            timedPosition = segment.startPosition();
            timedTimestampMs = timestampBehind(segment);
        }
        return startTimestampMs - timedTimestampMs + TimeUnit.NANOSECONDS.toMillis(nowNs - startNs);
    }

    /**
     * Store time of the first valid record after a segment; all records in the segment are older. A time before the
     * start of the segment is from a clock that was set back, and is passed over.
     */
    private long timestampBehind(final LogSegment segment)
    {
        final boolean hasStart = RecordDefect.NONE == scanner.verify(segment.startPosition()) &&
            scanner.storeTimestampMs() <= startTimestampMs;
        final long earliestMs = hasStart ? scanner.storeTimestampMs() : 0;
        for (long position = segment.endPosition(); position < recoveredPosition; position += segmentLength)
        {
            if (RecordDefect.NONE == scanner.verify(position) && scanner.storeTimestampMs() >= earliestMs)
            {
                return Math.min(startTimestampMs, scanner.storeTimestampMs());
            }
        }
        return startTimestampMs;
    }
}
