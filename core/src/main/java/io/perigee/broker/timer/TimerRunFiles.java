package io.perigee.broker.timer;

import io.perigee.journal.JournalContext;
import io.perigee.journal.index.TimerFile;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes and searches the files of runs. The header is written after the blocks are forced, so a crash leaves a whole
 * file or one without a header. Part of the {@link TimerIndex}.
 */
final class TimerRunFiles
{
    private final StorageIo storageIo;
    private final Path directory;
    private final TimerFile blocks = new TimerFile();
    private final TimerKey key = new TimerKey();

    TimerRunFiles(final JournalContext context)
    {
        storageIo = context.storageIo();
        directory = context.get(JournalContext.DIRECTORY).resolve(DirectoryLayout.TIMERS);
    }

    /** Start positions of the stored runs. */
    List<Long> list()
    {
        return storageIo.list(directory).stream().map(PositionName::parse).filter((start) -> start >= 0).toList();
    }

    Path path(final long startPosition)
    {
        return directory.resolve(PositionName.of(startPosition));
    }

    void delete(final long startPosition)
    {
        storageIo.delete(path(startPosition));
    }

    /** Write the keys of a run, which stay in its memory. */
    void write(final TimerRun run)
    {
        final TimerFile.Header header = run.newHeader();
        run.keys.sort();
        run.header = header;
        storageIo.createDirectories(directory, false);
        delete(run.startPosition);
        try (StorageFile file = storageIo.create(path(run.startPosition)))
        {
            for (int block = 0; block < header.blockCount(); block++)
            {
                for (int i = 0; i < header.keyCount(block); i++)
                {
                    run.keys.get(block * TimerFile.KEYS_PER_BLOCK + i, key);
                    blocks.key(i).putLong(key.dueMs).putLong(key.order).putLong(key.rank);
                }
                blocks.writeBlock(file, header, block);
            }

            file.force(0, file.lengthBytes());
            blocks.writeHeader(file, header);
        }
    }

    /** Read the header of a stored run; null if it is damaged. */
    TimerRun open(final long startPosition)
    {
        try (StorageFile file = storageIo.openForReading(path(startPosition)))
        {
            final TimerFile.Header header = blocks.readHeader(file, startPosition);
            return null == header ? null : new TimerRun(header);
        }
        catch (final JournalException unreadable)
        {
            return null;
        }
    }

    /** Offer the keys of a stored run to a load, until it takes no more; returns false if the file is damaged. */
    boolean search(final TimerRun run, final TimerLoad load)
    {
        final boolean isKnown = !load.from.isBefore(run.searchedKey);
        if (isKnown && !run.nextKey.isBefore(load.keys.limit))
        {
            load.keys.add(run.nextKey);
            return true;
        }

        try (StorageFile file = storageIo.openForReading(path(run.startPosition)))
        {
            final int block = isKnown && !run.nextKey.isBefore(load.from) ? run.nextBlock :
                findBlock(file, run, isKnown ? run.nextBlock : 0, load.from);
            return block >= 0 && offerKeys(file, run, block, load);
        }
        catch (final JournalException unreadable)
        {
            return false;
        }
    }

    /** The first block that has a key which is not before another one, or the number of blocks; -1 if one is bad. */
    private int findBlock(final StorageFile file, final TimerRun run, final int firstBlock, final TimerKey from)
    {
        int low = firstBlock;
        int high = run.header.blockCount();
        // A search usually continues where the last one has started.
        for (int block = low; low < high; block = (low + high) / 2)
        {
            if (!blocks.readBlock(file, run.header, block))
            {
                return -1;
            }
            final boolean isBefore = key(run.header.keyCount(block) - 1).isBefore(from);
            low = isBefore ? block + 1 : low;
            high = isBefore ? high : block;
        }
        return low;
    }

    private boolean offerKeys(final StorageFile file, final TimerRun run, final int firstBlock, final TimerLoad load)
    {
        boolean isFirst = true;
        run.searchedKey.set(load.from);
        run.nextKey.setBefore(Long.MAX_VALUE);
        run.nextBlock = firstBlock;
        for (int block = firstBlock; block < run.header.blockCount(); block++)
        {
            if (!blocks.readBlock(file, run.header, block))
            {
                return false;
            }
            for (int i = 0; i < run.header.keyCount(block); i++)
            {
                if (!key(i).isBefore(load.from) && isFirst)
                {
                    isFirst = false;
                    run.nextKey.set(key);
                }
                if (!load.offer(key))
                {
                    return true;
                }
            }
        }
        return true;
    }

    private TimerKey key(final int index)
    {
        final ByteBuffer bytes = blocks.key(index);
        return key.set(bytes.getLong(), bytes.getLong(), bytes.getLong());
    }
}
