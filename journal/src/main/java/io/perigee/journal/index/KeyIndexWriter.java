package io.perigee.journal.index;

import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Moves a run from memory to a file, a bounded part in each duty cycle: sorts its entries by their hashes, writes them
 * in blocks, and adds the header when the blocks are durable. Owned by the housekeeping agent.
 */
final class KeyIndexWriter
{
    /** Blocks that one duty cycle writes. */
    static final int BLOCKS_PER_CYCLE = 16;
    /** Blocks that may be written before they are forced, so that no force is long. */
    static final int FORCE_BLOCKS = 512;

    /** Entries that one duty cycle sorts. */
    private static final int SORTED_PER_CYCLE = 64 * 1024;
    /** A radix sort: it keeps the order of the log among entries with the same hash. */
    private static final int DIGIT_BITS = KeyIndexEntry.HASH_BITS / 3;
    private static final int DIGIT_MASK = (1 << DIGIT_BITS) - 1;
    private static final int PASSES = 3;

    private final StorageIo storageIo;
    private final OpenFiles files;
    private final Path directory;
    private final int segmentLength;
    private final KeyIndexBlock readBlock;
    private final KeyIndexBlock block = new KeyIndexBlock();
    private final ByteBuffer slice = ByteBuffer.allocateDirect(BLOCKS_PER_CYCLE * KeyIndexBlock.LENGTH);
    private final int[] targets = new int[PASSES << DIGIT_BITS];
    private MemoryRun run;
    private long[] sorted = new long[0];
    private long[] spare = new long[0];
    private int passes;
    private int nextEntry;
    private StorageFile file;
    private long forcedBlocks;

    KeyIndexWriter(
        final StorageIo storageIo,
        final OpenFiles files,
        final Path directory,
        final int segmentLength,
        final KeyIndexBlock readBlock)
    {
        this.storageIo = storageIo;
        this.files = files;
        this.directory = directory;
        this.segmentLength = segmentLength;
        this.readBlock = readBlock;
    }

    /**
     * Do the next part of the work on a run.
     *
     * @return the run in its file, null while there is something left to do.
     */
    SortedRun write(final MemoryRun sealedRun)
    {
        if (run != sealedRun)
        {
            begin(sealedRun);
        }
        if (passes < PASSES)
        {
            sort(0 == passes ? run.entries() : sorted);
            return null;
        }
        if (null == file)
        {
            final Path path = directory.resolve(PositionName.of(run.beginPosition));
            storageIo.delete(path);
            file = storageIo.create(path);
        }
        writeBlocks();
        final boolean isDone = nextEntry == run.entryCount;
        final long blocks = blocks();
        if (blocks > forcedBlocks && (isDone || blocks - forcedBlocks >= FORCE_BLOCKS))
        {
            file.force(KeyIndexBlock.position(forcedBlocks), (blocks - forcedBlocks) * KeyIndexBlock.LENGTH);
            forcedBlocks = blocks;
        }
        return isDone ? finish() : null;
    }

    /** Give up the run that is being written, and delete its file. */
    void close()
    {
        if (null != file)
        {
            final Path path = file.path();
            file.close();
            file = null;
            storageIo.delete(path);
        }
        run = null;
    }

    private void begin(final MemoryRun sealedRun)
    {
        close();
        run = sealedRun;
        final int count = (int)run.entryCount;
        sorted = sorted.length < count ? new long[count] : sorted;
        spare = spare.length < count ? new long[count] : spare;
        findTargets(run.entries(), count);
        passes = 0;
        nextEntry = 0;
        forcedBlocks = 0;
    }

    /** Find where the entries with each value of each digit start, in one pass for all digits. */
    private void findTargets(final long[] entries, final int count)
    {
        Arrays.fill(targets, 0);
        for (int i = 0; i < count; i++)
        {
            for (int pass = 0; pass < PASSES; pass++)
            {
                targets[slot(entries[i], pass)]++;
            }
        }
        int target = 0;
        for (int i = 0; i < targets.length; i++)
        {
            target = 0 == (i & DIGIT_MASK) ? 0 : target;
            final int next = target + targets[i];
            targets[i] = target;
            target = next;
        }
    }

    /** Move some entries to where the next digit of their hashes belongs. */
    private void sort(final long[] source)
    {
        final int count = (int)run.entryCount;
        final int end = Math.min(count, nextEntry + SORTED_PER_CYCLE);
        for (int i = nextEntry; i < end; i++)
        {
            spare[targets[slot(source[i], passes)]++] = source[i];
        }
        nextEntry = end;
        if (nextEntry == count)
        {
            final long[] result = spare;
            spare = sorted;
            sorted = result;
            nextEntry = 0;
            passes++;
        }
    }

    private static int slot(final long entry, final int pass)
    {
        return pass << DIGIT_BITS | (int)(entry >>> KeyIndexEntry.OFFSET_BITS + pass * DIGIT_BITS) & DIGIT_MASK;
    }

    /** With one system call. If it finds no room, the next one starts with the same block. */
    private void writeBlocks()
    {
        final long firstBlock = blocks();
        final int end = (int)Math.min(run.entryCount, nextEntry + BLOCKS_PER_CYCLE * KeyIndexBlock.ENTRIES);
        slice.clear();
        for (int from = nextEntry; from < end; from += KeyIndexBlock.ENTRIES)
        {
            block.fill(sorted, from, Math.min(end - from, KeyIndexBlock.ENTRIES));
            block.write(slice, run.beginPosition, from / KeyIndexBlock.ENTRIES);
        }
        if (nextEntry < end)
        {
            file.write(KeyIndexBlock.position(firstBlock), slice.flip());
            nextEntry = end;
        }
    }

    private long blocks()
    {
        return (nextEntry + KeyIndexBlock.ENTRIES - 1) / KeyIndexBlock.ENTRIES;
    }

    /** Header and name are not forced: after a power loss the file is whole, unfinished or missing. */
    private SortedRun finish()
    {
        SortedRun.writeHeader(file, run, segmentLength);
        final Path path = file.path();
        file.close();
        file = null;
        run = null;
        return SortedRun.open(files, path, segmentLength, readBlock);
    }
}
