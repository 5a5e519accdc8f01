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
 * The broker's log of records, stored in the segment files {@code commitlog/<20-digit start position>}. One thread
 * opens it before the first agent starts, and closes it after the last has ended.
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
    /**
     * This many bytes of disk space after the end of the log are prepared while the log is opened. Further space is
     * prepared while the log is in use.
     */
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
     * @param context the settings of the journal; they are validated and completed here if the caller has not done so.
     * @param start   chooses the position from which the caller will replay the log.
     * @return the log, ready to append to.
     * @throws JournalException if the directory is rejected. The directory is then unchanged, unless the exception's
     *     kind is FULL or FAILED.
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

    /**
     * Create a scanner of the segments. It is meant for the housekeeping agent, the only agent that removes segments.
     */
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

    /** The service through which a reader that meets a damaged record has it repaired from another replica. */
    public LogRepairs repairs()
    {
        return repairs;
    }

    /**
     * Set the service to which readers report damaged records, so that it fetches intact copies from another replica.
     * Call this before the broker's threads start.
     */
    public void repairs(final LogRepairs newRepairs)
    {
        repairs = newRepairs;
    }

    /**
     * The writer of the checkpoint file, which records up to where the log is durable and where recovery starts. It is
     * used by the housekeeping agent.
     */
    public CheckpointWriter checkpoints()
    {
        return checkpoints;
    }

    /** The position at which the first segment of the log starts. It never decreases. */
    public long minPosition()
    {
        return segments.minPosition();
    }

    /**
     * The log position up to which records are prefetched from the disk for readers that are catching up. Newer records
     * are read from memory. The limit lies somewhat past the oldest record in memory, because that boundary keeps
     * advancing, and a reader that prefetched only up to it would never reach it. Any agent may call this.
     */
    public long prefetchLimit()
    {
        return window.prefetchLimit();
    }

    /**
     * Whether the record at a position is read from the tail window, the in-memory end of the log. Any agent may call
     * this.
     */
    public boolean isInWindow(final long position)
    {
        return window.holds(position);
    }

    /**
     * Make the appender wait briefly before it overwrites records in the in-memory tail window that background readers
     * have not read yet. Call this before any agent starts.
     *
     * @param positions for each reader, the position of the next record that it needs, or {@code Long.MAX_VALUE} if it
     *                  needs none. The appender calls these suppliers.
     */
    public void keepInWindow(final NanoClock clock, final LongSupplier... positions)
    {
        window.readers(new WindowReaders(window, clock, positions));
    }

    /**
     * Make readers take all records before a position from the segment files instead of the in-memory tail window. That
     * position must be committed and durable. Only one agent may call this.
     */
    public void bypassWindow(final long endPosition)
    {
        window.bypass(endPosition);
    }

    /** The position from which the log is held in memory. A read before this position may wait for the disk. */
    public long windowPosition()
    {
        return window.firstPosition();
    }

    /**
     * Let other processes read the tail window, the mapped file that holds the newest records. Only one agent may call
     * this.
     *
     * @return a non-zero number (the epoch) that identifies the shared file's contents; it differs for each start of
     *         each broker.
     */
    public long shareWindow()
    {
        // The epoch is a number that must differ for each start of the broker. It is the sum of NEW_LOG_ID (by default
        // the start time) and the log's end position, which is shifted left so that a change in one value is unlikely
        // to cancel a change in the other.
        final long epoch = (context.get(NEW_LOG_ID) + (tail.position() << Short.SIZE)) | Long.MIN_VALUE;
        window.share(epoch);
        return epoch;
    }

    /**
     * Publish the position up to which other processes may read the newest records from the shared mapped file (the
     * tail window). The position must be the end of a committed record. Only one agent may call this.
     */
    public void showInWindow(final long position)
    {
        window.show(position);
    }

    /**
     * Determine how many consecutive messages of a batch record can be sent to a reader in one piece, within the given
     * limits, and store the result in the {@link BatchExcerpt}. Returns false if the record is not in the in-memory end
     * of the log. Any agent may call this.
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
     * Point the given {@link KeyView} at the key of a message in the in-memory buffer of the newest records. The buffer
     * may be overwritten at any time, so after reading the key the caller must check that {@link #isInWindow} is still
     * true for the record. Any agent may call this.
     *
     * @param distance of the message from the start of its batch record, in bytes; 0 if the message is a record of its
     *                 own.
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

    /** The position from which the caller replays the log, as chosen when the log was opened. */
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

    /**
     * The id of this log, greater than 0. A log position, queue offset or term has a meaning only within the log with
     * this id.
     */
    public long logId()
    {
        return identity.logId();
    }

    /**
     * Find up to which term this log and another log have the same records. Two logs share their start if one was
     * derived from the other, for example by restoring a copy.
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

    /** The position up to which disk space is prepared, so that the appender may write there. */
    public long usablePosition()
    {
        return usablePosition.getAcquire();
    }

    /**
     * Truncate the log: remove all records from a position on, including durable ones. The truncation is atomic, so a
     * crash leaves either all of these records or none. The housekeeping agent calls this while the appender and the
     * flusher are idle; no reader may be at or past the position.
     *
     * @param position start of a record after the checkpoint, and not inside a batch.
     */
    public void cut(final long position)
    {
        final long endPosition = appendPosition.get();
        flusher.force(position);
        retention.onCut(position);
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
        // The truncation is complete, so clear the checkpoint's note that one is pending. Write twice to update both
        // slots of the checkpoint file; otherwise a recovery that finds one slot damaged could truncate the log again.
        checkpoints.rewrite(lowered);
        checkpoints.rewrite(lowered);
    }

    /**
     * Report that an agent has ended in the middle of an operation, so that the last published record is unknown.
     * {@link #close()} then forces nothing and does not mark the log as clean. The next start recovers the end of the
     * log.
     */
    public void abandon()
    {
        isAbandoned = true;
    }

    /**
     * Force the published records, unmap the log and unlock the data directory. No agent may use the appender, a reader
     * or another part of the log afterwards: access to unmapped memory ends the process.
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
                    retention.finish();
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
            // Up to here the data directory was only read. The first change to it is this one, which writes the process
            // id into the lock file.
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
            new RemovedSegments(storageIo, directory, readers), appendPosition);
        warnings.addAll(retention.restore());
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

    /**
     * Read or create the identity of the log (which includes its id), and write it to the identity file. The log gets a
     * new id before any record is changed if it is a copy of another log, or if recovery is about to truncate it and
     * the broker is not a slave. The old id is kept as its ancestor.
     */
    private void identify(final LogRecovery recovery)
    {
        final LogIdentity stored = LogIdentity.read(context.storageIo(), context.get(DIRECTORY));
        identity = null == stored ?
            new LogIdentity(context.get(SEGMENT_LENGTH), context.get(BROKER_NAME), context.get(NEW_LOG_ID)) :
            stored.named(context.get(BROKER_NAME));
        identity = context.get(JournalContext.IS_SECURED) ? identity.secured() : identity;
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

    /**
     * Lock the log's identity file as a second guard of the data directory, which keeps other processes out even if
     * someone deletes the regular lock file.
     */
    private void lockIdentity()
    {
        final Path file = context.get(DIRECTORY).resolve(DirectoryLayout.IDENTITY_FILE);
        if (null == identityLock && context.storageIo().exists(file))
        {
            identityLock = context.storageIo().lock(file);
        }
    }

    /**
     * Run the read-only phase of recovery. If it fails, the error also names any damaged slot of the checkpoint file,
     * because such damage can be the reason why a segment seems to be missing.
     */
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
