package io.perigee.journal.queue;

import io.perigee.journal.record.Words;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The short form of a full block whose entries form few runs. The messages of a run lie at equal steps in one batch
 * record, and have one length and tag.
 * <pre>
 *   0                       20         22          24
 *  +-----------------------+----------+-----------+
 *  | the first entry       | step u16 | count u16 |   up to ten runs, then zeros
 *  +-----------------------+----------+-----------+
 * </pre>
 */
final class ConsumeQueueRuns
{
    /** Length of the short form of a block. */
    static final int LENGTH = 256;

    private static final int ENTRY = ConsumeQueueEntry.LENGTH;
    private static final int LENGTH_AND_TAG_OFFSET = 8;
    private static final int DISTANCE_OFFSET = 16;
    private static final int STEP_OFFSET = ENTRY;
    private static final int COUNT_OFFSET = ENTRY + Character.BYTES;
    private static final int RUN_LENGTH = COUNT_OFFSET + Character.BYTES;

    private ConsumeQueueRuns()
    {
    }

    /** Write the short form of a full block; false if it has too many runs. */
    static boolean encode(final DirectBuffer block, final MutableDirectBuffer target, final int offset)
    {
        int run = offset;
        int entry = 0;
        while (entry < ConsumeQueuePage.LENGTH)
        {
            if (run + RUN_LENGTH > offset + LENGTH)
            {
                return false;
            }
            final int step = entry + ENTRY < ConsumeQueuePage.LENGTH ?
                (char)(distance(block, entry + ENTRY) - distance(block, entry)) : 0;
            final int count = count(block, entry, step);
            target.putBytes(run, block, entry, ENTRY);
            target.putChar(run + STEP_OFFSET, (char)step, LITTLE_ENDIAN);
            target.putChar(run + COUNT_OFFSET, (char)count, LITTLE_ENDIAN);
            run += RUN_LENGTH;
            entry += count * ENTRY;
        }
        target.setMemory(run, offset + LENGTH - run, (byte)0);
        return true;
    }

    /** Write the first entries of a block; false if the runs have fewer. Safe for arbitrary bytes. */
    static boolean decode(final DirectBuffer runs, final MutableDirectBuffer block, final int entries)
    {
        final byte[] base = block.byteArray();
        final long address = Words.address(block, 0, entries * ENTRY);
        int index = 0;
        for (int run = 0; run + RUN_LENGTH <= LENGTH; run += RUN_LENGTH)
        {
            final long position = runs.getLong(run, LITTLE_ENDIAN);
            final long lengthAndTag = runs.getLong(run + LENGTH_AND_TAG_OFFSET);
            final int distance = distance(runs, run);
            final int step = runs.getChar(run + STEP_OFFSET, LITTLE_ENDIAN);
            final int count = Math.min(runs.getChar(run + COUNT_OFFSET, LITTLE_ENDIAN), entries - index);
            for (int i = 0; i < count; i++, index++)
            {
                final long entry = address + index * ENTRY;
                Words.putLong(base, entry, position + i * step);
                // The last two words overlap in the tag hash.
                Words.putLong(base, entry + ConsumeQueueEntry.TAG_HASH_OFFSET, Words.pair(0, distance + i * step));
                Words.putLong(base, entry + LENGTH_AND_TAG_OFFSET, lengthAndTag);
            }
        }

        return index == entries;
    }

    /** A message that has a record of its own is a run of one, so a log without batch records has no short blocks. */
    private static int count(final DirectBuffer block, final int first, final int step)
    {
        final long position = block.getLong(first, LITTLE_ENDIAN);
        final long lengthAndTag = block.getLong(first + LENGTH_AND_TAG_OFFSET);
        final int distance = distance(block, first);
        int count = 1;
        for (int entry = first + ENTRY; distance > 0 && entry < ConsumeQueuePage.LENGTH; entry += ENTRY, count++)
        {
            if (block.getLong(entry, LITTLE_ENDIAN) != position + count * step ||
                block.getLong(entry + LENGTH_AND_TAG_OFFSET) != lengthAndTag ||
                distance(block, entry) != distance + count * step)
            {
                break;
            }
        }

        return count;
    }

    private static int distance(final DirectBuffer buffer, final int entry)
    {
        return buffer.getInt(entry + DISTANCE_OFFSET, LITTLE_ENDIAN);
    }
}
