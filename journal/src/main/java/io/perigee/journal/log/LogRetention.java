package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.EpochClock;

import java.nio.file.Path;
import java.util.List;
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
 * Only whole segments before the checkpoint are deleted, after the checkpoint file names the new start of the log. The
 * {@link SegmentAges ages} do not depend on the wall clock, and the {@link RetentionFile} carries them over a restart.
 */
public final class LogRetention
{
    private static final int URGENT_DIVISOR = 10;
    private static final int SPARE_DIVISOR = 100;
    private static final int SEGMENTS_PER_CHECK = 64;
    /** A kill takes back the running time since the last write of the file: about a hundredth of the retention. */
    private static final int WRITES_PER_RETENTION = 100;
    private static final long MIN_WRITE_INTERVAL_MS = 1_000;
    private static final long MAX_WRITE_INTERVAL_MS = 60_000;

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
    private final EpochClock epochClock;
    private final SegmentAges ages;
    private final RetentionFile file;
    private final LeaderRetention leader = new LeaderRetention();
    private RemovalListener listener = (minPosition) -> true;
    private long nextWriteNs;
    /** Whether the file lacks more than ages. */
    private boolean isWriteDue;
    private long nextCheckNs;
    private volatile long removedUntilMs;
    private boolean hasStarted;
    private LongSupplier limit;
    private volatile boolean refuses;
    private volatile boolean isDiskLow;
    private volatile boolean lacksMessages;
    private volatile long trimPosition;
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
        final AtomicLong appendPosition)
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
        epochClock = context.epochClock();
        ages = new SegmentAges(segments, segmentLength);
        file = new RetentionFile(storageIo, context.get(JournalContext.DIRECTORY));
        limit = () -> checkpoints.current().checkpointPosition();
    }

    /** Continue with the content of the file, before anything is appended; returns warnings. */
    List<String> restore()
    {
        final long endPosition = appendPosition.get();
        dateRemoval(segments.minPosition());
        if (!file.isPresent())
        {
            isWriteDue = !file.tryWrite(policy.timeMs(), leader, ages);
            return 0 == policy.timeMs() || (endPosition & -segmentLength) <= segments.minPosition() ? List.of() :
                List.of("the file " + DirectoryLayout.RETENTION_FILE + " is missing or damaged, as after an upgrade " +
                "or a copy, so the stored messages are kept for the whole retention time again; " +
                "'perigee broker trim' removes old messages");
        }

        policy.inherit(file.timeMs());
        isWriteDue = policy.timeMs() != file.timeMs();
        if (!file.restore(leader, ages, endPosition))
        {
            file.tryWriteBoth(policy.timeMs(), leader, ages);
        }
        compareWithLeader();

        return List.of();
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
            ages.onStart(nowNs);
            nextWriteNs = nowNs;
            nextCheckNs = nowNs;
        }

        final int workCount = deleteRemoved() + completeRemoval();
        if (nowNs - nextCheckNs >= 0 || isCheckDue())
        {
            nextCheckNs = nowNs + intervalNs;
            final int checkCount = check(nowNs);
            compareWithLeader();
            writeIfDue(nowNs);
            return workCount + checkCount;
        }
        return workCount;
    }

    /** The retention time in force, which may be longer than that of the settings; 0 for ever. Any agent. */
    public long timeMs()
    {
        return policy.timeMs();
    }

    /**
     * The store time of the first record that stays. It is 0 if none was removed, and the largest number if that record
     * is damaged. Any agent.
     */
    public long removedUntilMs()
    {
        return removedUntilMs;
    }

    /** Receives the reports of the master or leader. */
    public LeaderRetention leader()
    {
        return leader;
    }

    /** Whether the log starts after messages that the leader has, and whose retention has not ended. Any agent. */
    public boolean lacksMessages()
    {
        return lacksMessages;
    }

    /** Remove the segments before a position, whatever their age. The next checks do that. For one agent. */
    public void trim(final long position)
    {
        trimPosition = Math.max(trimPosition, Math.min(position, appendPosition.getAcquire()));
    }

    /** Whether the room of the {@link #wantedPosition() wanted segment} is needed now. */
    public boolean isPressed()
    {
        return 0 != wantedPosition && (refuses || wantedPosition <= trimPosition);
    }

    /** Whether the disk was so full at the last check that messages may soon be refused. Any agent. */
    public boolean isDiskLow()
    {
        return isDiskLow;
    }

    /** The space for scratch messages: a hundredth of the longest log, or 0 on a disk that is low. Any agent. */
    public long spareBytes()
    {
        return isDiskLow ? 0 : policy.capacityBytes(diskUsedBytes, diskFreeBytes) / SPARE_DIVISOR;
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

    /** The log is about to be cut. The records that replace its end must not take over their ages. */
    void onCut(final long position)
    {
        trimPosition = Math.min(trimPosition, position);
        if (ages.cut(position))
        {
            file.tryWriteBoth(policy.timeMs(), leader, ages);
        }
    }

    /** Store the ages as of the last check. The agent has stopped. */
    void finish()
    {
        if (hasStarted && (isWriteDue || ages.hasFullSegments()))
        {
            file.tryWrite(policy.timeMs(), leader, ages);
        }
    }

    void close()
    {
        file.close();
        removed.close();
    }

    private int check(final long nowNs)
    {
        ages.advance(nowNs, appendPosition.getAcquire());
        isWriteDue |= leader.isKnown() && policy.inherit(leader.timeMs());
        final long usedBytes = storageIo.usedSpaceBytes(directory);
        final long availableBytes = storageIo.usableSpaceBytes(directory);
        diskUsedBytes = usedBytes;
        diskFreeBytes = availableBytes;
        refuses = policy.refuses(usedBytes, availableBytes);
        isDiskLow = policy.isUrgent(usedBytes, availableBytes);

        if (isDiskLow)
        {
            nextCheckNs = nowNs + intervalNs / URGENT_DIVISOR;
        }
        if (isAnnounced())
        {
            return 0;
        }

        final long minPosition = segments.minPosition();
        final long dueEnd = dueEnd();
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
        return !isAnnounced() && (hasMore || appendPosition.getAcquire() - ages.unfilledPosition() > segmentLength ||
            0 != wantedPosition && wantedPosition <= removablePosition());
    }

    /** End of the first segments that the policy would remove. */
    private long dueEnd()
    {
        final long logEnd = appendPosition.getAcquire();
        final LogSegment[] all = segments.segments();
        final long fullEnd = Math.min(ages.unfilledPosition(), logEnd - 1);
        int count = 0;
        while (count < SEGMENTS_PER_CHECK && all[count].endPosition() <= fullEnd)
        {
            final RetentionPolicy.Reason reason = all[count].endPosition() <= trimPosition ?
                RetentionPolicy.Reason.LENGTH : policy.reason(
                ages.ageMs(all[count]), logEnd - all[count].startPosition(), diskUsedBytes, diskFreeBytes);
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
        dateRemoval(minPosition);
        checkpoints.minPosition(minPosition);
        announcedPosition = minPosition;
    }

    private void dateRemoval(final long minPosition)
    {
        if (minPosition > 0)
        {
            final boolean isValid = RecordDefect.NONE == scanner.verify(minPosition);
            removedUntilMs = isValid ? scanner.storeTimestampMs() : Long.MAX_VALUE;
        }
    }

    private boolean isAnnounced()
    {
        return announcedPosition > segments.minPosition();
    }

    /** The wall clock only decides about a report here, never about a removal. */
    private void compareWithLeader()
    {
        final long minPosition = segments.minPosition();
        final boolean startsLater = leader.isKnown() && minPosition > leader.startPosition();
        final long ageMs = epochClock.time() - (Long.MAX_VALUE == removedUntilMs ? 0 : removedUntilMs);
        final boolean lacks =
            startsLater && leader.keeps(ageMs, appendPosition.getAcquire() - minPosition + segmentLength);
        isWriteDue |= lacks != lacksMessages;
        lacksMessages = lacks;
    }

    private void writeIfDue(final long nowNs)
    {
        if (isWriteDue || ages.hasFullSegments() && nowNs - nextWriteNs >= 0)
        {
            final long intervalMs = 0 == policy.timeMs() ? MAX_WRITE_INTERVAL_MS : Math.max(
                MIN_WRITE_INTERVAL_MS, Math.min(MAX_WRITE_INTERVAL_MS, policy.timeMs() / WRITES_PER_RETENTION));
            nextWriteNs = nowNs + TimeUnit.MILLISECONDS.toNanos(intervalMs);
            isWriteDue = !file.tryWrite(policy.timeMs(), leader, ages);
        }
    }
}
