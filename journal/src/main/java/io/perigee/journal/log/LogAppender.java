package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

import static io.perigee.journal.JournalContext.MAX_PAYLOAD_LENGTH;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * The single writer of the log, owned by the sequencer. It does not allocate.
 * <ol>
 * <li>{@link #claim} reserves space in the {@link TailWindow}, after padding a segment that the record does not fit.
 * <li>The caller writes the header and the payload in place, which may take several duty cycles.
 * <li>{@link #publish} completes the checksum, and moves the append position past the record.
 * </ol>
 * <pre>
 *     final int offset = appender.claim(payloadLength);
 *     if (offset &gt;= 0)
 *     {
 *         appender.header().type(RecordType.MESSAGE).termAndTopic(term, topicId);
 *         // and the other fields of the header;
 *         // keys, properties and body into appender.buffer(), from offset + RecordLayout.HEADER_LENGTH
 *         final long endPosition = appender.publish(durablePosition);
 *     }
 * </pre>
 * Invariants:
 * <ul>
 * <li>At most one claim is open, and only a claimed record is published.
 * <li>A record lies within one segment, in space that the preparer has prepared.
 * <li>Each record holds the checksum of the record before it.
 * <li>The append position goes back only at a cut.
 * </ul>
 */
public final class LogAppender
{
    /**
     * The result of {@link #claim(int)} if there is no space yet: try again in a later duty cycle. Either the disk
     * space is not prepared, or the in-memory tail window is full of records that the flusher or a background reader
     * still needs.
     */
    public static final int NOT_READY = -1;

    private final TailWindow window;
    private final UnsafeBuffer buffer;
    private final ByteBuffer view;
    private final AtomicLong usablePosition;
    private final AtomicLong appendPosition;
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final CRC32C crc32c = new CRC32C();
    private final int segmentLength;
    private final int maxPayloadLength;

    private long segmentEnd;
    private long position;
    /**
     * The log position up to which the appender has reserved space in the in-memory buffer of the newest records (the
     * tail window).
     */
    private long reserved;
    private long term;
    private long lastStoreTimestampMs;
    private long lastDurablePosition;
    private int lastCrc;
    private int lastOffset = NOT_READY;

    private int claimedOffset = NOT_READY;
    private int claimedLength;
    private int claimedEnd;
    private int checksumEnd;

    LogAppender(
        final TailWindow window,
        final AtomicLong usablePosition,
        final AtomicLong appendPosition,
        final JournalContext context,
        final RecoveredLog tail)
    {
        this.window = window;
        buffer = window.buffer();
        view = window.newView();
        header.wrap(buffer);
        this.usablePosition = usablePosition;
        this.appendPosition = appendPosition;
        this.segmentLength = context.get(SEGMENT_LENGTH);
        this.maxPayloadLength = RecordLayout.EXTENSION_LENGTH + context.get(MAX_PAYLOAD_LENGTH);
        this.position = tail.position();
        this.term = tail.term();
        this.lastCrc = tail.crc();
        this.lastStoreTimestampMs = tail.storeTimestampMs();
        segmentEnd = (position & -segmentLength) + segmentLength;
    }

    /**
     * Claim space for a record at the end of the log.
     *
     * @param payloadLength the number of bytes that follow the record's header: the header extension (if there is one),
     *                      the keys, the properties and the body.
     * @return offset of the record in {@link #buffer()}, or {@link #NOT_READY}.
     * @throws IllegalArgumentException if the payload is longer than {@link JournalContext#MAX_PAYLOAD_LENGTH} plus the
     *                                  length of a header extension.
     * @throws IllegalStateException    if a claim is open.
     */
    public int claim(final int payloadLength)
    {
        if (payloadLength < 0 || payloadLength > maxPayloadLength)
        {
            throw new IllegalArgumentException(
                "payload of " + payloadLength + " bytes is longer than " + maxPayloadLength);
        }
        if (NOT_READY != claimedOffset)
        {
            throw new IllegalStateException("a claim is open");
        }

        final int length = RecordLayout.recordLength(payloadLength);
        if (position + length > segmentEnd && !roll())
        {
            return NOT_READY;
        }
        if (position + length > reserved && !reserve(position + length))
        {
            return NOT_READY;
        }

        final int offset = window.offset(position);
        // Zero the padding between the end of the body and the aligned end of the record. It may still hold bytes of an
        // earlier record that was started here and then abandoned.
        buffer.putLong(offset + length - RecordLayout.ALIGNMENT, 0L);
        claimedOffset = offset;
        claimedLength = length;
        claimedEnd = offset + RecordLayout.HEADER_LENGTH + payloadLength;
        header.moveTo(offset, offset + length - claimedEnd, lastCrc);
        checksumEnd = NOT_READY;
        return offset;
    }

    /** The position at which a record would end if it were claimed now. */
    public long endOfClaim(final int payloadLength)
    {
        final int length = RecordLayout.recordLength(payloadLength);
        return (position + length > segmentEnd ? segmentEnd : position) + length;
    }

    /** Buffer that holds the claimed record. */
    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** The encoder of the claimed record's header, valid while the claim is open. Always the same instance. */
    public RecordHeaderEncoder header()
    {
        return header;
    }

    /** Position of the claimed record. */
    public long position()
    {
        return position;
    }

    /**
     * Include the header and the first part of the payload in the checksum now, so that {@link #publish(long)} of a
     * large record is faster. These bytes must not change afterwards.
     *
     * @param payloadLength the number of payload bytes that are written so far; never less than in the previous call.
     */
    public void checksumUpTo(final int payloadLength)
    {
        final int end = claimedOffset + RecordLayout.HEADER_LENGTH + payloadLength;
        if (end > claimedEnd || end < checksumEnd)
        {
            throw new IllegalArgumentException("payload of " + payloadLength + " bytes is not part of the claim");
        }
        extendChecksum(end);
    }

    /**
     * Complete the claimed record and publish it to readers.
     *
     * @param durablePosition the position up to which this broker has forced its log to disk; it is stored in the
     *                        record's header.
     * @return position of the end of the record, the start of the next one.
     */
    public long publish(final long durablePosition)
    {
        final int offset = claimedOffset;
        if (NOT_READY == offset)
        {
            throw new IllegalStateException("no claim is open");
        }
        if (offset + RecordLayout.HEADER_LENGTH + header.attributesLength() > claimedEnd)
        {
            throw new IllegalStateException(
                "keys and properties of " + header.attributesLength() + " bytes are longer than the claimed length");
        }

        extendChecksum(claimedEnd);
        lastDurablePosition = durablePosition;
        lastOffset = offset;
        complete(claimedLength);
        claimedOffset = NOT_READY;
        return position;
    }

    /**
     * Append a record that was copied from another replica, which may be a padding record. The record stays unchanged,
     * except that its header notes the durable position of this broker.
     *
     * @param source          the buffer that holds the record, which must be valid and the next record of this log.
     * @param sourceOffset    of the record.
     * @param durablePosition the position up to which this broker has forced its log to disk.
     * @return true if the record was appended; false if the log has no space for it yet.
     */
    public boolean copy(final DirectBuffer source, final int sourceOffset, final long durablePosition)
    {
        final int length = RecordLayout.length(source, sourceOffset);
        if (segmentEnd - position < RecordLayout.HEADER_LENGTH && !roll() ||
            position + length > reserved && !reserve(position + length))
        {
            return false;
        }

        final int offset = window.offset(position);
        final int begin = RecordLayout.CRC_BEGIN_OFFSET;
        header.moveTo(offset, 0, lastCrc);
        buffer.putBytes(offset + begin, source, sourceOffset + begin, length - begin);
        lastCrc = RecordLayout.crc(source, sourceOffset);
        lastOffset = offset;
        header.publish(length, lastCrc, DurableMark.encode(durablePosition, lastCrc));
        moveTo(position + length);
        return true;
    }

    /**
     * Touch the memory pages of the next record, so that its append causes no page fault. Call this periodically while
     * nothing is appended.
     */
    public void touch()
    {
        window.touchTail(position);
    }

    /**
     * Set whether new records may overwrite records in the in-memory buffer that the background readers registered with
     * {@link CommitLog#keepInWindow} have not read yet. If false, an append waits for these readers.
     */
    public void overtakesReaders(final boolean overtakes)
    {
        window.overtakesReaders(overtakes);
    }

    /** CRC of the last record. */
    public int lastCrc()
    {
        return lastCrc;
    }

    /**
     * The store time of the last record in the log; 0 for an empty log. Directly after a truncation, it is the store
     * time of the first record that was removed.
     */
    public long lastStoreTimestampMs()
    {
        return NOT_READY == lastOffset ? lastStoreTimestampMs : RecordLayout.storeTimestampMs(buffer, lastOffset);
    }

    /** Give up the space that was claimed for a record that is not published yet, if there is such a claim. */
    public void abandon()
    {
        claimedOffset = NOT_READY;
    }

    /** The end of the last published record, or the start of a new segment if the previous one has just been padded. */
    public long appendPosition()
    {
        return position;
    }

    /**
     * Set the leadership term that is written into the padding records that fill up the end of a segment. Call this at
     * the start of each term.
     */
    public void term(final long term)
    {
        this.term = term;
    }

    /**
     * Truncate the log: remove all records from a position on. None of them may be durable yet, and no unpublished
     * record may be in progress. No reader may read the removed records, because later records overwrite them.
     *
     * @param endPosition start of a record, or end of the log.
     */
    public void cut(final long endPosition)
    {
        final long firstPosition = RecordLayout.nextPosition(endPosition, segmentLength);
        if (firstPosition >= position)
        {
            return;
        }

        final int offset = window.offset(firstPosition);
        final long oldPosition = position;
        rewind(firstPosition, buffer, offset);
        window.erase(firstPosition, oldPosition);
    }

    /** Move the end of the log back to the start of a record, which the next record overwrites. */
    void rewind(final long recordPosition, final DirectBuffer record, final int offset)
    {
        lastCrc = RecordLayout.prevCrc(record, offset);
        lastStoreTimestampMs = RecordLayout.storeTimestampMs(record, offset);
        lastOffset = NOT_READY;
        segmentEnd = (recordPosition & -segmentLength) + segmentLength;
        moveTo(recordPosition);
    }

    /**
     * Discard the appender's reservation of space in the tail window (the in-memory end of the log), because the window
     * was reset when the log was truncated.
     */
    void forgetReservation()
    {
        reserved = 0;
    }

    /** Fill the rest of the segment and go to the next one. */
    private boolean roll()
    {
        if (segmentEnd > reserved && !reserve(segmentEnd))
        {
            return false;
        }
        lastStoreTimestampMs = lastStoreTimestampMs();
        final int remaining = (int)(segmentEnd - position);
        buffer.setMemory(window.offset(position), remaining, (byte)0);
        if (remaining < RecordLayout.HEADER_LENGTH)
        {
            moveTo(segmentEnd);
        }
        else
        {
            pad(remaining);
        }
        lastOffset = NOT_READY;
        segmentEnd += segmentLength;
        return true;
    }

    private boolean reserve(final long endPosition)
    {
        final long end = window.reserve(endPosition, usablePosition.getAcquire());
        reserved = Math.max(reserved, end);
        return 0 != end;
    }

    private void pad(final int length)
    {
        if (NOT_READY != lastOffset)
        {
            // The term of a padding record must not be lower than the term of the preceding record. Read that term from
            // the preceding record now, so that ordinary appends need not keep track of it.
            term = Math.max(term, RecordLayout.term(buffer, lastOffset));
        }
        final int offset = window.offset(position);
        header.moveTo(offset, 0, lastCrc);
        header.type(RecordType.PADDING).termAndTopic(term, 0).storeTimestampAndQueue(lastStoreTimestampMs, 0);
        if (NOT_READY != lastOffset && RecordLayout.isBatchContinued(buffer, lastOffset))
        {
            header.continueBatch();
        }
        claimedOffset = offset;
        checksumEnd = NOT_READY;
        extendChecksum(offset + RecordLayout.HEADER_LENGTH);
        complete(length);
        claimedOffset = NOT_READY;
    }

    private void extendChecksum(final int end)
    {
        if (NOT_READY == checksumEnd)
        {
            crc32c.reset();
            checksumEnd = claimedOffset + RecordLayout.CRC_BEGIN_OFFSET;
        }

        view.limit(end).position(checksumEnd);
        crc32c.update(view);
        checksumEnd = end;
    }

    private void complete(final int length)
    {
        final int crc = RecordLayout.crcAt(crc32c.getValue(), position);
        header.publish(length, crc, DurableMark.encode(lastDurablePosition, crc));
        lastCrc = crc;
        moveTo(position + length);
    }

    private void moveTo(final long newPosition)
    {
        position = newPosition;
        appendPosition.setRelease(newPosition);
    }
}
