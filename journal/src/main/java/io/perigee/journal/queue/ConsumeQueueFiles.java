package io.perigee.journal.queue;

import io.perigee.journal.storage.PositionName;
import org.agrona.collections.ArrayUtil;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The files of one queue: {@code <20-digit number of the first byte>}. Written, opened and deleted by housekeeping,
 * read by any agent. A file is opened when it is needed for the first time, so that a start costs nothing.
 */
final class ConsumeQueueFiles
{
    private static final long NONE = -1;

    private final ConsumeQueueStorage storage;
    private final Path directory;
    private final int fileEntries;
    private final int seed;
    /** One after the other, without a gap. */
    private volatile ConsumeQueueFile[] files = new ConsumeQueueFile[0];
    private long endOffset = NONE;
    private boolean isTidy;
    private boolean isDeleted;

    ConsumeQueueFiles(final ConsumeQueueStorage storage, final Path directory, final String queueName)
    {
        this.storage = storage;
        this.directory = directory;
        this.fileEntries = storage.fileEntries();
        this.seed = ConsumeQueueChecksum.seedOf(queueName);
    }

    /** Any agent: read an entry; false if its file must be opened or its block rebuilt first. */
    boolean read(final long queueOffset, final ConsumeQueueEntry entry)
    {
        final ConsumeQueueFile file = fileOf(queueOffset);
        return null != file && entry.read(file, queueOffset);
    }

    /** Before any agent reads: the files should hold the entries between two offsets. */
    void restore(final long minOffset, final long restoredEndOffset)
    {
        endOffset = restoredEndOffset;
        final long first = minOffset / fileEntries;
        files = new ConsumeQueueFile[(int)((endOffset + fileEntries - 1) / fileEntries - first)];
        Arrays.setAll(files, (i) -> new ConsumeQueueFile(storage, directory, first + i, seed));
    }

    /** Offset up to which entries were written. */
    long endOffset()
    {
        return endOffset;
    }

    /** Read an entry, and open its file if it exists; false if the block must be rebuilt. */
    boolean openAndRead(final long queueOffset, final ConsumeQueueEntry entry)
    {
        if (exists(queueOffset))
        {
            openOrCreate(queueOffset);
        }
        return read(queueOffset, entry);
    }

    /** Offset before which a good block may lie, if that of an entry is not good. */
    long startOfMissing(final long queueOffset)
    {
        return queueOffset - queueOffset % (exists(queueOffset) ? ConsumeQueuePage.ENTRIES : fileEntries);
    }

    /** Whether the file of an entry was not deleted since. */
    boolean isNeeded(final long queueOffset)
    {
        return null != fileOf(queueOffset);
    }

    /**
     * Write entries of a page that are not in the files yet.
     *
     * @param page      that holds them.
     * @param toOffset  after the last of them.
     * @param minOffset of the queue: entries of a deleted file are left out.
     * @return false if their block must be rebuilt.
     */
    boolean append(final ConsumeQueuePage page, final long toOffset, final long minOffset)
    {
        endOffset = NONE == endOffset ? page.baseOffset() : endOffset;
        boolean isGood = true;
        if (endOffset < toOffset)
        {
            if (isWritable(minOffset))
            {
                isGood = openOrCreate(endOffset).append(page, endOffset, toOffset);
            }
            endOffset = toOffset;
        }
        return isGood;
    }

    /**
     * Write the next full blocks of a queue at once, up to the end of their file. The files must end with a full
     * block. Then each later one is whole in its page, as a page continues a block only after it was written.
     */
    void appendBlocks(final ConsumeQueue queue)
    {
        final long entries = Math.min(queue.maxOffset(), endOfLastFile()) - endOffset;
        final int count = (int)Math.min(ConsumeQueueStorage.BLOCKS_PER_WRITE, entries / ConsumeQueuePage.ENTRIES);
        if (count > 0 && isWritable(queue.minOffset()))
        {
            final long block = endOffset / ConsumeQueuePage.ENTRIES;
            endOffset += (long)openOrCreate(endOffset).appendBlocks(queue, block, count) * ConsumeQueuePage.ENTRIES;
        }
    }

    /** Write the block of an offset that was rebuilt. */
    void rewrite(final long queueOffset, final ByteBuffer content)
    {
        openOrCreate(queueOffset).rewrite(queueOffset / ConsumeQueuePage.ENTRIES, content);
    }

    /** Delete the files that hold entries before an offset only. */
    void trim(final long minOffset)
    {
        final ConsumeQueueFile[] all = files;
        int count = 0;
        while (count < all.length && (all[count].index() + 1) * fileEntries <= minOffset)
        {
            count++;
        }
        if (count > 0)
        {
            files = Arrays.copyOfRange(all, count, all.length);
            Arrays.stream(all, 0, count).forEach(ConsumeQueueFile::delete);
        }
    }

    /** Delete all files, also those that a crash has left, and write none any more. */
    void delete()
    {
        isDeleted = true;
        final ConsumeQueueFile[] all = files;
        files = new ConsumeQueueFile[0];
        Arrays.stream(all).forEach(ConsumeQueueFile::delete);
        storage.deleteDirectory(directory);
    }

    /** Whether the next entry has a file, or gets one. */
    private boolean isWritable(final long minOffset)
    {
        return !isDeleted && endOfLastFile() > minOffset;
    }

    private long endOfLastFile()
    {
        return (endOffset / fileEntries + 1) * fileEntries;
    }

    private ConsumeQueueFile openOrCreate(final long queueOffset)
    {
        if (!isTidy)
        {
            isTidy = true;
            deleteLeftovers();
        }
        ConsumeQueueFile file = fileOf(queueOffset);
        if (null == file)
        {
            file = new ConsumeQueueFile(storage, directory, queueOffset / fileEntries, seed);
            file.open(queueOffset);
            files = ArrayUtil.add(files, file);
        }
        else
        {
            file.open(endOffset);
        }
        return file;
    }

    /** Delete files that a crash has left: half deleted ones, and those of entries after the end. */
    private void deleteLeftovers()
    {
        for (final String name : storage.storageIo().list(directory))
        {
            final long position = PositionName.parse(name.replace(ConsumeQueueFile.CHECKS_SUFFIX, ""));
            if (position >= 0 && null == fileOf(position / ConsumeQueueEntry.LENGTH))
            {
                storage.delete(directory.resolve(name));
            }
        }
    }

    private boolean exists(final long queueOffset)
    {
        final ConsumeQueueFile file = fileOf(queueOffset);
        return null != file && storage.storageIo().exists(file.path());
    }

    private ConsumeQueueFile fileOf(final long queueOffset)
    {
        final ConsumeQueueFile[] all = files;
        final long slot = 0 == all.length ? NONE : queueOffset / fileEntries - all[0].index();
        return slot >= 0 && slot < all.length ? all[(int)slot] : null;
    }
}
