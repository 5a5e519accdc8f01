package io.perigee.journal.upgrade;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Copies the key index of a segment whose messages have kept their positions, so that searches need not wait for a
 * rebuild. The layout is unchanged, but the header names a record by its checksum. The broker checks each block when it
 * reads it, and rebuilds what is damaged or missing.
 */
final class KeyIndexConverter
{
    private static final int END_POSITION_OFFSET = 16;
    private static final int LAST_POSITION_OFFSET = 56;
    private static final int LAST_CRC_OFFSET = 64;
    private static final int HEADER_CRC_OFFSET = 72;

    private final StorageIo storageIo;
    private final Path oldDirectory;
    private final Path newDirectory;
    private final int segmentLength;
    private final ByteBuffer header = ByteBuffer.allocate(StoragePages.PAGE_LENGTH).order(ByteOrder.LITTLE_ENDIAN);

    KeyIndexConverter(
        final StorageIo storageIo, final Path oldDirectory, final Path newDirectory, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.oldDirectory = oldDirectory;
        this.newDirectory = newDirectory;
        this.segmentLength = segmentLength;
    }

    /** Copy and force the file of a full segment, if one file covers all of it. */
    void convert(final long start)
    {
        final Path name = Path.of(DirectoryLayout.KEY_INDEX, PositionName.of(start));
        if (!storageIo.exists(oldDirectory.resolve(name)))
        {
            return;
        }
        try (StorageFile old = storageIo.openForReading(oldDirectory.resolve(name)))
        {
            if (header.capacity() == old.read(0, header.clear()) && convertHeader(start))
            {
                try (StorageFile converted = storageIo.create(newDirectory.resolve(name)))
                {
                    converted.write(0, header.clear());
                    UpgradeDirectory.copy(old, converted, header.capacity());
                }
            }
        }
    }

    private boolean convertHeader(final long start)
    {
        if (checksum() != header.getInt(HEADER_CRC_OFFSET) ||
            start + segmentLength != header.getLong(END_POSITION_OFFSET))
        {
            return false;
        }
        final long lastPosition = header.getLong(LAST_POSITION_OFFSET);
        if (lastPosition < 0)
        {
            return true;
        }
        if (start != (lastPosition & -segmentLength) ||
            header.getInt(LAST_CRC_OFFSET) != crcOfRecord(oldDirectory, start, lastPosition))
        {
            return false;
        }
        header.putInt(LAST_CRC_OFFSET, crcOfRecord(newDirectory, start, lastPosition));
        header.putInt(HEADER_CRC_OFFSET, checksum());
        return true;
    }

    private int crcOfRecord(final Path directory, final long start, final long position)
    {
        final ByteBuffer crc = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (StorageFile segment =
            storageIo.openForReading(directory.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(start))))
        {
            segment.read(position - start + RecordLayout.CRC_OFFSET, crc);
        }
        return crc.getInt(0);
    }

    private int checksum()
    {
        final CRC32C crc32c = new CRC32C();
        crc32c.update(header.array(), 0, HEADER_CRC_OFFSET);
        return (int)crc32c.getValue();
    }
}
