package io.perigee.broker.search;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.RecordSearch;
import org.agrona.DirectBuffer;

/** A text that keys may contain, with ASCII letters in either case. The shift-and algorithm reads each byte once. */
final class KeyText
{
    private static final int CASE_BIT = 'a' - 'A';

    /** For each value of a byte, the places in the text that it matches. */
    private final long[] places = new long[1 << Byte.SIZE];
    private final int length;

    /** @param length at most {@link RecordSearch#MAX_TEXT_LENGTH}. */
    KeyText(final DirectBuffer text, final int length)
    {
        this.length = length;
        for (int i = 0; i < length; i++)
        {
            final int value = Byte.toUnsignedInt(text.getByte(i));
            places[value] |= 1L << i;
            if ((value | CASE_BIT) >= 'a' && (value | CASE_BIT) <= 'z')
            {
                places[value ^ CASE_BIT] |= 1L << i;
            }
        }
    }

    boolean isInKeyOf(final RecordView record)
    {
        return isIn(record.buffer(), record.keysOffset(), record.keysLength());
    }

    boolean isIn(final DirectBuffer key, final int offset, final int keyLength)
    {
        long matched = 0;
        for (int i = 0; length > 0 && i < keyLength; i++)
        {
            matched = (matched << 1 | 1) & places[Byte.toUnsignedInt(key.getByte(offset + i))];
            if (0 != matched >>> length - 1)
            {
                return true;
            }
        }

        return 0 == length;
    }
}
