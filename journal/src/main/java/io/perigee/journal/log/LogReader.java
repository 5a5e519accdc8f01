package io.perigee.journal.log;

import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordVerifier;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StoragePages;
import org.agrona.BitUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

/**
 * A cursor over the records of the log, owned by one agent; the caller limits what is visible. The newest records are
 * read from the {@link TailWindow}, where the appender may overwrite them at any time. So they are copied first,
 * without the bodies of messages, which {@link #loadBody()} and {@link #copy(long, int, MutableDirectBuffer, int)}
 * return; a batch record is copied whole. The {@link #buffer()} ends where the copy ends, so a read of a missing body
 * fails its bounds check, and never returns the bytes of an earlier record. Once the memory for copies is long enough,
 * nothing here allocates.
 * <pre>
 *     while (reader.next(commitPosition) &gt; 0)
 *     {
 *         RecordLayout.type(reader.buffer(), reader.offset());
 *     }
 * </pre>
 * The segment at the cursor stays mapped, even after it has left the log. So call {@link #release()} when there is
 * nothing to read, and {@link #close()} in the end.
 */
public final class LogReader implements AutoCloseable
{
    /** Returned by {@link #next(long)} and {@link #at(long)} if there is no record. */
    public static final int NO_RECORD = 0;
    /** Returned by {@link #verifiedAt(long)} if the record is not valid. */
    public static final int DAMAGED = -1;
    /** No segment is held. */
    static final long NOTHING_HELD = Long.MAX_VALUE;

    /** Views of segments that are kept to verify records through; a power of two. */
    private static final int VIEWS = 16;
    private static final int PRESSED_DIVISOR = 8;

    private static final VarHandle HELD_POSITION;

    static
    {
        try
        {
            HELD_POSITION = MethodHandles.lookup().findVarHandle(LogReader.class, "heldPosition", long.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    private final SegmentTable segments;
    private final SegmentMappings mappings;
    private final TailWindow window;
    private final LogReaders readers;
    private final int segmentLength;
    private final RecordVerifier verifier = new RecordVerifier();
    private final ByteBuffer[] views = new ByteBuffer[VIEWS];
    private final SegmentMapping[] viewMappings = new SegmentMapping[VIEWS];
    private RecordDefect defect = RecordDefect.NONE;
    private long cursor;
    private boolean copiesBody;

    private final ByteBuffer windowView;
    private final UnsafeBuffer copyMemory = new UnsafeBuffer(ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH));
    /** The part of the {@link #copyMemory} that holds the current record. */
    private final UnsafeBuffer copy = new UnsafeBuffer(copyMemory);
    private SegmentMapping mapping;
    private UnsafeBuffer buffer;
    private long segmentStart;
    private long position;
    private int offset;
    private int length;
    private long prefetchedPage = NOTHING_HELD;
    /** Prevents the compiler from removing the reads of pages. */
    private long prefetchSum;
    /** Start of the first segment that must stay mapped; read by housekeeping. */
    private long heldPosition = NOTHING_HELD;

    LogReader(
        final SegmentTable segments, final SegmentMappings mappings, final TailWindow window, final LogReaders readers)
    {
        this.segments = segments;
        this.mappings = mappings;
        this.window = window;
        windowView = window.newView();
        this.readers = readers;
        this.segmentLength = segments.segmentLength();
        this.cursor = segments.minPosition();
        this.segmentStart = -segmentLength;
    }

    /**
     * Go to the start of a record or the end of the log.
     *
     * @param position in the log; {@link #next(long)} continues here.
     */
    public void seek(final long position)
    {
        cursor = position;
    }

    /**
     * Go to the next record. Padding and unused ends of segments are skipped.
     *
     * @param limit position that the log is visible up to; a record that ends after it is not visible yet.
     * @return length of the record in bytes, or {@link #NO_RECORD} if there is none before the limit.
     * @throws JournalException of kind INVALID if there is no record at the cursor.
     */
    public int next(final long limit)
    {
        return next(limit, false);
    }

    /**
     * {@link #next(long)} for a reader that can neither skip a record nor wait for its repair. Only records that have
     * left the tail window are verified.
     *
     * @throws JournalException of kind CORRUPT at a damaged record.
     */
    public int nextVerified(final long limit)
    {
        final int result = next(limit, true);
        if (DAMAGED == result)
        {
            throw damageAfterCheckpoint(cursor);
        }
        return result;
    }

    /** The reason to stop at the record that was just found damaged, for a reader that cannot wait for a repair. */
    public JournalException damageAfterCheckpoint(final long damagedPosition)
    {
        return damageAfterCheckpoint(damagedPosition, "cannot be applied");
    }

    JournalException damageAfterCheckpoint(final long damagedPosition, final String state)
    {
        return new JournalException(JournalException.Kind.CORRUPT, "the log is damaged after the last checkpoint: " +
            "the record at position " + damagedPosition + " in " + fileName(damagedPosition) + " " + defect +
            ", and " + state + ": check the device and start the broker again, which repairs the record or names the " +
            "position for --accept-loss-from").at(damagedPosition);
    }

    /** @param verifies whether a record in a segment is verified. The cursor stays at one that is {@link #DAMAGED}. */
    int next(final long limit, final boolean verifies)
    {
        while (cursor < limit)
        {
            cursor = RecordLayout.nextPosition(cursor, segmentLength);
            if (cursor >= limit)
            {
                break;
            }
            if (!locate(cursor))
            {
                throw new JournalException(JournalException.Kind.INVALID,
                    "the log has no segment for position " + cursor + ": it starts at " + segments.minPosition());
            }
            if (copy == buffer)
            {
                // A cursor that stays in the window would keep its last segment, and all later ones, from deletion.
                release();
            }
            else if (verifies)
            {
                final long writtenPosition = window.writtenPosition();
                defect = verifier.verify(buffer, view(), offset, segmentLength - offset, cursor);
                if (RecordDefect.NONE != defect)
                {
                    // The end of a long record may be in the window only.
                    final boolean isUnwritten = RecordDefect.CRC == defect && length > writtenPosition - cursor;
                    return isUnwritten && length <= limit - cursor ? NO_RECORD : DAMAGED;
                }
            }
            checkLength();
            if (length > limit - cursor)
            {
                break;
            }
            cursor += length;
            if (RecordType.PADDING != RecordLayout.type(buffer, offset))
            {
                return length;
            }
        }

        return NO_RECORD;
    }

    /**
     * Read the record at a position. The cursor of {@link #next(long)} stays where it is.
     *
     * @param position start of a record that is visible to the caller.
     * @return length of the record in bytes, or {@link #NO_RECORD} if that part of the log was removed.
     * @throws JournalException of kind INVALID if there is no record.
     */
    public int at(final long position)
    {
        return isGone(position) || !load(position) ? NO_RECORD : length;
    }

    /**
     * Read the current record again, with the body of its message. The {@link #buffer()} and {@link #offset()} may
     * change.
     *
     * @return false if the record was removed meanwhile, or has left the window before its end was written.
     */
    public boolean loadBody()
    {
        copiesBody = true;
        try
        {
            return load(position) && (copy == buffer || endPosition() <= window.writtenPosition());
        }
        finally
        {
            copiesBody = false;
        }
    }

    /**
     * Read the record at a position and verify it. The cursor of {@link #next(long)} stays where it is.
     *
     * @param position in the part of the log that is visible to the caller.
     * @return length of the record in bytes, {@link #NO_RECORD} if that part of the log was removed, or
     *     {@link #DAMAGED}: {@link #defect()} has the reason.
     */
    public int verifiedAt(final long position)
    {
        length = 0;
        if (isGone(position))
        {
            return NO_RECORD;
        }
        final int available = segmentLength - (int)(position & segmentLength - 1);
        if (available < RecordLayout.HEADER_LENGTH)
        {
            defect = RecordDefect.LENGTH;
            return DAMAGED;
        }
        if (window.holds(position))
        {
            defect = verifier.verify(window.buffer(), windowView, window.offset(position), available, position);
            if (RecordDefect.NONE == defect && copyRecord(position))
            {
                return length;
            }
            if (window.holds(position))
            {
                return DAMAGED;
            }
        }
        if (!wrap(position))
        {
            return NO_RECORD;
        }
        defect = verifier.verify(buffer, view(), offset, available, position);
        if (RecordDefect.NONE != defect)
        {
            return DAMAGED;
        }
        length = RecordLayout.length(buffer, offset);
        return length;
    }

    /**
     * Copy whole records, or a part of one, with everything in them.
     *
     * @param position    where the bytes start; they lie in one segment and are visible to the caller.
     * @param lengthBytes of the copy.
     * @param target      to copy to.
     * @param targetOffset in the target.
     * @return false if that part of the log was removed, or is still being written to its segment.
     */
    public boolean copy(
        final long position, final int lengthBytes, final MutableDirectBuffer target, final int targetOffset)
    {
        if (window.holds(position))
        {
            target.putBytes(targetOffset, window.buffer(), window.offset(position), lengthBytes);
            if (window.holds(position))
            {
                return true;
            }
        }
        if (position + lengthBytes > window.writtenPosition() || isGone(position) || !wrap(position))
        {
            return false;
        }
        target.putBytes(targetOffset, buffer, offset, lengthBytes);
        return true;
    }

    /**
     * {@link #copy} a whole message. That of an entry of a batch record is {@linkplain BatchLayout#expand expanded}.
     *
     * @param distance    from the start of the record, 0 if that is the message.
     * @param lengthBytes of the message as it is delivered.
     * @return false as of {@link #copy}, or if the entry has another length.
     */
    public boolean copyMessage(
        final long position, final int distance, final int lengthBytes, final MutableDirectBuffer target, final int at)
    {
        if (0 == distance)
        {
            return copy(position, lengthBytes, target, at);
        }
        final long start = position - distance;
        if (window.holds(start))
        {
            final int record = window.offset(start);
            final boolean isExpanded =
                BatchLayout.expand(window.buffer(), record, record + distance, position, target, at, lengthBytes);
            if (window.holds(start))
            {
                return isExpanded;
            }
        }
        return position < window.writtenPosition() && !isGone(start) && wrap(start) &&
            BatchLayout.expand(buffer, offset, offset + distance, position, target, at, lengthBytes);
    }

    /** As {@link #copyMessage}, for an excerpt that starts with the message. False if it has left the tail window. */
    public boolean copyExcerpt(
        final BatchExcerpt excerpt,
        final long position,
        final int distance,
        final int lengthBytes,
        final MutableDirectBuffer target,
        final int at)
    {
        final long start = position - distance;
        return excerpt.copy(window.buffer(), window.offset(start), distance, start, target, at, lengthBytes) &&
            window.holds(start);
    }

    /**
     * Whether a record may only seem {@link #DAMAGED}: it has left the window before its end was written.
     *
     * @param limit position that the log is visible up to.
     */
    public boolean isBeingWritten(final long position, final long limit)
    {
        if (window.holds(position) || !wrap(position))
        {
            return false;
        }

        final long endPosition = position + RecordLayout.length(buffer, offset);
        return endPosition > window.writtenPosition() && endPosition <= limit;
    }

    /**
     * Search backwards for the record that contains a visible position. For an agent that may wait.
     *
     * @return its start, or that of the first of the damaged records up to it.
     */
    public long startAround(final long position)
    {
        final long firstStart = position & -segmentLength;
        for (long start = position & -RecordLayout.ALIGNMENT; start >= firstStart; start -= RecordLayout.ALIGNMENT)
        {
            final int recordLength = verifiedAt(start);
            if (DAMAGED != recordLength)
            {
                final long next = RecordLayout.nextPosition(start + recordLength, segmentLength);
                return next > position ? start : next;
            }
        }
        return firstStart;
    }

    /** Whether a record can be read now without the disk. Reads nothing. */
    public boolean isInWindow(final long position)
    {
        return window.holds(position);
    }

    /** Whether a background reader is in the window, and so far before its limit that it must not rest. */
    public boolean isPressed(final long position, final long limit)
    {
        return limit - position >= segmentLength / PRESSED_DIVISOR && window.holds(position);
    }

    /** Whether the current record was copied from the window, and has left it since. */
    public boolean isOvertaken()
    {
        return copy == buffer && !window.holds(position);
    }

    /** Whether a position lies before the first segment. Reads nothing. */
    public boolean isRemoved(final long position)
    {
        return position < segments.minPosition();
    }

    /**
     * Read a byte of every page of a range, so that the next access does not wait for the disk. For an agent that may
     * wait. Ignores bytes after the end of the segment. As a reader is behind the {@link TailWindow}, the next records
     * are kept in the page cache, too.
     *
     * @param position    where the range starts.
     * @param lengthBytes of the range, which lies in one segment.
     * @return bytes of the pages that were read; the last one is not read again until {@link #release()}.
     */
    public int prefetch(final long position, final int lengthBytes)
    {
        if (position >= window.prefetchLimit() || isGone(position) || !wrap(position))
        {
            return 0;
        }

        window.cacheForReaders();
        final int begin = offset;
        final int end = (int)Math.min(segmentLength, begin + (long)lengthBytes);
        final int firstPage = (int)StoragePages.alignDown(begin);
        int page = segmentStart + firstPage == prefetchedPage ? firstPage + StoragePages.PAGE_LENGTH : firstPage;
        final int from = page;
        for (; page < end; page += StoragePages.PAGE_LENGTH)
        {
            prefetchSum += buffer.getByte(page);
        }
        prefetchedPage = segmentStart + page - StoragePages.PAGE_LENGTH;
        return page - from;
    }

    /** Defect that {@link #verifiedAt(long)} has found, as the end of a sentence about the record. */
    public String defect()
    {
        return defect.toString();
    }

    /** Path of the segment that holds a position, within the data directory. Allocates. */
    public String fileName(final long position)
    {
        return DirectoryLayout.COMMIT_LOG + '/' + PositionName.of(position & -(long)segmentLength);
    }

    /** Release the segment, so that it can be unmapped. To be called when there is nothing to read. */
    public void release()
    {
        prefetchedPage = NOTHING_HELD;
        if (NOTHING_HELD != heldPosition)
        {
            releaseMapping();
            HELD_POSITION.setRelease(this, NOTHING_HELD);
        }
    }

    /** Release everything. The reader must not be used after this. */
    @Override
    public void close()
    {
        release();
        readers.remove(this);
    }

    /**
     * Buffer that holds the record. It changes with the segment: call this for each record.
     *
     * @return the mapped segment, or a copy of the record, which may lack the body.
     */
    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Start of the record in the {@link #buffer()}. */
    public int offset()
    {
        return offset;
    }

    /** Length of the record in bytes. */
    public int length()
    {
        return length;
    }

    /** Start of the record in the log. */
    public long position()
    {
        return position;
    }

    /** Where the record ends in the log. */
    public long endPosition()
    {
        return position + length;
    }

    /** Where {@link #next(long)} continues. */
    public long cursor()
    {
        return cursor;
    }

    /** Housekeeping: start of the first segment that must stay mapped for this reader. */
    long heldPosition()
    {
        return (long)HELD_POSITION.getAcquire(this);
    }

    private boolean isGone(final long position)
    {
        return null == segments.segmentAt(position);
    }

    /** Go to a record and read its length; false if there is no segment. */
    private boolean load(final long position)
    {
        if (!locate(position))
        {
            return false;
        }
        checkLength();
        return true;
    }

    /** The same without a check of the length. */
    private boolean locate(final long position)
    {
        if (!copyRecord(position))
        {
            if (!wrap(position))
            {
                return false;
            }
            length = RecordLayout.lengthAcquire(buffer, offset);
        }
        return true;
    }

    /** Copy a record out of the window; false if it is in its segment only. */
    private boolean copyRecord(final long newPosition)
    {
        if (!window.holds(newPosition))
        {
            return false;
        }
        final UnsafeBuffer source = window.buffer();
        final int start = window.offset(newPosition);
        final int recordLength = RecordLayout.lengthAcquire(source, start);
        final int wantedLength = !copiesBody && RecordType.hasMessage(RecordLayout.type(source, start)) ?
            RecordLayout.bodyOffset(source, start) - start : RecordLayout.contentLength(source, start);
        final int copyLength = BitUtil.align(wantedLength, RecordLayout.ALIGNMENT);
        final boolean isPlausible = recordLength >= RecordLayout.HEADER_LENGTH &&
            recordLength <= segmentLength - start && copyLength > 0 && copyLength <= recordLength;
        if (isPlausible)
        {
            if (copyLength > copyMemory.capacity())
            {
                if (!window.holds(newPosition))
                {
                    return false;
                }
                copyMemory.wrap(ByteBuffer.allocateDirect(copyLength));
            }
            copy.wrap(copyMemory, 0, copyLength);
            copy.putBytes(0, source, start, copyLength);
        }
        if (!window.holds(newPosition))
        {
            return false;
        }
        position = newPosition;
        buffer = copy;
        offset = 0;
        length = isPlausible ? recordLength : 0;
        return true;
    }

    /** Go to a position in a segment; false if it was removed. */
    private boolean wrap(final long newPosition)
    {
        if ((newPosition < segmentStart || newPosition - segmentStart >= segmentLength) && !holdSegment(newPosition))
        {
            return false;
        }
        position = newPosition;
        buffer = mapping.buffer();
        offset = (int)(newPosition - segmentStart);
        return true;
    }

    /** Go to the segment of a position and keep it mapped; false if it was removed. */
    private boolean holdSegment(final long position)
    {
        releaseMapping();
        LogSegment wanted = segments.segmentAt(position);
        while (null != wanted)
        {
            // Announce first, then check again: either the segment is still in the table, or housekeeping sees the
            // announcement before it unmaps the segment.
            HELD_POSITION.setRelease(this, wanted.startPosition());
            VarHandle.fullFence();
            final LogSegment current = segments.segmentAt(position);
            if (wanted == current)
            {
                mapping = mappings.retain(wanted);
                segmentStart = wanted.startPosition();
                return true;
            }
            wanted = current;
        }

        release();
        return false;
    }

    private void releaseMapping()
    {
        segmentStart = -segmentLength;
        if (null != mapping)
        {
            mapping.release();
            mapping = null;
        }
    }

    /** A view of the current segment. It is kept, so that alternating between a few segments allocates nothing. */
    private ByteBuffer view()
    {
        final int slot = (int)(segmentStart / segmentLength) & VIEWS - 1;
        if (viewMappings[slot] != mapping)
        {
            views[slot] = mapping.newView();
            viewMappings[slot] = mapping;
        }
        return views[slot];
    }

    private void checkLength()
    {
        final int available = segmentLength - (int)(position & segmentLength - 1);
        if (length < RecordLayout.HEADER_LENGTH || length > available || 0 != length % RecordLayout.ALIGNMENT)
        {
            final int badLength = length;
            length = 0;
            throw new JournalException(JournalException.Kind.INVALID, "the record at position " + position + " in " +
                fileName(position) + " has an impossible length of " + badLength + ": the file was damaged");
        }
    }
}
