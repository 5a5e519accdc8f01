package io.perigee.journal.record;

import org.agrona.DirectBuffer;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Decides whether bytes are a record. Safe for arbitrary input. One owner.
 */
public final class RecordVerifier
{
    private final CRC32C crc32c = new CRC32C();

    /**
     * Verify without the chain.
     *
     * @param view      of the same bytes.
     * @param offset    start of the record, the same in both.
     * @param available bytes up to the end of the segment, at least a header.
     * @param position  where in the log the offset lies.
     * @return the defect.
     */
    public RecordDefect verify(
        final DirectBuffer buffer, final ByteBuffer view, final int offset, final int available, final long position)
    {
        final RecordDefect defect = verifyHeader(buffer, offset, available);
        if (RecordDefect.NONE != defect)
        {
            return defect;
        }

        crc32c.reset();
        // Read again from memory that an appender may be writing to: the CRC rejects what was not read at once.
        final int contentLength = RecordLayout.contentLength(buffer, offset);
        final int end = offset + Math.max(RecordLayout.HEADER_LENGTH, Math.min(contentLength, available));
        view.limit(end).position(offset + RecordLayout.CRC_BEGIN_OFFSET);
        crc32c.update(view);
        return RecordLayout.crcAt(crc32c.getValue(), position) == RecordLayout.crc(buffer, offset) ?
            verifyEntries(buffer, offset, end - offset) : RecordDefect.CRC;
    }

    /**
     * Verify the entries, if it is a batch record.
     *
     * @param length of the record, which lies within the buffer.
     */
    public static RecordDefect verifyEntries(final DirectBuffer buffer, final int offset, final int length)
    {
        return !RecordType.isBatch(RecordLayout.type(buffer, offset)) ||
            BatchLayout.hasValidEntries(buffer, offset, length) ? RecordDefect.NONE : RecordDefect.ENTRIES;
    }

    /**
     * Verify all but the CRC, which takes no more than the header. What it accepts has parts that fit its length.
     *
     * @param buffer    that holds the header.
     * @param available bytes up to the end of the segment, at least a header.
     * @return the defect.
     */
    public static RecordDefect verifyHeader(final DirectBuffer buffer, final int offset, final int available)
    {
        final int length = RecordLayout.length(buffer, offset);
        if (0 == length)
        {
            return RecordDefect.ABSENT;
        }
        if (length < RecordLayout.HEADER_LENGTH || length > available || 0 != length % RecordLayout.ALIGNMENT)
        {
            return RecordDefect.LENGTH;
        }
        if ((short)RecordLayout.MAGIC != buffer.getShort(offset + RecordLayout.MAGIC_OFFSET, LITTLE_ENDIAN))
        {
            return RecordDefect.MAGIC;
        }
        if (0 == RecordLayout.type(buffer, offset) ||
            RecordType.isBatch(RecordLayout.type(buffer, offset)) && !BatchLayout.hasValidHeader(buffer, offset))
        {
            return RecordDefect.HEADER;
        }

        final boolean hasFittingParts = RecordLayout.bodyLength(buffer, offset) >= 0 &&
            (RecordType.PADDING != RecordLayout.type(buffer, offset) || length == available);
        return hasFittingParts ? RecordDefect.NONE : RecordDefect.PARTS;
    }
}
