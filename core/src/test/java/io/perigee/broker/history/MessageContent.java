package io.perigee.broker.history;

import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Content of test messages. It follows from the id, so that a reader can verify every byte.
 */
public final class MessageContent
{
    /** The body starts with the id. */
    public static final int MIN_BODY_LENGTH = Long.BYTES;
    /** Number of different tags. */
    public static final int TAG_COUNT = 4;
    /** Longest keys. */
    public static final int MAX_KEYS_LENGTH = 12;
    private static final long GOLDEN = 0x9E37_79B9_7F4A_7C15L;

    private MessageContent()
    {
    }

    public static long idOf(final RecordView record)
    {
        return record.bodyLength() < MIN_BODY_LENGTH ? 0 : record.buffer().getLong(record.bodyOffset());
    }

    public static String tag(final long id)
    {
        final int tag = (int)(mix(id) & (TAG_COUNT - 1));
        return 0 == tag ? "" : "tag-" + tag;
    }

    public static long tagHash(final long id)
    {
        final String tag = tag(id);
        return tag.isEmpty() ? 0 : tag.hashCode();
    }

    public static int userFlag(final long id)
    {
        return (int)(mix(id) >>> 32);
    }

    /** The message whose tag and user flag a message with a unique id has, as its neighbours do. */
    static long modelOf(final long id)
    {
        return id / 16;
    }

    static String uniqueId(final long id)
    {
        return "0A0000011F2E" + id + "F";
    }

    public static void writeKeys(
        final MutableDirectBuffer buffer, final int offset, final long id, final int keysLength)
    {
        for (int i = 0; i < keysLength; i++)
        {
            buffer.putByte(offset + i, keyByte(id, i));
        }
    }

    public static void writeBody(
        final MutableDirectBuffer buffer, final int offset, final long id, final int bodyLength)
    {
        buffer.putLong(offset, id);
        int i = MIN_BODY_LENGTH;
        for (; i + Long.BYTES <= bodyLength; i += Long.BYTES)
        {
            buffer.putLong(offset + i, bodyWord(id, i));
        }

        for (; i < bodyLength; i++)
        {
            buffer.putByte(offset + i, (byte)bodyWord(id, i));
        }
    }

    /**
     * Compare a record with the message of its id.
     *
     * @param modelId decides tag and user flag.
     * @return null if they are equal, otherwise the difference.
     */
    public static String fault(
        final RecordView record,
        final long id,
        final long modelId,
        final int keysLength,
        final int propertiesLength,
        final int bodyLength)
    {
        if (record.bodyLength() != bodyLength || record.keysLength() != keysLength ||
            record.propertiesLength() != propertiesLength)
        {
            return "lengths " + record.keysLength() + '+' + record.bodyLength() + ", sent " +
                keysLength + '+' + bodyLength;
        }

        if (record.tagHash() != tagHash(modelId) || record.userFlag() != userFlag(modelId))
        {
            return "tag hash " + record.tagHash() + " flag " + record.userFlag();
        }

        final DirectBuffer buffer = record.buffer();
        for (int i = 0; i < keysLength; i++)
        {
            if (buffer.getByte(record.keysOffset() + i) != keyByte(id, i))
            {
                return "keys differ at " + i;
            }
        }

        final int bodyOffset = record.bodyOffset();
        int i = MIN_BODY_LENGTH;
        for (; i + Long.BYTES <= bodyLength; i += Long.BYTES)
        {
            if (buffer.getLong(bodyOffset + i) != bodyWord(id, i))
            {
                return "body differs at " + i;
            }
        }

        for (; i < bodyLength; i++)
        {
            if (buffer.getByte(bodyOffset + i) != (byte)bodyWord(id, i))
            {
                return "body differs at " + i;
            }
        }

        return null;
    }

    private static long bodyWord(final long id, final int index)
    {
        return mix(id * 31 + index);
    }

    private static byte keyByte(final long id, final int index)
    {
        return (byte)('a' + (mix(id + index) & 15));
    }

    private static long mix(final long value)
    {
        long z = value * GOLDEN;
        z = (z ^ (z >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }
}
