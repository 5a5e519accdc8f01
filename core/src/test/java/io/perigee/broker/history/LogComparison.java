package io.perigee.broker.history;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Compares the segments of two replicas byte for byte, without their durable marks.
 *
 * @param storageIo     of one replica.
 * @param directory     its data directory.
 * @param segmentLength of both.
 */
public record LogComparison(StorageIo storageIo, Path directory, int segmentLength)
{
    /**
     * Compare the segments that both have, up to a position that is durable at both.
     *
     * @return how many bytes are equal; negative, the complement of its position, if one differs.
     */
    public long compare(final LogComparison other, final long endPosition)
    {
        long equal = 0;
        for (long start = endPosition - 1 & -segmentLength; has(start) && other.has(start); start -= segmentLength)
        {
            final int length = (int)Math.min(segmentLength, endPosition - start);
            final int difference = Arrays.mismatch(read(start, length), other.read(start, length));
            if (difference >= 0)
            {
                return ~(start + difference);
            }
            equal += length;
        }
        return equal;
    }

    /** The file of the segment that starts at a position. */
    public Path segment(final long start)
    {
        return directory.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(start));
    }

    private boolean has(final long start)
    {
        return start >= 0 && storageIo.exists(segment(start));
    }

    private byte[] read(final long start, final int length)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        try (StorageFile file = storageIo.openForReading(segment(start)))
        {
            file.read(0, ByteBuffer.wrap(bytes.byteArray()));
        }
        for (long record = 0; record + RecordLayout.HEADER_LENGTH <= length;
            record += Math.max(RecordLayout.HEADER_LENGTH, RecordLayout.length(bytes, (int)record)))
        {
            bytes.putLong((int)record + RecordLayout.DURABLE_MARK_OFFSET, 0);
            if (RecordType.PADDING == RecordLayout.type(bytes, (int)record))
            {
                // It has no body. After a power loss its unused bytes can be older ones of the tail window.
                final int unused = (int)record + RecordLayout.HEADER_LENGTH;
                bytes.setMemory(unused, length - unused, (byte)0);
            }
        }
        return bytes.byteArray();
    }
}
