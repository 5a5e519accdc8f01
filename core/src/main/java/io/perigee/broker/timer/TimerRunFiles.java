package io.perigee.broker.timer;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Writes and searches the files of runs. The header is written after the blocks are forced, so a crash leaves a whole
 * file or one without a header. Part of the {@link TimerIndex}.
 * <pre>
 *   header  CRC32C i32, magic i32, end position i64, position i64 and CRC i32 of the last record, number of keys i32
 *   block   CRC32C i32, zero i32, 170 keys or the rest: due time i64, order i64, rank i64
 * </pre>
 * A CRC32C covers the start position of the run, the number of its block (-1 for the header), and the bytes after it.
 * That of a block also covers the CRC of the last record.
 */
final class TimerRunFiles
{
    private static final int MAGIC = 0x31544750;
    private static final int HEADER_LENGTH = 32;
    private static final int HEADER_BLOCK = -1;
    private static final int KEY_LENGTH = 3 * Long.BYTES;
    private static final int KEYS_PER_BLOCK = 170;
    private static final int BLOCK_LENGTH = Long.BYTES + KEYS_PER_BLOCK * KEY_LENGTH;

    private final StorageIo storageIo;
    private final Path directory;
    private final ByteBuffer bytes = ByteBuffer.allocate(BLOCK_LENGTH).order(LITTLE_ENDIAN);
    private final ByteBuffer seed = ByteBuffer.allocate(2 * Long.BYTES).order(LITTLE_ENDIAN);
    private final CRC32C crc32c = new CRC32C();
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
        run.keys.sort();
        run.count = run.keys.size();
        storageIo.createDirectories(directory, false);
        delete(run.startPosition);
        try (StorageFile file = storageIo.create(path(run.startPosition)))
        {
            for (int block = 0; block < blockCount(run); block++)
            {
                bytes.clear().putLong(0);
                for (int i = 0; i < keyCount(run, block); i++)
                {
                    run.keys.get(block * KEYS_PER_BLOCK + i, key);
                    bytes.putLong(key.dueMs).putLong(key.order).putLong(key.rank);
                }
                write(file, run, block);
            }
            file.force(0, file.lengthBytes());
            bytes.clear().putInt(0).putInt(MAGIC).putLong(run.endPosition).putLong(run.lastPosition)
                .putInt(run.lastCrc).putInt(run.count);
            write(file, run, HEADER_BLOCK);
        }
    }

    /** Read the header of a stored run; null if it is damaged. */
    TimerRun open(final long startPosition)
    {
        final TimerRun run = new TimerRun(startPosition);
        try (StorageFile file = storageIo.openForReading(path(startPosition)))
        {
            if (!isRead(file, run, HEADER_BLOCK) || MAGIC != bytes.position(Integer.BYTES).getInt())
            {
                return null;
            }
        }
        catch (final JournalException unreadable)
        {
            return null;
        }

        run.endPosition = bytes.getLong();
        run.lastPosition = bytes.getLong();
        run.lastCrc = bytes.getInt();
        run.count = bytes.getInt();
        return run;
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
        int high = blockCount(run);
        // A search usually continues where the last one has started.
        for (int block = low; low < high; block = (low + high) / 2)
        {
            if (!isRead(file, run, block))
            {
                return -1;
            }
            final boolean isBefore = key(keyCount(run, block) - 1).isBefore(from);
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
        for (int block = firstBlock; block < blockCount(run); block++)
        {
            if (!isRead(file, run, block))
            {
                return false;
            }
            for (int i = 0; i < keyCount(run, block); i++)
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
        bytes.position(Long.BYTES + index * KEY_LENGTH);
        return key.set(bytes.getLong(), bytes.getLong(), bytes.getLong());
    }

    private void write(final StorageFile file, final TimerRun run, final int block)
    {
        bytes.flip();
        file.write(offset(block), bytes.putInt(0, checksum(run, block)));
    }

    private boolean isRead(final StorageFile file, final TimerRun run, final int block)
    {
        final int length = HEADER_BLOCK == block ? HEADER_LENGTH : Long.BYTES + keyCount(run, block) * KEY_LENGTH;
        return length == file.read(offset(block), bytes.clear().limit(length)) &&
            checksum(run, block) == bytes.getInt(0);
    }

    private int checksum(final TimerRun run, final int block)
    {
        seed.clear().putLong(run.startPosition).putInt(block).putInt(HEADER_BLOCK == block ? 0 : run.lastCrc);
        crc32c.reset();
        crc32c.update(seed.flip());
        crc32c.update(bytes.array(), Integer.BYTES, bytes.limit() - Integer.BYTES);
        return (int)crc32c.getValue();
    }

    private static long offset(final int block)
    {
        return HEADER_BLOCK == block ? 0 : HEADER_LENGTH + (long)block * BLOCK_LENGTH;
    }

    private static int blockCount(final TimerRun run)
    {
        return (run.count + KEYS_PER_BLOCK - 1) / KEYS_PER_BLOCK;
    }

    private static int keyCount(final TimerRun run, final int block)
    {
        return Math.min(KEYS_PER_BLOCK, run.count - block * KEYS_PER_BLOCK);
    }
}
