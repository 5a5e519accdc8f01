package io.perigee.journal.index;

import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What a message can be found by: each of its keys, which blanks separate, and the unique id that its producer's client
 * has given it. An instance has one owner.
 */
public final class MessageKeys
{
    /** The text is one of the message's keys. */
    public static final int KIND_KEY = 1;
    /** The text is the message's unique id. */
    public static final int KIND_UNIQUE_ID = 2;
    /** Longest text of a search, in bytes. */
    public static final int MAX_KEY_LENGTH = 1024;

    private static final byte SEPARATOR = ' ';
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final byte[] UNIQUE_ID = "UNIQ_KEY".getBytes(StandardCharsets.UTF_8);
    private static final int NONE = -1;

    /** Of a delta entry. Off the heap, like records. */
    private final UnsafeBuffer attributes =
        new UnsafeBuffer(ByteBuffer.allocateDirect(BatchLayout.MAX_DELTA_ATTRIBUTES_LENGTH));

    /** Sees the texts of a message. */
    @FunctionalInterface
    interface Visitor
    {
        /**
         * One text.
         *
         * @param kind     {@link #KIND_KEY} or {@link #KIND_UNIQUE_ID}.
         * @param distance of the message's entry from the start of a batch record, or 0 if the record is the message.
         * @param buffer   that holds it.
         * @param offset   of the first byte.
         * @param length   of it in bytes, 1 or more.
         */
        void onKey(int kind, int topicId, int distance, DirectBuffer buffer, int offset, int length);
    }

    MessageKeys()
    {
    }

    /**
     * Whether a message can be found by a text.
     *
     * @param record    buffer that holds the record of the message.
     * @param kind      {@link #KIND_KEY} or {@link #KIND_UNIQUE_ID}.
     * @param key       buffer that holds the text.
     * @param keyOffset start of the text.
     * @param keyLength of the text in bytes.
     * @return true if the text is one of its keys, or its unique id.
     */
    public static boolean matches(
        final DirectBuffer record,
        final int offset,
        final int kind,
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength)
    {
        if (KIND_UNIQUE_ID == kind)
        {
            final int valueOffset = uniqueId(record, keysOffset(record, offset) +
                RecordLayout.keysLength(record, offset), RecordLayout.propertiesLength(record, offset));
            return valueOffset >= 0 && isEqual(
                record, valueOffset, PropertiesCodec.valueLength(record, valueOffset), key, keyOffset, keyLength);
        }

        final int begin = keysOffset(record, offset);
        final int end = begin + RecordLayout.keysLength(record, offset);
        int from = nextKey(record, begin, end);
        while (from < end)
        {
            final int to = endOfKey(record, from, end);
            if (isEqual(record, from, to - from, key, keyOffset, keyLength))
            {
                return true;
            }
            from = nextKey(record, to, end);
        }
        return false;
    }

    /** Show every text that is indexed, of a message or of all messages of a valid batch record. */
    void visit(final DirectBuffer record, final int offset, final Visitor visitor)
    {
        if (!RecordType.isBatch(RecordLayout.type(record, offset)))
        {
            visit(record, RecordLayout.topicId(record, offset), 0, keysOffset(record, offset),
                RecordLayout.keysLength(record, offset), RecordLayout.propertiesLength(record, offset), visitor);
            return;
        }

        final int end = offset + RecordLayout.length(record, offset);
        int entry = RecordLayout.bodyOffset(record, offset);
        while (entry < end)
        {
            final int length = BatchLayout.entryLength(record, entry);
            final boolean isDelta = BatchLayout.isDelta(record, entry);
            if (isDelta)
            {
                BatchLayout.copyAttributes(record, offset, entry, attributes);
            }
            if (!BatchLayout.isShort(record, entry))
            {
                visit(isDelta ? attributes : record, BatchLayout.topicId(record, offset, entry), entry - offset,
                    isDelta ? 0 : BatchLayout.payloadOffset(record, entry), BatchLayout.keysLength(record, entry),
                    BatchLayout.propertiesLength(record, entry), visitor);
            }
            entry += length;
        }
    }

    private static void visit(
        final DirectBuffer record,
        final int topicId,
        final int distance,
        final int begin,
        final int keysLength,
        final int propertiesLength,
        final Visitor visitor)
    {
        if (keysLength > 0)
        {
            final int end = begin + keysLength;
            int from = nextKey(record, begin, end);
            while (from < end)
            {
                final int to = endOfKey(record, from, end);
                if (to - from <= MAX_KEY_LENGTH)
                {
                    visitor.onKey(KIND_KEY, topicId, distance, record, from, to - from);
                }
                from = nextKey(record, to, end);
            }
        }

        final int valueOffset = uniqueId(record, begin + keysLength, propertiesLength);
        final int valueLength = valueOffset < 0 ? 0 : PropertiesCodec.valueLength(record, valueOffset);
        if (valueLength > 0 && valueLength <= MAX_KEY_LENGTH)
        {
            visitor.onKey(KIND_UNIQUE_ID, topicId, distance, record, valueOffset, valueLength);
        }
    }

    private static int keysOffset(final DirectBuffer record, final int offset)
    {
        return offset + RecordLayout.headerLength(record, offset);
    }

    private static int uniqueId(final DirectBuffer record, final int propertiesOffset, final int propertiesLength)
    {
        return 0 == propertiesLength ?
            NONE : PropertiesCodec.find(record, propertiesOffset, propertiesLength, UNIQUE_ID);
    }

    private static int nextKey(final DirectBuffer record, final int from, final int end)
    {
        int index = from;
        while (index < end && SEPARATOR == record.getByte(index))
        {
            index++;
        }
        return index;
    }

    private static int endOfKey(final DirectBuffer record, final int from, final int end)
    {
        int index = from;
        while (end - index >= Long.BYTES && !hasSeparator(record.getLong(index)))
        {
            index += Long.BYTES;
        }
        while (index < end && SEPARATOR != record.getByte(index))
        {
            index++;
        }
        return index;
    }

    /** Whether one of eight bytes is the separator: only a byte of zero sets its top bit when 1 is subtracted. */
    private static boolean hasSeparator(final long bytes)
    {
        final long differences = bytes ^ EACH_BYTE * SEPARATOR;
        return 0 != (differences - EACH_BYTE & ~differences & EACH_BYTE << Byte.SIZE - 1);
    }

    private static boolean isEqual(
        final DirectBuffer left,
        final int leftOffset,
        final int leftLength,
        final DirectBuffer right,
        final int rightOffset,
        final int rightLength)
    {
        if (leftLength != rightLength)
        {
            return false;
        }
        for (int i = 0; i < leftLength; i++)
        {
            if (left.getByte(leftOffset + i) != right.getByte(rightOffset + i))
            {
                return false;
            }
        }
        return true;
    }
}
