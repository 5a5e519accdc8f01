package io.perigee.broker.metadata;

import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.storage.JournalException;
import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Reads the rows of a snapshot, field by field. Safe for arbitrary input: a table gets a field or an exception.
 */
public final class RowReader
{
    private static final int MAX_NAME_LENGTH = 127;

    private final Metadata metadata;
    private final int contentLength;
    private DirectBuffer buffer;
    /** Of the buffer in the file. */
    private long sliceOffset = Snapshot.HEADER_LENGTH;
    private int row;
    private int next;
    private int end;

    /**
     * @param metadata      with empty tables.
     * @param contentLength of all rows.
     */
    public RowReader(final Metadata metadata, final int contentLength)
    {
        this.metadata = metadata;
        this.contentLength = contentLength;
    }

    /**
     * Give the next slice of whole rows to the tables.
     *
     * @throws JournalException of kind INVALID that names a row that is not valid, or that only a newer version knows.
     */
    public void read(final DirectBuffer slice)
    {
        buffer = slice;
        sliceOffset += end;
        end = 0;
        while (end < slice.capacity())
        {
            row = end;
            check(slice.capacity() - row >= RowWriter.HEADER_LENGTH);
            final int length = buffer.getInt(row, LITTLE_ENDIAN);
            check(length >= RowWriter.HEADER_LENGTH && length <= slice.capacity() - row);
            next = row + RowWriter.HEADER_LENGTH;
            end = row + length;

            final int version = buffer.getShort(row + RowWriter.VERSION_OFFSET, LITTLE_ENDIAN);
            if (0 != version || !metadata.readRow(this))
            {
                throw new JournalException(JournalException.Kind.INVALID,
                    "the row at byte " + (sliceOffset + row) + " has the type " + type() + " in version " + version +
                    ", which this version of Perigee does not support: start the version that wrote it");
            }
            check(!hasMore());
        }
    }

    /** Length of all rows. It bounds the memory that a row may claim for later ones. */
    public int contentLength()
    {
        return contentLength;
    }

    public int type()
    {
        return buffer.getShort(row + RowWriter.TYPE_OFFSET, LITTLE_ENDIAN);
    }

    public int id()
    {
        return buffer.getInt(row + RowWriter.ID_OFFSET, LITTLE_ENDIAN);
    }

    /** Whether the row has another field. */
    public boolean hasMore()
    {
        return next < end;
    }

    public int getInt()
    {
        return buffer.getInt(take(Integer.BYTES), LITTLE_ENDIAN);
    }

    public long getLong()
    {
        return buffer.getLong(take(Long.BYTES), LITTLE_ENDIAN);
    }

    /** The rest of the row. */
    public byte[] getBytes()
    {
        final byte[] bytes = new byte[end - next];
        buffer.getBytes(take(bytes.length), bytes);

        return bytes;
    }

    /** The rest of the row. */
    public String getName()
    {
        check(end - next <= MAX_NAME_LENGTH);
        return new String(getBytes(), StandardCharsets.UTF_8);
    }

    /** Refuse the snapshot unless a condition holds for this row. */
    public void check(final boolean isValid)
    {
        if (!isValid)
        {
            throw new JournalException(JournalException.Kind.INVALID,
                "the row at byte " + (sliceOffset + row) + " of the metadata is not valid");
        }
    }

    private int take(final int length)
    {
        check(length <= end - next);
        next += length;

        return next - length;
    }
}
