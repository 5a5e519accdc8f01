package io.perigee.journal.upgrade;

import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Writes old records in today's layout, each at its old position, so that offset ids, positions that applications have
 * stored, and the key index stay valid. Today's header is 72 bytes shorter; a term record with a body of zeros, which
 * every reader of format 3 passes over, fills the gap.
 * <pre>
 *   old  | header 136     | payload | header 136     | payload |
 *   new  | 64 | payload | filler 72 | 64 | payload |
 * </pre>
 * A message whose born time needs an extension leaves 40 bytes, too few for a record: the next one starts that much
 * earlier. No message takes the old position of another one.
 * <p>
 * The fields of the producer are dropped: these versions had no idempotent sends and no retries.
 */
final class SegmentConverter implements AutoCloseable
{
    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;
    private final RecordHeaderEncoder header = new RecordHeaderEncoder();
    private final CRC32C crc32c = new CRC32C();
    private final UnsafeBuffer buffer = new UnsafeBuffer();
    private ByteBuffer view;
    private StorageFile file;
    private long fileStart;
    /** Position of the first byte in the buffer. */
    private long writtenPosition;
    private long endPosition;
    private int crc;
    private long term;
    private long storeTimestampMs;

    /**
     * Create for the start of a log.
     *
     * @param directory of the new segments.
     */
    SegmentConverter(final StorageIo storageIo, final Path directory, final int segmentLength, final OldLog log)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.segmentLength = segmentLength;
        endPosition = log.minPosition();
        term = log.checkpoint().term();
        storeTimestampMs = log.checkpoint().storeTimestampMs();
        allocate(Math.min(SegmentReader.CHUNK_LENGTH, segmentLength));
    }

    /** Create the segment that starts at the end of the log. */
    void beginSegment()
    {
        fileStart = endPosition;
        writtenPosition = endPosition;
        file = storageIo.create(directory.resolve(PositionName.of(fileStart)));
    }

    /**
     * Append a record of this segment that is not padding.
     *
     * @return its new position; it reaches to {@link #endPosition()}.
     */
    long append(final OldRecord record)
    {
        final int gap = (int)(record.position() - endPosition);
        if (gap >= RecordLayout.HEADER_LENGTH)
        {
            appendEmpty(RecordType.TERM, gap, gap);
        }

        term = record.term();
        storeTimestampMs = record.storeTimestampMs();
        final long bornDelayMs = storeTimestampMs - record.bornTimestampMs();
        final boolean isExtended = RecordHeaderEncoder.needsExtension(0, 0, 0, 0, bornDelayMs);
        final int headerLength = RecordLayout.HEADER_LENGTH + (isExtended ? RecordLayout.EXTENSION_LENGTH : 0);
        final int payloadLength = record.payloadLength();
        final int contentLength = headerLength + payloadLength;
        final int length = RecordLayout.recordLength(contentLength - RecordLayout.HEADER_LENGTH);
        final int offset = claim(length);

        buffer.putLong(offset + length - Long.BYTES, 0);
        header.moveTo(offset, length - contentLength, crc);
        header.type(record.type())
            .termAndTopic(term, record.topicId())
            .queueOffset(record.queueOffset())
            .storeTimestampAndQueue(storeTimestampMs, record.queueId())
            .tagHashAndUserFlag(record.tagHash(), record.userFlag())
            .bornDelayAndLengths(bornDelayMs, record.keysLength(), record.propertiesLength());
        if (isExtended)
        {
            header.extension(0, 0, 0, 0, record.bornTimestampMs());
        }
        buffer.putBytes(
            offset + headerLength, record.buffer(), record.offset() + OldRecord.HEADER_LENGTH, payloadLength);
        publish(offset, contentLength, length);
        endPosition += length;
        return endPosition - length;
    }

    /**
     * Write the rest of the segment.
     *
     * @param isLast whether the log ends here; otherwise padding fills the segment.
     * @return its file, for the caller to force and close.
     */
    StorageFile endSegment(final boolean isLast)
    {
        final long fileEnd = isLast ? StoragePages.alignUp(endPosition) : fileStart + segmentLength;
        if (!isLast && fileEnd - endPosition >= RecordLayout.HEADER_LENGTH)
        {
            appendEmpty(RecordType.PADDING, RecordLayout.HEADER_LENGTH, (int)(fileEnd - endPosition));
        }
        flush();
        buffer.setMemory(0, buffer.capacity(), (byte)0);
        for (long position = endPosition; position < fileEnd; position += buffer.capacity())
        {
            file.write(position - fileStart, view.clear().limit((int)Math.min(buffer.capacity(), fileEnd - position)));
        }
        endPosition = isLast ? endPosition : fileEnd;
        final StorageFile written = file;
        file = null;
        return written;
    }

    /** Write a last segment with only a filler. Returns its file, for the caller to force and close. */
    StorageFile writeEmptySegment()
    {
        beginSegment();
        appendEmpty(RecordType.TERM, RecordLayout.HEADER_LENGTH, RecordLayout.HEADER_LENGTH);
        return endSegment(true);
    }

    long endPosition()
    {
        return endPosition;
    }

    /** Of the last record. */
    int crc()
    {
        return crc;
    }

    /** Of the last record. */
    long term()
    {
        return term;
    }

    /** Of the last record. */
    long storeTimestampMs()
    {
        return storeTimestampMs;
    }

    @Override
    public void close()
    {
        CloseHelper.close(file);
        file = null;
    }

    /** Append the content of a record that has only term and time. */
    private void appendEmpty(final int type, final int contentLength, final int length)
    {
        final int offset = claim(contentLength);
        for (int i = RecordLayout.HEADER_LENGTH; i < contentLength; i += Long.BYTES)
        {
            buffer.putLong(offset + i, 0);
        }
        header.moveTo(offset, 0, crc);
        header.type(type)
            .termAndTopic(term, 0)
            .queueOffset(0)
            .storeTimestampAndQueue(storeTimestampMs, 0)
            .tagHashAndUserFlag(0, 0)
            .bornDelayAndLengths(0, 0, 0);
        publish(offset, contentLength, length);
        endPosition += contentLength;
    }

    /** All records are durable before any is used, so each has its own position as its mark. */
    private void publish(final int offset, final int contentLength, final int length)
    {
        crc32c.reset();
        crc32c.update(view.limit(offset + contentLength).position(offset + RecordLayout.CRC_BEGIN_OFFSET));
        crc = RecordLayout.crcAt(crc32c.getValue(), endPosition);
        header.publish(length, crc, DurableMark.encode(endPosition, crc));
    }

    /** Returns the offset of the end of the log in the buffer. */
    private int claim(final int length)
    {
        if (endPosition - writtenPosition + length > buffer.capacity())
        {
            flush();
            if (length > buffer.capacity())
            {
                allocate(length + SegmentReader.CHUNK_LENGTH);
            }
        }
        return (int)(endPosition - writtenPosition);
    }

    private void flush()
    {
        file.write(writtenPosition - fileStart, view.clear().limit((int)(endPosition - writtenPosition)));
        writtenPosition = endPosition;
    }

    private void allocate(final int length)
    {
        view = ByteBuffer.allocateDirect(length);
        buffer.wrap(view);
        header.wrap(buffer);
    }
}
