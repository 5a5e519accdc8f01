package io.perigee.journal.log;

import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordVerifier;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageErrors;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Walks through a log record by record, with one verdict for each, and finds the next record after bytes that are none.
 * Safe for arbitrary content. What a segment does not have is read from the tail window. Reads files and no mapping, so
 * that a sector that the device cannot read is a verdict and not a fault, and the log may be written meanwhile. One
 * owner.
 */
public final class LogScanner
{
    /** Returned by {@link #search(long, long)} if there is no record. */
    public static final long NOT_FOUND = SegmentSource.NOT_FOUND;

    private static final int READ_LENGTH = 256 * 1024;
    private static final int CHECKSUM_LENGTH = 64 * 1024;
    private static final int PAST_END = -1;
    private static final int UNREADABLE = -2;

    private final SegmentSource segments;
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[RecordLayout.HEADER_LENGTH]);
    private final CRC32C crc32c = new CRC32C();
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(READ_LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final MessageCursor messages = new MessageCursor();
    private StorageFile openFile;
    /** Where the last batch record starts in the buffer. */
    private int batchIndex;
    private int loadedOffset;
    private int loadedLength;
    private long cursor;
    private long position;
    private boolean isInWindow;
    private long headerPosition;
    private boolean isChainKnown;
    private int lastCrc;

    public LogScanner(final SegmentSource segments)
    {
        this.segments = segments;
    }

    /** Go to the start of a record, which may continue any chain. */
    public void seek(final long newPosition)
    {
        seek(newPosition, false, 0);
    }

    /**
     * Go to the start of a record.
     *
     * @param newPosition     in the log.
     * @param isNewChainKnown whether the record must continue a chain.
     * @param newLastCrc      CRC of the record before it.
     */
    public void seek(final long newPosition, final boolean isNewChainKnown, final int newLastCrc)
    {
        cursor = newPosition;
        position = newPosition;
        isChainKnown = isNewChainKnown;
        lastCrc = newLastCrc;
        isInWindow = false;
    }

    /**
     * Verify the next record and move past it.
     *
     * @return {@link RecordDefect#NONE} if there is a record at {@link #position()}; otherwise it does not move.
     */
    public RecordDefect next()
    {
        position = RecordLayout.nextPosition(cursor, segments.segmentLength());
        RecordDefect defect = verify(position);
        if (RecordDefect.NONE != defect)
        {
            // It may have been half written when it was read.
            refresh();
            defect = verify(position);
        }
        if (RecordDefect.NONE == defect && isChainKnown && lastCrc != prevCrc())
        {
            defect = RecordDefect.CHAIN;
        }
        if (RecordDefect.NONE == defect)
        {
            cursor = position + length();
            isChainKnown = true;
            lastCrc = crc();
        }
        return defect;
    }

    /**
     * Verify one record by itself.
     *
     * @param candidate position where it may start.
     * @return {@link RecordDefect#NONE} if there is one; its header can then be read here.
     */
    public RecordDefect verify(final long candidate)
    {
        final long start = segments.segmentOf(candidate);
        if (start < 0)
        {
            return RecordDefect.ABSENT;
        }
        final int offset = (int)(candidate - start);
        if (segments.segmentLength() - offset < RecordLayout.HEADER_LENGTH)
        {
            return RecordDefect.ABSENT;
        }
        final boolean hasWindow = null != segments.window() && candidate >= segments.windowPosition();
        // Where one record was, the next one is likely to be.
        if (isInWindow && hasWindow && RecordDefect.NONE == verify(segments.window(), offset, candidate))
        {
            return RecordDefect.NONE;
        }
        final StorageFile segment = segments.file(start);
        final RecordDefect defect = null == segment ? RecordDefect.UNREADABLE : verify(segment, offset, candidate);
        isInWindow = RecordDefect.NONE != defect && hasWindow &&
            RecordDefect.NONE == verify(segments.window(), offset, candidate);
        return isInWindow ? RecordDefect.NONE : defect;
    }

    /**
     * Find the next record that is valid by itself.
     *
     * @param fromPosition where to start, a multiple of 8.
     * @param toPosition   where to end.
     * @return its start, or {@link #NOT_FOUND}; its header can then be read here.
     */
    public long search(final long fromPosition, final long toPosition)
    {
        long found = NOT_FOUND;
        long from = fromPosition;
        long start = segments.segmentOf(from);
        start = start < 0 ? segments.nextSegment(from) : start;
        while (NOT_FOUND == found && start >= 0 && start < toPosition)
        {
            found = searchSegment(start, Math.max(from, start), toPosition);
            from = start + segments.segmentLength();
            start = segments.nextSegment(from);
        }
        return found;
    }

    /** Whether the last valid record was found in the tail window only. */
    public boolean isInWindow()
    {
        return isInWindow;
    }

    /** Reread data that the owner of the log may have written. */
    public void refresh()
    {
        loadedLength = 0;
    }

    /** Start of the record, or of the bytes that are none. */
    public long position()
    {
        return position;
    }

    /** End of the last record. */
    public long cursor()
    {
        return cursor;
    }

    /** Header of the last record that was found valid. */
    public UnsafeBuffer header()
    {
        return header;
    }

    /** The messages of that record, until the next one is read. Only a batch record has more than its header. */
    public MessageCursor messages()
    {
        return RecordType.isBatch(RecordLayout.type(header, 0)) ?
            messages.wrap(buffer, batchIndex, headerPosition) : messages.wrap(header, 0, headerPosition);
    }

    public int length()
    {
        return RecordLayout.length(header, 0);
    }

    public int crc()
    {
        return RecordLayout.crc(header, 0);
    }

    public int prevCrc()
    {
        return RecordLayout.prevCrc(header, 0);
    }

    public long storeTimestampMs()
    {
        return RecordLayout.storeTimestampMs(header, 0);
    }

    /** The durable mark of the record, or {@link DurableMark#NONE}. No record can know that it is durable itself. */
    public long durableMark()
    {
        final long mark = DurableMark.decode(header.getLong(RecordLayout.DURABLE_MARK_OFFSET, LITTLE_ENDIAN), crc());
        return mark <= headerPosition ? mark : DurableMark.NONE;
    }

    private RecordDefect verify(final StorageFile file, final int offset, final long candidate)
    {
        open(file);
        final int index = load(offset, RecordLayout.HEADER_LENGTH);
        if (UNREADABLE == index)
        {
            return RecordDefect.UNREADABLE;
        }
        if (PAST_END == index)
        {
            final int lengthIndex = load(offset, Integer.BYTES);
            return lengthIndex < 0 || 0 == RecordLayout.length(buffer, lengthIndex) ?
                RecordDefect.ABSENT : RecordDefect.SHORT;
        }
        header.putBytes(0, buffer, index, RecordLayout.HEADER_LENGTH);
        headerPosition = candidate;
        final RecordDefect defect = RecordVerifier.verifyHeader(header, 0, segments.segmentLength() - offset);
        if (RecordDefect.NONE != defect)
        {
            return defect;
        }
        return RecordType.isBatch(RecordLayout.type(header, 0)) ? verifyBatch(offset) : verifyContent(offset);
    }

    private RecordDefect verifyBatch(final int offset)
    {
        batchIndex = load(offset, length());
        if (batchIndex < 0)
        {
            return UNREADABLE == batchIndex ? RecordDefect.UNREADABLE : RecordDefect.SHORT;
        }
        final RecordDefect defect = verifyContent(offset);
        return RecordDefect.NONE == defect ? RecordVerifier.verifyEntries(buffer, batchIndex, length()) : defect;
    }

    private RecordDefect verifyContent(final int offset)
    {
        final int end = offset + RecordLayout.contentLength(header, 0);
        crc32c.reset();
        int from = offset + RecordLayout.CRC_BEGIN_OFFSET;
        while (from < end)
        {
            final int length = Math.min(CHECKSUM_LENGTH, end - from);
            final int index = load(from, length);
            if (index < 0)
            {
                return UNREADABLE == index ? RecordDefect.UNREADABLE : RecordDefect.SHORT;
            }
            crc32c.update(bytes.limit(index + length).position(index));
            from += length;
        }
        return RecordLayout.crcAt(crc32c.getValue(), headerPosition) == crc() ? RecordDefect.NONE : RecordDefect.CRC;
    }

    /** Search where the last record was, then the other file up to what was found: no part is searched twice. */
    private long searchSegment(final long start, final long from, final long to)
    {
        final StorageFile tail = segments.window();
        final StorageFile segment = segments.file(start);
        final long first = search(isInWindow ? tail : segment, start, from, to);
        final long second = search(isInWindow ? segment : tail, start, from, NOT_FOUND == first ? to : first);
        final long found = NOT_FOUND == second ? first : second;
        isInWindow ^= NOT_FOUND != second;
        // Its header, after other candidates.
        return NOT_FOUND != found && RecordDefect.NONE == verify(found) ? found : NOT_FOUND;
    }

    private long search(final StorageFile file, final long start, final long from, final long to)
    {
        final int end = (int)Math.min(to - start, segments.segmentLength() - RecordLayout.HEADER_LENGTH + 1L);
        final long first = file == segments.window() ? Math.max(from, segments.windowPosition()) : from;
        int offset = (int)Math.min(first - start, segments.segmentLength());
        while (null != file && offset < end)
        {
            open(file);
            final int index = load(offset, RecordLayout.HEADER_LENGTH);
            if (PAST_END == index)
            {
                return NOT_FOUND;
            }
            if (UNREADABLE == index)
            {
                offset = (int)StoragePages.alignUp(offset + 1L);
            }
            else
            {
                final RecordDefect defect =
                    isCandidate(index) ? verify(file, offset, start + offset) : RecordDefect.MAGIC;
                if (RecordDefect.NONE == defect && !(file == segments.window() && isInSegmentBefore(offset)))
                {
                    return start + offset;
                }
                offset += RecordDefect.CRC == defect && isOfLastLap() ? length() : RecordLayout.ALIGNMENT;
            }
        }
        return NOT_FOUND;
    }

    /** Whether the record with a wrong checksum is one that the window has from a segment before. */
    private boolean isOfLastLap()
    {
        return RecordLayout.crcAt(crc32c.getValue(), headerPosition - segments.segmentLength()) == crc();
    }

    /**
     * Whether the segment before has the same header at the same offset. Then it comes from the body of a record of the
     * last lap whose start is overwritten: a producer wrote it.
     */
    private boolean isInSegmentBefore(final int offset)
    {
        final long before = segments.segmentOf(headerPosition - segments.segmentLength());
        final StorageFile file = before < 0 ? null : segments.file(before);
        final ByteBuffer bytes = ByteBuffer.allocate(RecordLayout.HEADER_LENGTH);
        try
        {
            return null != file && file.read(offset, bytes) > 0 && Arrays.equals(header.byteArray(), bytes.array());
        }
        catch (final JournalException ex)
        {
            if (StorageErrors.isClosed(ex))
            {
                throw ex;
            }
            return false;
        }
    }

    private boolean isCandidate(final int index)
    {
        return (short)RecordLayout.MAGIC == buffer.getShort(index + RecordLayout.MAGIC_OFFSET, LITTLE_ENDIAN);
    }

    private void open(final StorageFile file)
    {
        if (file != openFile)
        {
            openFile = file;
            loadedLength = 0;
        }
    }

    /** Read bytes of the file into the buffer; their index there, {@link #PAST_END} or {@link #UNREADABLE}. */
    private int load(final int offset, final int length)
    {
        if (offset < loadedOffset || offset + length > loadedOffset + loadedLength)
        {
            loadedOffset = offset;
            loadedLength = 0;
            try
            {
                loadedLength = openFile.read(offset, bytes.clear());
            }
            catch (final JournalException ex)
            {
                if (StorageErrors.isClosed(ex))
                {
                    throw ex;
                }
                // What lies before the bad sector was read.
                loadedLength = bytes.position();
                if (loadedLength < length)
                {
                    loadedLength = 0;
                    return UNREADABLE;
                }
            }
        }
        return offset + length <= loadedOffset + loadedLength ? offset - loadedOffset : PAST_END;
    }
}
