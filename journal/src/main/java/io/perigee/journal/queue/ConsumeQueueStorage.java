package io.perigee.journal.queue;

import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the files of all consume queues share: a bound on those that are open, and which must be forced. Owned by
 * housekeeping.
 * <p>
 * A file is closed without a force, so the kernel may forget a failed write-back. That loses nothing: checks are
 * computed in memory, and a block that does not match its check is rebuilt from the log.
 */
final class ConsumeQueueStorage
{
    /** Files that are open at once, however many queues there are. */
    static final int MAX_OPEN_FILES = 512;
    /** Most blocks of one write. */
    static final int BLOCKS_PER_WRITE = 64;
    /** With sync flush, acknowledgements wait behind each force of the disk, so none may be long. */
    static final int SYNC_FORCE_LENGTH = 128 * 1024;

    /** Open files take at most this part of the files that the process may open. */
    private static final int LIMIT_DIVISOR = 4;

    private final StorageIo storageIo;
    private final Path root;
    private final int fileEntries;
    private final int capacity;
    private final int maxUnforcedLength;
    private final LinkedHashMap<ConsumeQueueFile, StorageFile> openFiles = new LinkedHashMap<>(16, 0.75f, true);
    private final ArrayDeque<ConsumeQueueFile> changedFiles = new ArrayDeque<>();
    private final LinkedHashSet<Path> changedDirectories = new LinkedHashSet<>();
    /** Directories whose names are forced with the next round, or were. */
    private final Set<Path> knownDirectories = new HashSet<>();
    private final ConsumeQueueBlockLoader loader = new ConsumeQueueBlockLoader();
    private final ByteBuffer block = ByteBuffer.allocateDirect(ConsumeQueuePage.LENGTH);
    private final UnsafeBuffer shortForms = new UnsafeBuffer(block);
    private final AtomicLong damagedBlocks = new AtomicLong();
    private ByteBuffer blocks;
    private int filesToForce = -1;

    ConsumeQueueStorage(final StorageIo storageIo, final Path root, final int fileEntries, final boolean isSync)
    {
        this.maxUnforcedLength = isSync ? SYNC_FORCE_LENGTH : Integer.MAX_VALUE;
        this.storageIo = storageIo;
        this.root = root;
        this.fileEntries = fileEntries;
        capacity = capacity(storageIo.openFileLimit());
    }

    static int capacity(final long openFileLimit)
    {
        return (int)Math.min(MAX_OPEN_FILES, openFileLimit / LIMIT_DIVISOR);
    }

    StorageIo storageIo()
    {
        return storageIo;
    }

    int fileEntries()
    {
        return fileEntries;
    }

    /** Bytes of a file after which it is forced without waiting for the next round. */
    int maxUnforcedLength()
    {
        return maxUnforcedLength;
    }

    ConsumeQueueBlockLoader loader()
    {
        return loader;
    }

    /** Counts the blocks that did not match their checks. Any agent. */
    AtomicLong damagedBlocks()
    {
        return damagedBlocks;
    }

    /** Scratch memory for a block. */
    ByteBuffer block()
    {
        return block.clear();
    }

    /** Scratch memory for {@link #BLOCKS_PER_WRITE}. */
    ByteBuffer blocks()
    {
        blocks = null == blocks ? ByteBuffer.allocateDirect(BLOCKS_PER_WRITE * ConsumeQueuePage.LENGTH) : blocks;
        return blocks.clear();
    }

    /**
     * Put the shortest form of a full page at an offset into the {@link #blocks()}.
     *
     * @return its length; that of a page if it has no short form, and then the bytes at the offset are undefined.
     */
    int encodeShort(final ConsumeQueuePage page, final int offset)
    {
        shortForms.wrap(blocks);
        if (ConsumeQueueRuns.encode(page.buffer(), shortForms, offset))
        {
            return ConsumeQueueRuns.LENGTH;
        }
        return ConsumeQueuePacking.encode(page.buffer(), shortForms, offset) ?
            ConsumeQueuePacking.LENGTH : ConsumeQueuePage.LENGTH;
    }

    /** Open a file, which may close the one that was not used for the longest time. */
    StorageFile open(final ConsumeQueueFile file)
    {
        StorageFile opened = openFiles.get(file);
        if (null == opened)
        {
            opened = openOrCreate(file.path());
            openFiles.put(file, opened);
            if (openFiles.size() > capacity)
            {
                close(openFiles.keySet().iterator().next());
            }
        }
        return opened;
    }

    void close(final ConsumeQueueFile file)
    {
        final StorageFile opened = openFiles.remove(file);
        if (null != opened)
        {
            file.closing();
            opened.close();
        }
    }

    /** Open a file, or create it with the directories that it needs. */
    StorageFile openOrCreate(final Path path)
    {
        if (storageIo.exists(path))
        {
            return storageIo.open(path);
        }
        final Path directory = path.getParent();
        // An existing directory may be new, too, if the process before was killed. The log has forced the highest.
        for (Path known = directory; !known.equals(root) && knownDirectories.add(known); known = known.getParent())
        {
            changedDirectories.add(known.getParent());
        }
        storageIo.createDirectories(directory, false);
        changedDirectories.add(directory);
        return storageIo.create(path);
    }

    void delete(final Path path)
    {
        if (storageIo.exists(path))
        {
            storageIo.delete(path);
            changedDirectories.add(path.getParent());
        }
    }

    /** Delete a directory with the files that it holds. */
    void deleteDirectory(final Path directory)
    {
        storageIo.list(directory).forEach((name) -> storageIo.delete(directory.resolve(name)));
        delete(directory);
        changedDirectories.remove(directory);
        knownDirectories.remove(directory);
    }

    /** Force a file with the next round. */
    void changed(final ConsumeQueueFile file)
    {
        changedFiles.addLast(file);
    }

    /** Force one of the files that had changed before the first call of a round; true if it was the last. */
    boolean force()
    {
        filesToForce = filesToForce < 0 ? changedFiles.size() : filesToForce;
        if (filesToForce > 0)
        {
            changedFiles.peekFirst().force();
            changedFiles.removeFirst();
            filesToForce--;
        }
        else if (!changedDirectories.isEmpty())
        {
            final Path directory = changedDirectories.iterator().next();
            storageIo.forceDirectory(directory);
            changedDirectories.remove(directory);
        }
        final boolean isDone = 0 == filesToForce && changedDirectories.isEmpty();
        filesToForce = isDone ? -1 : filesToForce;
        return isDone;
    }

    void close()
    {
        for (final Map.Entry<ConsumeQueueFile, StorageFile> opened : openFiles.entrySet())
        {
            opened.getKey().closing();
            opened.getValue().close();
        }
        openFiles.clear();
    }
}
