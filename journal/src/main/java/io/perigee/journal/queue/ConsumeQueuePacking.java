package io.perigee.journal.queue;

import io.perigee.journal.record.Words;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static io.perigee.journal.record.RecordLayout.ALIGNMENT;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The short form of a full block whose messages differ, but are short, near each other, and have few tags.
 * <pre>
 *   0                8                    1208         1272  1280
 *  +----------------+--------------------+------------+-----+
 *  | ~first position| 200 entries of 6 B | 16 tags i32|zeros|
 *  +----------------+--------------------+------------+-----+
 * </pre>
 * From its lowest bit, an entry has the index of its tag hash (4 bits), its length (11), its distance (11), and the
 * step from the position before (22), the last three in units of 8 bytes. The first word is negative, unlike that of
 * {@link ConsumeQueueRuns}.
 */
final class ConsumeQueuePacking
{
    /** A multiple of {@link ConsumeQueueRuns#LENGTH}, which is the unit of places. */
    static final int LENGTH = 1280;

    private static final int ENTRY_LENGTH = 6;
    private static final int ENTRIES_OFFSET = Long.BYTES;
    private static final int TAGS_OFFSET = ENTRIES_OFFSET + ConsumeQueuePage.ENTRIES * ENTRY_LENGTH;
    private static final int MAX_TAGS = 16;
    private static final int LENGTH_MASK = ((1 << 11) - 1) * ALIGNMENT;
    private static final long STEP_MASK = ((1L << 22) - 1) * ALIGNMENT;
    /** The shifts apply to numbers of bytes, whose lowest three bits are 0. */
    private static final int LENGTH_SHIFT = 1;
    private static final int DISTANCE_SHIFT = 12;
    private static final int STEP_SHIFT = 23;

    private ConsumeQueuePacking()
    {
    }

    static boolean isPacked(final DirectBuffer shortForm)
    {
        return shortForm.getLong(0, LITTLE_ENDIAN) < 0;
    }

    /** Write the packed form of a full block; false if an entry does not fit it. */
    static boolean encode(final DirectBuffer block, final MutableDirectBuffer target, final int offset)
    {
        final byte[] from = block.byteArray();
        final byte[] to = target.byteArray();
        final long entries = Words.address(block, 0, ConsumeQueuePage.LENGTH);
        final long form = Words.address(target, offset, LENGTH);
        target.setMemory(offset + TAGS_OFFSET, LENGTH - TAGS_OFFSET, (byte)0);
        int tagCount = 0;
        // Backwards, because each word also covers the two bytes before its entry.
        for (int i = ConsumeQueuePage.ENTRIES - 1; i >= 0; i--)
        {
            final long entry = entries + (long)i * ConsumeQueueEntry.LENGTH;
            final long step =
                0 == i ? 0 : Words.getLong(from, entry) - Words.getLong(from, entry - ConsumeQueueEntry.LENGTH);
            final long length = Words.getInt(from, entry + ConsumeQueueEntry.LENGTH_OFFSET);
            final long tagAndDistance = Words.getLong(from, entry + ConsumeQueueEntry.TAG_HASH_OFFSET);
            final long distance = Math.max(0, tagAndDistance >> Integer.SIZE);
            final int tagHash = (int)tagAndDistance;
            final int tag = indexOf(to, form + TAGS_OFFSET, tagCount, tagHash);
            if (MAX_TAGS == tag || 0 != (step & ~STEP_MASK | (length | distance) & ~LENGTH_MASK) ||
                0 == distance && tagHash != tagAndDistance)
            {
                return false;
            }
            if (tagCount == tag)
            {
                target.putInt(offset + TAGS_OFFSET + Integer.BYTES * tagCount++, tagHash, LITTLE_ENDIAN);
            }
            Words.putLong(to, form + ENTRIES_OFFSET + (long)i * ENTRY_LENGTH - Short.BYTES,
                (tag | length << LENGTH_SHIFT | distance << DISTANCE_SHIFT | step << STEP_SHIFT) << Short.SIZE);
        }
        Words.putLong(to, form, ~Words.getLong(from, entries));
        return true;
    }

    /** Write the first entries of a block. Safe for arbitrary bytes. */
    static void decode(final DirectBuffer form, final MutableDirectBuffer block, final int entries)
    {
        long position = ~form.getLong(0, LITTLE_ENDIAN);
        for (int i = 0; i < entries; i++)
        {
            final long bits = form.getLong(ENTRIES_OFFSET + i * ENTRY_LENGTH, LITTLE_ENDIAN);
            position += bits >>> STEP_SHIFT & STEP_MASK;
            ConsumeQueueEntry.write(block, i * ConsumeQueueEntry.LENGTH, position,
                (int)(bits >>> LENGTH_SHIFT) & LENGTH_MASK,
                form.getInt(TAGS_OFFSET + Integer.BYTES * ((int)bits & MAX_TAGS - 1), LITTLE_ENDIAN),
                (int)(bits >>> DISTANCE_SHIFT) & LENGTH_MASK);
        }
    }

    /** The count if the tag is new. Has no early exit, which a mix of tags would mispredict. */
    private static int indexOf(final byte[] base, final long tags, final int count, final int tagHash)
    {
        int index = count;
        for (int i = 0; i < count; i++)
        {
            final long difference = Integer.toUnsignedLong(tagHash ^ Words.getInt(base, tags + i * Integer.BYTES));
            index += i - count & (int)(difference - 1 >> Integer.SIZE);
        }
        return index;
    }
}
