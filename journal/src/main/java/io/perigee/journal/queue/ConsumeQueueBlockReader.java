package io.perigee.journal.queue;

import io.perigee.journal.storage.StorageFile;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Reads the blocks of a {@link ConsumeQueueFile} with their checks, without owning the queue. For one thread.
 */
public final class ConsumeQueueBlockReader
{
    /** Entries of a block. */
    public static final int ENTRIES = ConsumeQueuePage.ENTRIES;
    /** Length of a block in bytes. */
    public static final int LENGTH = ConsumeQueuePage.LENGTH;

    private final ByteBuffer check = ByteBuffer.allocate(ConsumeQueueFile.CHECK_LENGTH).order(LITTLE_ENDIAN);
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final ConsumeQueueBlockLoader loader = new ConsumeQueueBlockLoader();
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private StorageFile file;
    private StorageFile checks;
    private long firstBlock;
    private int seed;
    private int entries;
    private long shortPosition;

    /**
     * Turn to a file.
     *
     * @param queueName   {@code topic/queueId}.
     * @param firstOffset queue offset of the first entry of the file.
     */
    public void wrap(
        final StorageFile newFile, final StorageFile newChecks, final String queueName, final long firstOffset)
    {
        file = newFile;
        checks = newChecks;
        firstBlock = firstOffset / ENTRIES;
        seed = ConsumeQueueChecksum.seedOf(queueName);
    }

    /** Blocks that the file of checks has room for. */
    public long blockCount()
    {
        return checks.lengthBytes() / ConsumeQueueFile.CHECK_LENGTH;
    }

    /**
     * Read a block by its index in the file.
     *
     * @return false if it does not match its check. A block without a check has no entries, and matches.
     */
    public boolean read(final long index)
    {
        checks.read(index * ConsumeQueueFile.CHECK_LENGTH, check.clear());
        final int count = check.hasRemaining() ? 0 : check.getInt(0);
        final long bits = (long)count << Integer.SIZE | Integer.toUnsignedLong(check.getInt(Integer.BYTES));
        entries = ConsumeQueueBlockLoader.entries(bits);
        shortPosition = ConsumeQueueBlockLoader.shortPosition(bits);

        return 0 == count || loader.load(file, seed, firstBlock + index, index * LENGTH, bits, bytes);
    }

    /** Where the file has the short form of the block; 0 if it has the entries in full. */
    public long shortPosition()
    {
        return shortPosition;
    }

    /** Length of that short form in bytes. */
    public int shortLength()
    {
        return loader.shortLength();
    }

    /** Entries that the check of the block counts; any number if the check is damaged. */
    public int entries()
    {
        return entries;
    }

    /** An entry of a block that matches; valid until the next call. */
    public ConsumeQueueEntry entry(final int index)
    {
        entry.read(buffer, index * ConsumeQueueEntry.LENGTH);
        return entry;
    }
}
