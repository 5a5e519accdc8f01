package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.KeyView;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StorageLock;
import io.perigee.journal.storage.StoragePages;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import static io.perigee.journal.JournalContext.BROKER_NAME;
import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.NEW_LOG_ID;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * The log: records in segments {@code commitlog/<20-digit start position>}. One thread opens it before the first agent
 * starts, and closes it after the last has ended.
 * <ol>
 * <li>{@link #open} locks the data directory, recovers the log, and creates its parts.
 * <li>The {@link LogPreparer} prepares disk space ahead of the end of the log.
 * <li>The {@link LogAppender} writes records into the {@link TailWindow}.
 * <li>The {@link LogFlusher} writes them from the window to the segments, and forces them.
 * <li>Each {@link LogReader} reads new records from the window, and older ones from the segments.
 * <li>{@link LogRetention} deletes the oldest segments.
 * <li>{@link #close} forces the remaining records, and marks the log as clean.
 * </ol>
 * Invariants:
 * <ul>
 * <li>Each part has one owner, and the owners share published positions only.
 * <li>The forced position never passes the append position, which never passes the prepared space.
 * <li>While the log is open, only {@link #cut} removes durable records from its end.
 * </ul>
 */
public final class CommitLog implements AutoCloseable
{
    /** Bytes after the tail that are prepared before the log is served; the rest is prepared while it is. */
    static final int PREPARED_LENGTH = 1024 * 1024;

    private final JournalContext context;
    private final SegmentFiles files;
    private final SegmentTable segments;
    private final SegmentMappings mappings;
    private final LogReaders readers = new LogReaders();
    private final AtomicLong usablePosition = new AtomicLong();
    private final AtomicLong appendPosition = new AtomicLong();
    private StorageLock lock;
    private StorageLock identityLock;
    private LogIdentity identity;
    private final List<String> warnings = new ArrayList<>();
    private CheckpointWriter checkpoints;
    private RecoveredLog tail;
    private LogPreparer preparer;
    private LogRetention retention;
    private LogScrub scrub;
    private LogAppender appender;
    private LogFlusher flusher;
    private TailWindow window;
    private LogRepairs repairs = LogRepairs.NONE;
    private long replayedFrom;
    private boolean isAbandoned;
    private boolean isClosed;

    private CommitLog(final JournalContext context)
    {
        this.context = context;
        files = new SegmentFiles(context.storageIo(),
            context.get(DIRECTORY).resolve(DirectoryLayout.COMMIT_LOG), context.get(SEGMENT_LENGTH));
        segments = new SegmentTable(context.get(SEGMENT_LENGTH));
        mappings = new SegmentMappings(context.storageIo(), context.get(JournalContext.MAPPED_SEGMENTS));
    }

    /**
     * Lock the data directory and recover the log in it, or create a new one.
     *
     * @param context of the journal; concluded here if it is not yet.
     * @param start   chooses from where the caller will read.
     * @return the log, ready to append to.
     * @throws JournalException if the directory is rejected. It is unchanged then, unless the kind is FULL or FAILED.
     */
    public static CommitLog open(final JournalContext context, final ReplayStart start)
    {
        if (!context.isConcluded())
        {
            context.conclude();
        }

        final CommitLog log = new CommitLog(context);
        try
        {
            log.recover(start);
        }
        catch (final RuntimeException | Error ex)
        {
            log.release();
            throw ex;
        }
        return log;
    }

    /** The only writer of the log, for the sequencer. */
    public LogAppender appender()
    {
        return appender;
    }

    /** A new reader for one agent, at the start of the log. Any thread may call this. */
    public LogReader newReader()
    {
        final LogReader reader = new LogReader(segments, mappings, window, readers);
        readers.add(reader);
        return reader;
    }

    public JournalContext context()
    {
        return context;
    }

    public SegmentTable segments()
    {
        return segments;
    }

    /** A separate scanner for the housekeeping agent, which alone removes segments. */
    public LogScanner newScanner()
    {
        return new LogScanner(segments);
    }

    /** The part that makes the log durable, for the flusher agent. */
    public LogFlusher flusher()
    {
        return flusher;
    }

    /** The part that prepares space for the appender, for the preparer agent. */
    public LogPreparer preparer()
    {
        return preparer;
    }

    /** The part that deletes old segments, for the housekeeping agent. */
    public LogRetention retention()
    {
        return retention;
    }

    /** The part that checks the log for damage, for the housekeeping agent. */
    public LogScrub scrub()
    {
        return scrub;
    }

    /** The source of repairs for any reader that meets a damaged record. */
    public LogRepairs repairs()
    {
        return repairs;
    }

    /** Set the source of repairs, before the agents start. */
    public void repairs(final LogRepairs newRepairs)
    {
        repairs = newRepairs;
    }

    /** The part that writes the durable mark and the checkpoint, for the housekeeping agent. */
    public CheckpointWriter checkpoints()
    {
        return checkpoints;
    }

    /** Start of the first segment. It never decreases. */
    public long minPosition()
    {
        return segments.minPosition();
    }

    /**
     * Position up to which readers are prefetched for. It lies within the tail window: a reader that stopped at the
     * moving start of the window would never enter it. Any agent.
     */
    public long prefetchLimit()
    {
        return window.prefetchLimit();
    }

    /** Whether readers take a record from the tail window. Any agent. */
    public boolean isInWindow(final long position)
    {
        return window.holds(position);
    }

    /**
     * Let the appender wait briefly before it overtakes background readers. To be called before any agent starts.
     *
     * @param positions of the next record that each reader needs, or the largest number. Called by the appender.
     */
    public void keepInWindow(final NanoClock clock, final LongSupplier... positions)
    {
        window.readers(new WindowReaders(window, clock, positions));
    }

    /**
     * Send readers to the segments, not to the tail window, for all records before a position. That position must be
     * committed and durable. Only one agent may call this.
     */
    public void bypassWindow(final long endPosition)
    {
        window.bypass(endPosition);
    }

    /** Position from which the log is in memory: readers of anything before it may wait for the disk. */
    public long windowPosition()
    {
        return window.firstPosition();
    }

    /**
     * Let other processes read the tail window. One agent.
     *
     * @return its epoch: not 0, and different for each start of each broker.
     */
    public long shareWindow()
    {
        // The id is the time of the start, unless it was set. The shift keeps near ids and positions from cancelling.
        final long epoch = (context.get(NEW_LOG_ID) + (tail.position() << Short.SIZE)) | Long.MIN_VALUE;
        window.share(epoch);
        return epoch;
    }

    /** Let other processes read the tail window up to the end of a committed record. One agent. */
    public void showInWindow(final long position)
    {
        window.show(position);
    }

    /**
     * Find how many neighbouring messages of a batch record can be sent in one piece, a {@link BatchExcerpt}. Returns
     * false if the record is not in the tail window. Any agent.
     */
    public boolean measureInWindow(
        final BatchExcerpt excerpt,
        final long position,
        final int distance,
        final BatchExcerpt.Scope scope,
        final long maxCount,
        final int maxLength,
        final long credit)
    {
        excerpt.measure(window.buffer(), window.offset(position), distance, scope, maxCount, maxLength, credit);
        return window.holds(position);
    }

    /**
     * Find the key of a message in the tail window. All that is read of it is valid if its record
     * {@link #isInWindow} afterwards. Any agent.
     *
     * @param distance from the start of the record, 0 if that is the message.
     */
    public void findKeyInWindow(final KeyView key, final long position, final int distance)
    {
        key.wrap(window.buffer(), window.offset(position), distance > 0);
    }

    /** End of the last published record. */
    public long appendPosition()
    {
        return appendPosition.getAcquire();
    }

    /** End of the log when it was opened. Everything before it is durable. */
    public long recoveredPosition()
    {
        return tail.position();
    }

    /** Position from which the caller reads, as chosen when the log was opened. */
    public long replayedFrom()
    {
        return replayedFrom;
    }

    /** Problems that did not prevent opening the log, in sentences for an operator. */
    public List<String> warnings()
    {
        return List.copyOf(warnings);
    }

    public LogIdentity identity()
    {
        return identity;
    }

    /** Id of the log, more than 0. Positions, offsets and terms are valid only together with it. */
    public long logId()
    {
        return identity.logId();
    }

    /**
     * Find out how much of another log this one shares, because one is a branch of the other.
     *
     * @param otherLogId id of the other log.
     * @return last term of the records that both share: {@link Long#MAX_VALUE} for this log itself, 0 if it is not
     *     related.
     */
    public long lastSharedTerm(final long otherLogId)
    {
        return identity.lastSharedTerm(otherLogId);
    }

    /**
     * Term of the last record when the log was opened.
     *
     * @return the term, 0 if the log was empty.
     */
    public long lastTerm()
    {
        return tail.term();
    }

    /**
     * Store time of the last record when the log was opened.
     *
     * @return milliseconds since 1970, 0 if the log was empty.
     */
    public long lastStoreTimestampMs()
    {
        return tail.storeTimestampMs();
    }

    /** End of the space that the appender may use now. */
    public long usablePosition()
    {
        return usablePosition.getAcquire();
    }

    /**
     * Cut off all records from a position on, durable ones too. A crash leaves all of them or none. For the
     * housekeeping agent, while appender and flusher are not used; readers stay before the position.
     *
     * @param position start of a record after the checkpoint, and not inside a batch.
     */
    public void cut(final long position)
    {
        final long endPosition = appendPosition.get();
        flusher.force(position);
        try (LogReader reader = newReader())
        {
            if (reader.verifiedAt(position) <= 0)
            {
                throw new JournalException(JournalException.Kind.CORRUPT,
                    reader.fileName(position) + " has no valid record at position " + position + ", where it is cut");
            }
            appender.rewind(position, reader.buffer(), reader.offset());
        }

        final Checkpoint last = checkpoints.current();
        final Checkpoint lowered = new Checkpoint(position, last.minPosition(), last.checkpointPosition(), last.crc(),
            last.term(), last.storeTimestampMs(), Checkpoint.NO_TRUNCATION, false);
        checkpoints.rewrite(lowered.truncatingAt(position));
        new LogTruncation().truncate(segments.segments(), position, flusher.forcedPosition());
        window.restart(position, endPosition, segments.segmentAt(position));
        appender.forgetReservation();
        flusher.rewind(position);
        // The checkpoint goes into both slots: if one is damaged later, the other one must not repeat the cut.
        checkpoints.rewrite(lowered);
        checkpoints.rewrite(lowered);
    }

    /**
     * Report that an agent has ended in the middle of a step, so that the last published record is unknown:
     * {@link #close()} then forces nothing and does not mark the log as clean. The next start finds its end.
     */
    public void abandon()
    {
        isAbandoned = true;
    }

    /**
     * Force the published records, unmap the log and unlock the data directory. No agent may use a part after this:
     * access to unmapped memory ends the process.
     */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            try
            {
                if (!isAbandoned && !flusher.hasFailed())
                {
                    flusher.force(appendPosition.get());
                    checkpoints.clean(appendPosition.get());
                }
            }
            finally
            {
                release();
            }
        }
    }

    private void recover(final ReplayStart start)
    {
        final StorageIo storageIo = context.storageIo();
        final Path directory = files.directory();
        takeDirectory();
        checkpoints = CheckpointWriter.open(storageIo, context.get(DIRECTORY));
        warnAboutSlots(DirectoryLayout.CHECKPOINT_FILE, checkpoints.damagedSlots());
        final LogRecovery recovery = new LogRecovery(context, files, segments, mappings, checkpoints);
        try
        {
            examine(recovery, start);
            // Recovery has only read the directory so far, and changes it from here on.
            lock.sign();
            identify(recovery);
            storageIo.createDirectories(directory, true);
            tail = recovery.apply();
        }
        catch (final RuntimeException | Error ex)
        {
            recovery.closeWindow();
            throw ex;
        }

        replayedFrom = recovery.replayedFrom();
        warnings.addAll(recovery.warnings());
        appendPosition.set(tail.position());
        usablePosition.set(StoragePages.alignUp(tail.position()));
        openWindow();
        preparer = new LogPreparer(
            context, files, segments, mappings, recovery.ahead(), window, usablePosition, appendPosition);
        preparer.prepare(tail.position() + Math.min(PREPARED_LENGTH, context.get(SEGMENT_LENGTH)));
        retention = new LogRetention(context, directory, segments, checkpoints,
            new RemovedSegments(storageIo, directory, readers), appendPosition, tail);
        scrub = new LogScrub(context, segments, window);
        flusher = new LogFlusher(context, segments, window, tail.position());
        appender = new LogAppender(window, usablePosition, appendPosition, context, tail);
    }

    private void openWindow()
    {
        window = TailWindow.create(context.storageIo(), context.get(DIRECTORY).resolve(DirectoryLayout.WINDOW_FILE),
            context.get(SEGMENT_LENGTH), identity.logId(), tail.position());
        window.copyPage(segments.segmentAt(tail.position()));
        segments.window(window.file());
    }

    /** A log that continues a copy, or loses its end, becomes a branch before it is changed. */
    private void identify(final LogRecovery recovery)
    {
        final LogIdentity stored = LogIdentity.read(context.storageIo(), context.get(DIRECTORY));
        identity = null == stored ?
            new LogIdentity(context.get(SEGMENT_LENGTH), context.get(BROKER_NAME), context.get(NEW_LOG_ID)) :
            stored.named(context.get(BROKER_NAME));
        final long epoch = context.get(JournalContext.PROMOTION_EPOCH);
        if (epoch > identity.epoch())
        {
            identity = identity.promoted(
                context.get(NEW_LOG_ID), recovery.tail().term(), recovery.tail().position(), epoch);
        }
        else if (identity.isCopy() || recovery.isCut() && !context.get(JournalContext.IS_SLAVE))
        {
            identity = identity.branch(context.get(NEW_LOG_ID), recovery.tail().term());
        }
        warnAboutSlots(DirectoryLayout.IDENTITY_FILE, identity.write(context.storageIo(), context.get(DIRECTORY)));
        lockIdentity();
    }

    /** A lock on the identity file keeps other processes out, even if the lock file is deleted. */
    private void lockIdentity()
    {
        final Path file = context.get(DIRECTORY).resolve(DirectoryLayout.IDENTITY_FILE);
        if (null == identityLock && context.storageIo().exists(file))
        {
            identityLock = context.storageIo().lock(file);
        }
    }

    /** A missing segment may be due to an unreadable slot of the checkpoint: then the error reports both. */
    private void examine(final LogRecovery recovery, final ReplayStart start)
    {
        try
        {
            recovery.examine(start);
        }
        catch (final JournalException ex)
        {
            final int damagedSlots = checkpoints.damagedSlots();
            if (0 == damagedSlots)
            {
                throw ex;
            }
            throw new JournalException(
                ex.kind(), slotWarning(DirectoryLayout.CHECKPOINT_FILE, damagedSlots) + "; " + ex.getMessage(), ex);
        }
    }

    private void warnAboutSlots(final String fileName, final int damagedSlots)
    {
        if (damagedSlots > 0)
        {
            warnings.add(slotWarning(fileName, damagedSlots));
        }
    }

    private String slotWarning(final String fileName, final int damagedSlots)
    {
        return context.get(DIRECTORY).resolve(fileName) + " had " + damagedSlots +
            " of 2 slots that could not be read, as after a crash during a write";
    }

    private void takeDirectory()
    {
        final DataDirectoryCheck check = new DataDirectoryCheck(context);
        lock = check.lock();
        lockIdentity();
        check.checkContent();
        warnings.addAll(check.warnings());
    }

    private void release()
    {
        try
        {
            if (null != preparer)
            {
                preparer.close();
            }
            if (null != retention)
            {
                retention.close();
            }
            if (null != checkpoints)
            {
                checkpoints.close();
            }
            CloseHelper.closeAll(flusher, window, files);
            for (final LogSegment segment : segments.segments())
            {
                segment.close();
            }
        }
        finally
        {
            CloseHelper.closeAll(identityLock, lock);
        }
    }
}
