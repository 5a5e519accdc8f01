package io.perigee.journal.index;

import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A run in a file: a header of one block, then blocks of sorted entries.
 * <pre>
 *    0  magic                 i32
 *    4  version               i32
 *    8  beginPosition         i64  first byte of the log that is indexed here; the name of the file
 *   16  endPosition           i64  after the last; in the same segment
 *   24  entryCount            i64
 *   32  segmentLength         i32
 *   36  entriesPerBlock       i32
 *   40  firstStoreTimestampMs i64
 *   48  lastStoreTimestampMs  i64
 *   56  lastRecordPosition    i64  last message that is indexed here, -1 if there is none
 *   64  lastRecordCrc         i32  its CRC, which identifies the log
 *   68  zero                  i32
 *   72  crc                   i32  CRC32C of [0, 72)
 *   76  zeros up to 4096
 * </pre>
 * The header is written when all blocks are durable, so a file with a valid header is complete. A run that has left
 * out damage has its end as the last record position, so that the next start rebuilds it.
 */
final class SortedRun extends KeyIndexRun implements AutoCloseable
{
    private static final int MAGIC = 0x31584750;
    private static final int VERSION = 1;
    private static final int CRC_OFFSET = 72;

    private final OpenFiles files;
    private final Path path;
    private final KeyIndexBlock block;

    private SortedRun(final OpenFiles files, final Path path, final KeyIndexBlock block, final UnsafeBuffer header)
    {
        super(header.getLong(8, LITTLE_ENDIAN));
        this.files = files;
        this.path = path;
        this.block = block;
        endPosition = header.getLong(16, LITTLE_ENDIAN);
        entryCount = header.getLong(24, LITTLE_ENDIAN);
        firstStoreTimestampMs = header.getLong(40, LITTLE_ENDIAN);
        lastStoreTimestampMs = header.getLong(48, LITTLE_ENDIAN);
        lastRecordPosition = header.getLong(56, LITTLE_ENDIAN);
        lastRecordCrc = header.getInt(64, LITTLE_ENDIAN);
    }

    /** Complete a file whose blocks are durable. */
    static void writeHeader(final StorageFile file, final KeyIndexRun run, final int segmentLength)
    {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(KeyIndexBlock.LENGTH);
        final UnsafeBuffer header = new UnsafeBuffer(bytes);
        header.putInt(0, MAGIC, LITTLE_ENDIAN);
        header.putInt(4, VERSION, LITTLE_ENDIAN);
        header.putLong(8, run.beginPosition, LITTLE_ENDIAN);
        header.putLong(16, run.endPosition, LITTLE_ENDIAN);
        header.putLong(24, run.entryCount, LITTLE_ENDIAN);
        header.putInt(32, segmentLength, LITTLE_ENDIAN);
        header.putInt(36, KeyIndexBlock.ENTRIES, LITTLE_ENDIAN);
        header.putLong(40, run.firstStoreTimestampMs, LITTLE_ENDIAN);
        header.putLong(48, run.lastStoreTimestampMs, LITTLE_ENDIAN);
        header.putLong(56, run.gapPosition < 0 ? run.lastRecordPosition : run.endPosition, LITTLE_ENDIAN);
        header.putInt(64, run.lastRecordCrc, LITTLE_ENDIAN);
        header.putInt(CRC_OFFSET, checksum(bytes), LITTLE_ENDIAN);
        bytes.clear();
        file.write(0, bytes);
    }

    /**
     * Open a file.
     *
     * @param files         to open it with, now and for each search.
     * @param path          of the file.
     * @param segmentLength of the log in bytes.
     * @param block         to read with.
     * @return null if it is not a complete run of such a log.
     */
    public static SortedRun open(
        final OpenFiles files, final Path path, final int segmentLength, final KeyIndexBlock block)
    {
        final StorageFile file = files.get(path);
        final ByteBuffer bytes = ByteBuffer.allocate(KeyIndexBlock.LENGTH);
        final UnsafeBuffer header = new UnsafeBuffer(bytes);
        final boolean isValid = KeyIndexBlock.LENGTH == file.read(0, bytes) &&
            MAGIC == header.getInt(0, LITTLE_ENDIAN) &&
            VERSION == header.getInt(4, LITTLE_ENDIAN) &&
            header.getInt(CRC_OFFSET, LITTLE_ENDIAN) == checksum(bytes) &&
            segmentLength == header.getInt(32, LITTLE_ENDIAN) &&
            KeyIndexBlock.ENTRIES == header.getInt(36, LITTLE_ENDIAN) &&
            path.getFileName().toString().equals(PositionName.of(header.getLong(8, LITTLE_ENDIAN)));
        if (isValid)
        {
            final SortedRun index = new SortedRun(files, path, block, header);
            if (index.isPlausible(segmentLength, file.lengthBytes()))
            {
                return index;
            }
        }
        files.close(path);
        return null;
    }

    /** Whether a process has ended while it wrote the file. It has no header yet, which is no damage. */
    static boolean isUnfinished(final StorageIo storageIo, final Path path)
    {
        try (StorageFile file = storageIo.openForReading(path))
        {
            final ByteBuffer bytes = ByteBuffer.allocate(CRC_OFFSET);
            file.read(0, bytes);
            return bytes.flip().mismatch(ByteBuffer.allocate(bytes.limit())) < 0;
        }
    }

    private boolean isPlausible(final int segmentLength, final long fileLength)
    {
        final long segmentEnd = (beginPosition & -segmentLength) + segmentLength;
        return beginPosition >= 0 && endPosition > beginPosition && endPosition <= segmentEnd &&
            entryCount >= 0 && fileLength == KeyIndexBlock.position(blockCount());
    }

    Path path()
    {
        return path;
    }

    /** Read all blocks; -1 if each matches its checksum. */
    long firstDamagedBlock()
    {
        return LongStream.range(0, blockCount()).filter((number) -> !load(number)).findFirst().orElse(-1);
    }

    @Override
    long floor(final long hash, final long bound)
    {
        long low = 0;
        long high = blockCount() - 1;
        long found = KeyIndexEntry.NONE;
        while (low <= high)
        {
            final long middle = low + high >>> 1;
            if (!load(middle))
            {
                return DAMAGED;
            }
            if (block.get(0) > bound)
            {
                high = middle - 1;
            }
            else
            {
                found = floorInBlock(bound);
                if (found < block.get(block.count() - 1))
                {
                    break;
                }
                low = middle + 1;
            }
        }
        return KeyIndexEntry.isOf(found, hash) ? found : KeyIndexEntry.NONE;
    }

    @Override
    public void close()
    {
        block.clear();
        files.close(path);
    }

    private long floorInBlock(final long bound)
    {
        int low = 0;
        int high = block.count();
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (block.get(middle) <= bound)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return block.get(low - 1);
    }

    private boolean load(final long number)
    {
        final long before = number * KeyIndexBlock.ENTRIES;
        final StorageFile file = files.find(path);
        return null != file &&
            block.load(this, file, number, (int)Math.min(KeyIndexBlock.ENTRIES, entryCount - before));
    }

    private long blockCount()
    {
        return entryCount / KeyIndexBlock.ENTRIES + (0 == entryCount % KeyIndexBlock.ENTRIES ? 0 : 1);
    }

    private static int checksum(final ByteBuffer bytes)
    {
        final CRC32C crc32c = new CRC32C();
        bytes.clear().limit(CRC_OFFSET);
        crc32c.update(bytes);
        return (int)crc32c.getValue();
    }
}
