package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.journal.JournalContext.IS_SYNC;
import static io.perigee.journal.JournalContext.METADATA_RESERVE;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Prepares the log ahead of the appender, owned by the preparer agent: creates segments and takes their disk space, so
 * that a full disk never meets an accepted message, and then hands them out by publishing the usable position. In async
 * flush the space of a new segment is reserved; in sync flush it is filled with zeros, so that forces change no
 * metadata. The appender stores records in the {@link TailWindow} up to there, and the flusher replaces the zeros by
 * them.
 * <pre>
 *        records              handed out                 zero, not handed out        not prepared
 *   ────────────────┼──────────────────────────────┼────────────────────────────┼─────────────────►
 *              append (appender)            usable (here)               prepared (here)
 * </pre>
 * Space that was handed out is never written here again. Each start refills the log after its end, where a crash may
 * have left anything.
 */
public final class LogPreparer
{
    /** Segments that are prepared ahead of the append position. */
    static final int SEGMENTS_AHEAD = 2;
    /** Bytes that one duty cycle fills or hands out, and that are written at once. */
    static final int SLICE_LENGTH = 256 * 1024;
    /** Bytes ahead of the append position, or more, that are prepared as fast as the disk takes them. */
    static final int URGENT_LENGTH = 64 * 1024 * 1024;
    /**
     * Time between two slices beyond that: 64 MiB a second. Two segments of a gibibyte at full speed would keep the
     * disk, and all forces, busy for ten seconds after each start.
     */
    static final long PACE_NS = TimeUnit.MILLISECONDS.toNanos(4);
    /** Time over which the growth of the log is compared with that pace. */
    static final long RATE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** Bytes that may be filled before they are forced, so that no force is long. */
    static final int FORCE_LENGTH = 4 * 1024 * 1024;

    private final JournalContext context;
    private final StorageIo storageIo;
    private final SegmentFiles files;
    private final SegmentTable segments;
    private final SegmentMappings mappings;
    private final TailWindow window;
    private final AtomicLong usablePosition;
    private final AtomicLong appendPosition;
    private final int segmentLength;
    private final int sliceLength;
    private final long urgentLength;
    private final boolean isForced;
    private final FillPolicy fillPolicy;
    private final ByteBuffer zeros;
    private final Deque<LogSegment> unmapped = new ArrayDeque<>();

    /** Segment that is being prepared, and the file that fills it. */
    private LogSegment fillSegment;
    private StorageFile fillFile;
    private long preparedPosition;
    private long forcedPosition;
    private long lastPacedNs;
    private boolean isPaced;
    /** The target of the last cycle. */
    private long target;
    private boolean isNameOwed;

    /**
     * Create for a log that was recovered.
     *
     * @param context        of the journal.
     * @param files          of the segments.
     * @param segments       that readers can find.
     * @param mappings       of those.
     * @param ahead          files after those, in order, not mapped.
     * @param window         whose pages are touched before they are handed out for the first time.
     * @param usablePosition to publish; set to the start of the first page that may hold something else than zeros.
     * @param appendPosition of the appender.
     */
    LogPreparer(
        final JournalContext context,
        final SegmentFiles files,
        final SegmentTable segments,
        final SegmentMappings mappings,
        final Deque<LogSegment> ahead,
        final TailWindow window,
        final AtomicLong usablePosition,
        final AtomicLong appendPosition)
    {
        storageIo = context.storageIo();
        segmentLength = context.get(SEGMENT_LENGTH);
        sliceLength = Math.min(SLICE_LENGTH, segmentLength);
        urgentLength = Math.max(URGENT_LENGTH, context.get(METADATA_RESERVE));
        isForced = context.get(IS_SYNC);
        fillPolicy = new FillPolicy(sliceLength);
        zeros = StoragePages.allocate(sliceLength);
        this.context = context;
        this.files = files;
        this.segments = segments;
        this.mappings = mappings;
        this.window = window;
        this.usablePosition = usablePosition;
        this.appendPosition = appendPosition;
        unmapped.addAll(ahead);
        preparedPosition = usablePosition.get();
        forcedPosition = preparedPosition;
    }

    /** Like {@link #doWork(long, long)}, for a log whose forces are rare. */
    public int doWork(final long nowNs)
    {
        return doWork(nowNs, 0);
    }

    /**
     * Do a bounded part of the work.
     *
     * @param nowNs      time of the cycle.
     * @param forceCount of the flusher so far.
     * @return 0 if there is nothing to do.
     * @throws JournalException of kind FULL if the file system is full; the next call tries again.
     */
    public int doWork(final long nowNs, final long forceCount)
    {
        // The target moves on with the appends, in slices, so that the work is spread as evenly as they are.
        final long next = (appendPosition.getAcquire() & -sliceLength) + sliceLength;
        target = next + (long)SEGMENTS_AHEAD * segmentLength;
        final long urgentTarget = Math.min(target, next + urgentLength);
        fillPolicy.update(next, forceCount, nowNs);
        final int workCount = handOut();
        return workCount + (preparedPosition < urgentTarget ? prepareNext() : preparePaced(nowNs));
    }

    /** Time until the next slice is due; {@link Long#MAX_VALUE} if only the growth of the log brings work. */
    public long dueInNs(final long nowNs)
    {
        return preparedPosition < target ? lastPacedNs + PACE_NS - nowNs : Long.MAX_VALUE;
    }

    /**
     * Do the part of {@link #doWork(long)} that needs no space in the file system: hand out prepared segments.
     *
     * @return 0 if there is nothing to hand out.
     */
    public int handOut()
    {
        final long usable = usablePosition.get();
        if (usable >= preparedPosition)
        {
            return 0;
        }

        LogSegment segment = segments.segmentAt(usable);
        if (null == segment)
        {
            segment = unmapped.peekFirst();
            mappings.mapNewest(segment);
            unmapped.removeFirst();
            segments.add(segment);
        }

        final long end = Math.min(Math.min(preparedPosition, usable + sliceLength), segment.endPosition());
        window.touch(usable, end);
        usablePosition.setRelease(end);
        return 1;
    }

    /**
     * Whether all that was prepared is handed out, so that the appender gets nothing more without space in the file
     * system.
     *
     * @return true if {@link #handOut()} has nothing to hand out, however far the log is appended.
     */
    public boolean isHandedOut()
    {
        return usablePosition.get() >= preparedPosition;
    }

    /** End of the part of the log that has its space in the file system. */
    public long preparedPosition()
    {
        return preparedPosition;
    }

    /**
     * Length of the log that is prepared after its end, unless the file system is full or there was no time. The first
     * part is prepared at full speed, the rest at a limited rate.
     */
    public long preparedLengthBytes()
    {
        return (long)SEGMENTS_AHEAD * segmentLength;
    }

    /**
     * Fill, force and hand out up to a position, however far it is. For the start only. A log that has records opens
     * on a full file system too, with the space that the last process has prepared.
     */
    void prepare(final long position)
    {
        try
        {
            while (usablePosition.get() < position)
            {
                prepareNext();
                handOut();
            }
        }
        catch (final JournalException ex)
        {
            final boolean isEmpty = null == segments.segmentAt(appendPosition.get() - 1);
            if (JournalException.Kind.FULL != ex.kind() || isEmpty)
            {
                throw ex;
            }
        }
        forceFilled();
    }

    void close()
    {
        closeFillFile();
    }

    private int preparePaced(final long nowNs)
    {
        if (preparedPosition >= target || isPaced && nowNs - lastPacedNs < PACE_NS)
        {
            return 0;
        }
        isPaced = true;
        lastPacedNs = nowNs;
        return prepareNext();
    }

    /** Reserve a whole segment, or fill up to the next multiple of a slice. */
    private int prepareNext()
    {
        openFillFile();
        if (reserve())
        {
            preparedPosition = fillSegment.endPosition();
        }
        else
        {
            final int writeLength = sliceLength - (int)(preparedPosition & sliceLength - 1);
            fillFile.write(preparedPosition - fillSegment.startPosition(), zeros.clear().limit(writeLength));
            preparedPosition += writeLength;
        }

        final boolean isFull = preparedPosition == fillSegment.endPosition();
        if (isForced && (isFull || preparedPosition - forcedPosition >= FORCE_LENGTH))
        {
            forceFilled();
        }
        if (isFull)
        {
            closeFillFile();
            forcedPosition = preparedPosition;
        }
        return 1;
    }

    /**
     * Reserve the space of a new segment, unless acknowledgements would wait longer than with zeros.
     *
     * @return false if it must be filled.
     */
    private boolean reserve()
    {
        return (!isForced || fillPolicy.isReserving()) && preparedPosition == fillSegment.startPosition() &&
            0 == fillFile.lengthBytes() && storageIo.reserve(fillSegment.path(), segmentLength);
    }

    private void forceFilled()
    {
        if (null != fillFile && forcedPosition < preparedPosition)
        {
            fillFile.force(forcedPosition - fillSegment.startPosition(), preparedPosition - forcedPosition);
            forcedPosition = preparedPosition;
        }
    }

    private void openFillFile()
    {
        if (null == fillFile)
        {
            final LogSegment existing = existingSegment(preparedPosition);
            fillSegment = null == existing ? createSegment(preparedPosition) : existing;
            fillFile = context.openForPages(fillSegment.path());
        }
        if (isNameOwed)
        {
            // Before a record is acknowledged that lies in it, and none can be appended when this has not returned.
            storageIo.forceDirectory(files.directory());
            isNameOwed = false;
        }
    }

    private void closeFillFile()
    {
        if (null != fillFile)
        {
            fillFile.close();
            fillFile = null;
        }
    }

    private LogSegment existingSegment(final long position)
    {
        for (final LogSegment segment : unmapped)
        {
            if (position >= segment.startPosition() && position < segment.endPosition())
            {
                return segment;
            }
        }
        return segments.segmentAt(position);
    }

    private LogSegment createSegment(final long startPosition)
    {
        final LogSegment segment = files.segment(startPosition);
        storageIo.create(segment.path()).close();
        unmapped.addLast(segment);
        isNameOwed = true;
        return segment;
    }
}
