package io.perigee.journal.queue;

import io.perigee.journal.storage.StorageFile;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Reads a block of a {@link ConsumeQueueFile} in any form, and verifies it with its check. From the highest bit
 * down, a check has the place of the block's short form (24 bits, 0 without one), the number of its entries (8 bits),
 * and their checksum. One owner.
 */
final class ConsumeQueueBlockLoader
{
    private static final int ENTRIES_MASK = 0xFF;
    private static final int PLACE_SHIFT = Integer.SIZE + Byte.SIZE;

    private final ConsumeQueueChecksum checksum = new ConsumeQueueChecksum();
    private final ByteBuffer shortBytes = ByteBuffer.allocateDirect(ConsumeQueuePacking.LENGTH);
    private final UnsafeBuffer shortForm = new UnsafeBuffer(shortBytes);
    private final UnsafeBuffer entries = new UnsafeBuffer(shortBytes);

    static int entries(final long check)
    {
        return (int)(check >>> Integer.SIZE) & ENTRIES_MASK;
    }

    /** Position of the short form in the file; 0 if the block has its entries in full. */
    static long shortPosition(final long check)
    {
        return (check >>> PLACE_SHIFT) * ConsumeQueueRuns.LENGTH;
    }

    /** Length of the short form that was read last. */
    int shortLength()
    {
        return ConsumeQueuePacking.isPacked(shortForm) ? ConsumeQueuePacking.LENGTH : ConsumeQueueRuns.LENGTH;
    }

    /** The check of the remaining bytes, which are the first entries of a block. */
    long check(final int seed, final long block, final ByteBuffer content, final long shortPosition)
    {
        final long count = content.remaining() / ConsumeQueueEntry.LENGTH;
        return shortPosition / ConsumeQueueRuns.LENGTH << PLACE_SHIFT | count << Integer.SIZE |
            Integer.toUnsignedLong(checksum.of(seed, block, content));
    }

    /**
     * Read the entries that a check counts, and no further ones, to the start of a buffer.
     *
     * @param position of the block's entries in the file, if it has them in full.
     * @return false if they do not match the check.
     */
    boolean load(
        final StorageFile file,
        final int seed,
        final long block,
        final long position,
        final long check,
        final ByteBuffer target)
    {
        if (0 == entries(check) || entries(check) > ConsumeQueuePage.ENTRIES)
        {
            return false;
        }
        target.clear().limit(entries(check) * ConsumeQueueEntry.LENGTH);
        final boolean isRead = 0 == shortPosition(check) ? read(file, position, target) : expand(file, check, target);

        return isRead && (int)check == checksum.of(seed, block, target.position(0));
    }

    private boolean expand(final StorageFile file, final long check, final ByteBuffer target)
    {
        entries.wrap(target);
        file.read(shortPosition(check), shortBytes.clear());
        if (shortBytes.position() < shortLength())
        {
            return false;
        }
        if (ConsumeQueuePacking.isPacked(shortForm))
        {
            ConsumeQueuePacking.decode(shortForm, entries, entries(check));
            return true;
        }
        return ConsumeQueueRuns.decode(shortForm, entries, entries(check));
    }

    private static boolean read(final StorageFile file, final long position, final ByteBuffer target)
    {
        file.read(position, target);
        return !target.hasRemaining();
    }
}
