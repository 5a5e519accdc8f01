package io.perigee.journal.replica;

import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordVerifier;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Writes records of another replica over damaged ones, whether the log is open or not. A valid record is never
 * changed. Waits for the disk.
 */
public final class SegmentRepair implements AutoCloseable
{
    private final RecordVerifier verifier = new RecordVerifier();
    private final StorageIo storageIo;
    private final Path segments;
    private final int segmentLength;
    private StorageFile file;
    private int repairedCount;

    public SegmentRepair(final JournalContext context)
    {
        storageIo = context.storageIo();
        segments = context.get(JournalContext.DIRECTORY).resolve(DirectoryLayout.COMMIT_LOG);
        segmentLength = context.get(JournalContext.SEGMENT_LENGTH);
    }

    /**
     * Compare the next record of a stream with the stored one, and replace that if it is damaged.
     *
     * @return false if the repair is over: the damage has ended, or the stored log is another one.
     */
    public boolean repair(final RecordStream records)
    {
        final int offset = (int)(records.position() & segmentLength - 1);
        final Path path = segments.resolve(PositionName.of(records.position() - offset));
        if (null == file || !path.equals(file.path()))
        {
            close();
            if (!storageIo.exists(path))
            {
                return false;
            }
            file = storageIo.open(path);
        }

        final UnsafeBuffer stored = readValid(offset, records.position());
        if (null != stored)
        {
            // Recovery names the start of a batch that has damage further on.
            return 0 == repairedCount && RecordLayout.isBatchContinued(stored, 0) &&
                RecordLayout.crc(stored, 0) == RecordLayout.crc(records.buffer(), records.offset());
        }

        final byte[] record = new byte[records.length()];
        records.buffer().getBytes(records.offset(), record);
        file.write(offset, ByteBuffer.wrap(record));
        repairedCount++;
        return true;
    }

    public int repairedCount()
    {
        return repairedCount;
    }

    /** Make the repaired records durable. */
    @Override
    public void close()
    {
        if (null != file)
        {
            try (StorageFile repaired = file)
            {
                file = null;
                repaired.force(0, repaired.lengthBytes());
            }
        }
    }

    /** The stored record; null if it is damaged. */
    private UnsafeBuffer readValid(final int offset, final long position)
    {
        final int available = segmentLength - offset;
        final UnsafeBuffer header = read(offset, RecordLayout.HEADER_LENGTH);
        if (RecordDefect.NONE != RecordVerifier.verifyHeader(header, 0, available))
        {
            return null;
        }
        final UnsafeBuffer record = read(offset, RecordLayout.length(header, 0));
        final RecordDefect defect = verifier.verify(record, record.byteBuffer(), 0, available, position);
        return RecordDefect.NONE == defect ? record : null;
    }

    private UnsafeBuffer read(final int offset, final int length)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(offset, bytes);
        return new UnsafeBuffer(bytes);
    }
}
