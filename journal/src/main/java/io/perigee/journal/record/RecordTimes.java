package io.perigee.journal.record;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The times of a message. Its header has the milliseconds of the store time, and the <i>born field</i> has the rest:
 * <pre>
 *   bits 0 to 9     the microseconds of the store time, 0 to 999
 *   higher bits     the born time less the millisecond of the store time, in microseconds, signed
 * </pre>
 * The field has 32 bits in the header, which is enough for 2 s, and 64 bits in the extension.
 * <p>
 * A record without {@link RecordLayout#FINE_FLAG} has only milliseconds. The field of its header is the store time less
 * the born time, and that of its extension the born time. The born offsets of a batch record have the record's unit.
 */
public final class RecordTimes
{
    public static final long US_PER_MS = 1_000;

    private static final int FRACTION_BITS = 10;
    private static final long FRACTION_MASK = (1 << FRACTION_BITS) - 1;
    /** About 140 years. A born time that is further from the store time is moved to this distance. */
    private static final long MAX_DISTANCE_US = 1L << 52;
    /** Below this field of a batch record, that of each entry fits a header. */
    private static final long MAX_SHORT_BATCH_FIELD = 1 << 30;

    private RecordTimes()
    {
    }

    /** The born field of a record with these times, in microseconds since 1970. */
    public static long bornField(final long storeUs, final long bornUs)
    {
        final long fractionUs = storeUs % US_PER_MS;
        final long baseUs = storeUs - fractionUs;
        final long distanceUs = Math.clamp(bornUs, baseUs - MAX_DISTANCE_US, baseUs + MAX_DISTANCE_US) - baseUs;

        return distanceUs << FRACTION_BITS | fractionUs;
    }

    static boolean isFine(final int flags)
    {
        return 0 != (flags & RecordLayout.FINE_FLAG);
    }

    static long storeUs(final DirectBuffer buffer, final int offset)
    {
        return RecordLayout.storeTimestampMs(buffer, offset) * US_PER_MS +
            (isFine(RecordLayout.flags(buffer, offset)) ? field(buffer, offset) & FRACTION_MASK : 0);
    }

    /** The born time since 1970, in the unit of the record. */
    static long born(final DirectBuffer buffer, final int offset)
    {
        final long storeMs = RecordLayout.storeTimestampMs(buffer, offset);
        final long field = field(buffer, offset);
        if (isFine(RecordLayout.flags(buffer, offset)))
        {
            return storeMs * US_PER_MS + (field >> FRACTION_BITS);
        }
        return RecordLayout.isExtended(buffer, offset) ? field : storeMs - field;
    }

    /** The field of an entry's extension, from that of its batch record. */
    static long longField(final int flags, final long batchField, final int bornOffset)
    {
        return batchField + ((long)bornOffset << (isFine(flags) ? FRACTION_BITS : 0));
    }

    /** The field of a header, from that of an extension. */
    static long shortField(final int flags, final long storeMs, final long longField)
    {
        return isFine(flags) ? longField : storeMs - longField;
    }

    /** Whether an entry's times need no extension. With microseconds that holds for all entries of a record or none. */
    static boolean fitsHeader(final int flags, final long storeMs, final long batchField, final int bornOffset)
    {
        final long delayMs = storeMs - batchField - bornOffset;
        return isFine(flags) ? Math.abs(batchField) < MAX_SHORT_BATCH_FIELD : (int)delayMs == delayMs;
    }

    private static long field(final DirectBuffer buffer, final int offset)
    {
        return RecordLayout.isExtended(buffer, offset) ?
            buffer.getLong(offset + RecordLayout.BORN_TIMESTAMP_OFFSET, LITTLE_ENDIAN) :
            buffer.getInt(offset + RecordLayout.BORN_DELAY_OFFSET, LITTLE_ENDIAN);
    }
}
