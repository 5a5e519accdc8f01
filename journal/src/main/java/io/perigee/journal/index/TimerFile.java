package io.perigee.journal.index;

import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Reads and writes the header and the blocks of a file of the timer index, through one buffer. For one thread.
 * <pre>
 *   header  CRC32C i32, magic i32, end position i64, position i64 and CRC i32 of the last record, number of keys i32
 *   block   CRC32C i32, zero i32, 170 keys or the rest: due time i64, order i64, rank i64
 * </pre>
 * A CRC32C covers the start position of the run, the number of its block (-1 for the header), and the bytes after it.
 * That of a block also covers the CRC of the last record.
 */
public final class TimerFile
{
    public static final int KEYS_PER_BLOCK = 170;

    private static final int MAGIC = 0x31544750;
    private static final int HEADER_LENGTH = 32;
    private static final int HEADER_BLOCK = -1;
    private static final int KEY_LENGTH = 3 * Long.BYTES;
    private static final int BLOCK_LENGTH = Long.BYTES + KEYS_PER_BLOCK * KEY_LENGTH;

    private final ByteBuffer bytes = ByteBuffer.allocate(BLOCK_LENGTH).order(LITTLE_ENDIAN);
    private final ByteBuffer seed = ByteBuffer.allocate(2 * Long.BYTES).order(LITTLE_ENDIAN);
    private final CRC32C crc32c = new CRC32C();

    /**
     * Describes a file.
     *
     * @param startPosition of the part of the log whose keys it has, and the name of the file.
     * @param endPosition   of that part.
     * @param lastPosition  of its last record.
     * @param lastCrc       of that record.
     * @param count         of the keys.
     */
    public record Header(long startPosition, long endPosition, long lastPosition, int lastCrc, int count)
    {
        public int blockCount()
        {
            return (count + KEYS_PER_BLOCK - 1) / KEYS_PER_BLOCK;
        }

        public int keyCount(final int block)
        {
            return Math.min(KEYS_PER_BLOCK, count - block * KEYS_PER_BLOCK);
        }
    }

    /** The buffer, at a key of the block that was read last or is written next. */
    public ByteBuffer key(final int index)
    {
        return bytes.clear().position(Long.BYTES + index * KEY_LENGTH);
    }

    public void writeBlock(final StorageFile file, final Header header, final int block)
    {
        bytes.clear().putLong(0, 0).limit(length(header, block));
        file.write(offset(block), bytes.putInt(0, checksum(header.startPosition, block, header.lastCrc)));
    }

    public void writeHeader(final StorageFile file, final Header header)
    {
        bytes.clear().putInt(0).putInt(MAGIC).putLong(header.endPosition).putLong(header.lastPosition)
            .putInt(header.lastCrc).putInt(header.count).flip();
        file.write(0, bytes.putInt(0, checksum(header.startPosition, HEADER_BLOCK, 0)));
    }

    /** Returns null if it is damaged or not written yet. */
    public Header readHeader(final StorageFile file, final long startPosition)
    {
        final boolean isValid = HEADER_LENGTH == file.read(0, bytes.clear().limit(HEADER_LENGTH)) &&
            checksum(startPosition, HEADER_BLOCK, 0) == bytes.rewind().getInt() && MAGIC == bytes.getInt();

        return isValid ?
            new Header(startPosition, bytes.getLong(), bytes.getLong(), bytes.getInt(), bytes.getInt()) : null;
    }

    /** Returns false if the block is damaged. */
    public boolean readBlock(final StorageFile file, final Header header, final int block)
    {
        final int length = length(header, block);
        return length == file.read(offset(block), bytes.clear().limit(length)) &&
            checksum(header.startPosition, block, header.lastCrc) == bytes.getInt(0);
    }

    /** The first damage of a file; null if it is whole, is still being written, or was deleted. */
    public KeyIndexFileCheck.Damage check(final StorageIo storageIo, final Path path, final long startPosition)
    {
        try (StorageFile file = storageIo.openForReading(path))
        {
            // The header is written last.
            if (file.read(0, bytes.clear().putLong(0, 0).limit(Long.BYTES)) <= 0 || 0 == bytes.getLong(0))
            {
                return null;
            }

            final Header header = readHeader(file, startPosition);
            for (int block = 0; null != header && block < header.blockCount(); block++)
            {
                if (!readBlock(file, header, block))
                {
                    return new KeyIndexFileCheck.Damage(
                        offset(block), length(header, block), "the block does not match its checksum");
                }
            }

            return null == header ? new KeyIndexFileCheck.Damage(0, HEADER_LENGTH, "the header is damaged") : null;
        }
        catch (final JournalException ex)
        {
            return storageIo.exists(path) ? new KeyIndexFileCheck.Damage(0, 0, "the file cannot be read") : null;
        }
    }

    private int checksum(final long startPosition, final int block, final int lastCrc)
    {
        seed.clear().putLong(startPosition).putInt(block).putInt(lastCrc);
        crc32c.reset();
        crc32c.update(seed.flip());
        crc32c.update(bytes.array(), Integer.BYTES, bytes.limit() - Integer.BYTES);
        return (int)crc32c.getValue();
    }

    private static long offset(final int block)
    {
        return HEADER_LENGTH + (long)block * BLOCK_LENGTH;
    }

    private static int length(final Header header, final int block)
    {
        return Long.BYTES + header.keyCount(block) * KEY_LENGTH;
    }
}
