package io.perigee.journal.queue;

import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageErrors;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * One file of a consume queue, and the file next to it that holds the checksums of its blocks.
 * <pre>
 *   &lt;20 digits&gt;                                  &lt;20 digits&gt;.crc
 *  +--------------------+--------------------+    +-------+-------+-------+-------+
 *  | 200 entries, 4000 B| 200 entries        | …  |entries| CRC32C|entries| CRC32C| …
 *  +--------------------+--------------------+    +-------+-------+-------+-------+
 *   block 0              block 1                   0       4       8       12
 * </pre>
 * A block that has a short form, {@link ConsumeQueueRuns} or {@link ConsumeQueuePacking}, leaves its space unwritten.
 * The short forms follow the last block, and the upper three bytes of the number of entries give their places.
 * <p>
 * Written by housekeeping, read by any agent. A block without a check in memory is not known to be good: it must be
 * rebuilt before it can be read.
 */
public final class ConsumeQueueFile
{
    /** End of the name of the file with the checks. */
    public static final String CHECKS_SUFFIX = ".crc";

    static final int CHECK_LENGTH = 8;

    private static final long NO_CHECK = 0;
    private static final VarHandle CHECKS = MethodHandles.arrayElementVarHandle(long[].class);

    private final ConsumeQueueStorage storage;
    private final Path path;
    private final Path checksPath;
    private final long index;
    private final long firstBlock;
    private final int seed;
    /** One for each block: see {@link ConsumeQueueBlockLoader}. */
    private volatile long[] checks = new long[0];
    /** Blocks with lost entries. Their checks are not stored, so that a start after a restore rebuilds them. */
    private final BitSet incomplete = new BitSet(0);
    /** Null while the file is not open. */
    private volatile StorageFile file;
    private boolean isLoaded;
    private boolean isChanged;
    private int unforcedLength;

    ConsumeQueueFile(final ConsumeQueueStorage storage, final Path directory, final long index, final int seed)
    {
        this.storage = storage;
        this.index = index;
        this.seed = seed;
        firstBlock = index * storage.fileEntries() / ConsumeQueuePage.ENTRIES;
        path = directory.resolve(PositionName.of(firstBlock * ConsumeQueuePage.LENGTH));
        checksPath = path.resolveSibling(path.getFileName() + CHECKS_SUFFIX);
    }

    long index()
    {
        return index;
    }

    Path path()
    {
        return path;
    }

    /** Any agent: the check of a block, which changes with its entries; 0 if the block cannot be read. */
    long checkOf(final long block)
    {
        final long[] known = checks;
        final int slot = (int)(block - firstBlock);
        return slot < known.length ? (long)CHECKS.getAcquire(known, slot) : NO_CHECK;
    }

    /** Differs between queues. */
    int seed()
    {
        return seed;
    }

    /**
     * Any agent: read a block into a buffer.
     *
     * @return number of its entries, 0 if the file is not open or the block must be rebuilt.
     */
    int read(final long block, final ByteBuffer target, final ConsumeQueueBlockLoader loader)
    {
        final StorageFile opened = file;
        final long[] known = checks;
        final int slot = (int)(block - firstBlock);
        final long check = slot < known.length ? (long)CHECKS.getAcquire(known, slot) : NO_CHECK;
        if (null == opened || NO_CHECK == check)
        {
            return 0;
        }
        try
        {
            if (loader.load(opened, seed, block, position(block), check, target))
            {
                return ConsumeQueueBlockLoader.entries(check);
            }
        }
        catch (final JournalException ex)
        {
            if (StorageErrors.isClosed(ex))
            {
                return 0;
            }
        }
        if (CHECKS.compareAndSet(known, slot, check, NO_CHECK))
        {
            storage.damagedBlocks().incrementAndGet();
        }
        return 0;
    }

    /** Open the file, and read the checks if it is the first time. */
    StorageFile open(final long endOffset)
    {
        file = storage.open(this);
        if (!isLoaded)
        {
            isLoaded = true;
            load(endOffset);
        }
        return file;
    }

    /** The file is about to be closed, as others are needed more. */
    void closing()
    {
        file = null;
    }

    /**
     * Write entries of a page after those that the file has.
     *
     * @param page       that holds them.
     * @param fromOffset of the first.
     * @param toOffset   after the last, in the same block.
     * @return false if the block is not known to be good before them: it must be rebuilt.
     */
    boolean append(final ConsumeQueuePage page, final long fromOffset, final long toOffset)
    {
        final long block = fromOffset / ConsumeQueuePage.ENTRIES;
        final int from = (int)(fromOffset % ConsumeQueuePage.ENTRIES);
        final int to = from + (int)(toOffset - fromOffset);
        if (!page.isWhole() && from == entries(block) &&
            from == read(block, page.content(0, from), storage.loader()))
        {
            page.complete();
        }
        // A block in its short form has no entries in its own space.
        final int first = page.isWhole() && ConsumeQueueBlockLoader.shortPosition(checkOf(block)) > 0 ? 0 : from;
        write(position(block) + (long)first * ConsumeQueueEntry.LENGTH, page.content(first, to));
        check(block, page.isWhole() ? check(block, page.content(0, to), 0) : NO_CHECK);
        return page.isWhole();
    }

    /**
     * Write full blocks from the pages of a queue with one system call, as far as they have the same form.
     *
     * @return their number, at least 1.
     */
    int appendBlocks(final ConsumeQueue queue, final long fromBlock, final int maxCount)
    {
        final ByteBuffer bytes = storage.blocks();
        final int length = storage.encodeShort(page(queue, fromBlock), 0);
        final boolean areShort = length < ConsumeQueuePage.LENGTH;
        int count = 1;
        while (count < maxCount && length == storage.encodeShort(page(queue, fromBlock + count), count * length))
        {
            count++;
        }
        for (int i = 0; !areShort && i < count; i++)
        {
            bytes.put(page(queue, fromBlock + i).content(0, ConsumeQueuePage.ENTRIES));
        }
        write(areShort ? shortPosition(fromBlock, length) : position(fromBlock),
            areShort ? bytes.limit(count * length) : bytes.flip());
        for (long block = fromBlock; block < fromBlock + count; block++)
        {
            final ByteBuffer content = page(queue, block).content(0, ConsumeQueuePage.ENTRIES);
            check(block, check(block, content, areShort ? shortPosition(block, length) : 0));
        }

        return count;
    }

    /** Write a block that was rebuilt. */
    void rewrite(final long block, final ByteBuffer content)
    {
        file.write(position(block), content);
        check(block, check(block, content.rewind(), 0));
        incomplete.set((int)(block - firstBlock), ConsumeQueueEntry.hasLost(content));
    }

    /** Entries that a block is known to have. */
    int entries(final long block)
    {
        return ConsumeQueueBlockLoader.entries(checkOf(block));
    }

    /** Force all writes: entries before checks, so that no check is newer than its block. */
    void force()
    {
        if (!isChanged)
        {
            return;
        }
        forceEntries(storage.open(this));
        final long[] known = checks;
        final ByteBuffer bytes = ByteBuffer.allocate(known.length * CHECK_LENGTH).order(LITTLE_ENDIAN);
        for (int slot = 0; slot < known.length; slot++)
        {
            final long check = incomplete.get(slot) ? NO_CHECK : known[slot];
            bytes.putInt((int)(check >>> Integer.SIZE)).putInt((int)check);
        }
        try (StorageFile checksFile = storage.openOrCreate(checksPath))
        {
            checksFile.write(0, bytes.flip());
            checksFile.force(0, bytes.limit());
        }
        isChanged = false;
    }

    void delete()
    {
        isChanged = false;
        storage.close(this);
        storage.delete(checksPath);
        storage.delete(path);
    }

    private void write(final long position, final ByteBuffer bytes)
    {
        if (unforcedLength >= storage.maxUnforcedLength())
        {
            forceEntries(file);
        }
        unforcedLength += bytes.remaining();
        file.write(position, bytes);
    }

    private void forceEntries(final StorageFile opened)
    {
        opened.force(0, opened.lengthBytes());
        unforcedLength = 0;
    }

    /** Read the checks, and keep those of blocks that have all entries up to an offset. */
    private void load(final long endOffset)
    {
        final int blocks = (int)Math.min(storage.fileEntries() / ConsumeQueuePage.ENTRIES,
            (endOffset + ConsumeQueuePage.ENTRIES - 1) / ConsumeQueuePage.ENTRIES - firstBlock);
        if (blocks <= 0 || !storage.storageIo().exists(checksPath))
        {
            return;
        }
        final ByteBuffer bytes = ByteBuffer.allocate(blocks * CHECK_LENGTH).order(LITTLE_ENDIAN);
        try (StorageFile checksFile = storage.storageIo().openForReading(checksPath))
        {
            checksFile.read(0, bytes);
        }
        bytes.flip();
        final long[] loaded = new long[blocks];
        for (int i = 0; i < blocks && bytes.remaining() >= CHECK_LENGTH; i++)
        {
            final long check = (long)bytes.getInt() << Integer.SIZE | bytes.getInt() & 0xFFFFFFFFL;
            loaded[i] = shorten(firstBlock + i, check, endOffset);
        }
        checks = loaded;
    }

    /**
     * The check of a block as of the end offset: a crash may have left more entries in the last block, which are
     * appended again.
     */
    private long shorten(final long block, final long check, final long endOffset)
    {
        final long entries = ConsumeQueueBlockLoader.entries(check);
        final long needed = Math.min(ConsumeQueuePage.ENTRIES, endOffset - block * ConsumeQueuePage.ENTRIES);
        if (entries == needed)
        {
            return check;
        }
        final ByteBuffer content = storage.block();
        return entries > needed && storage.loader().load(file, seed, block, position(block), check, content) ?
            check(block, content.position(0).limit((int)needed * ConsumeQueueEntry.LENGTH),
                ConsumeQueueBlockLoader.shortPosition(check)) : NO_CHECK;
    }

    private long check(final long block, final ByteBuffer content, final long shortPosition)
    {
        return storage.loader().check(seed, block, content, shortPosition);
    }

    private void check(final long block, final long check)
    {
        final int slot = (int)(block - firstBlock);
        if (slot >= checks.length)
        {
            final long[] longer = Arrays.copyOf(checks, slot + 1 + slot / 2);
            longer[slot] = check;
            checks = longer;
        }
        else
        {
            CHECKS.setRelease(checks, slot, check);
        }
        if (!isChanged)
        {
            isChanged = true;
            storage.changed(this);
        }
    }

    private long position(final long block)
    {
        return (block - firstBlock) * ConsumeQueuePage.LENGTH;
    }

    /** The runs follow the space of the last block, and the packed forms follow the runs. */
    private long shortPosition(final long block, final int length)
    {
        final long blockCount = storage.fileEntries() / ConsumeQueuePage.ENTRIES;
        final long runs = StoragePages.alignUp(blockCount * ConsumeQueuePage.LENGTH);
        final long start = ConsumeQueueRuns.LENGTH == length ? runs : runs + blockCount * ConsumeQueueRuns.LENGTH;
        return start + (block - firstBlock) * length;
    }

    private static ConsumeQueuePage page(final ConsumeQueue queue, final long block)
    {
        return queue.pageOf(block * ConsumeQueuePage.ENTRIES);
    }
}
