package io.perigee.journal.record;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** The start of each row in the body of a {@link RecordType#LEASES} record, which names the group and the queue. */
public final class LeaseRows
{
    /** Length of a row in bytes. */
    public static final int LENGTH = 32;

    private LeaseRows()
    {
    }

    public static int groupId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row, LITTLE_ENDIAN);
    }

    public static int topicId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + Integer.BYTES, LITTLE_ENDIAN);
    }

    public static int queueId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + 2 * Integer.BYTES, LITTLE_ENDIAN);
    }
}
