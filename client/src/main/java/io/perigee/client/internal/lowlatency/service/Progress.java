package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.OutgoingMessage;
import io.perigee.protocol.ProgressLayout;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import static io.perigee.protocol.ProgressLayout.FIRST_OFFSET;
import static io.perigee.protocol.ProgressLayout.FORMAT;
import static io.perigee.protocol.ProgressLayout.HEADER_LENGTH;
import static io.perigee.protocol.ProgressLayout.ROW_LENGTH;
import static io.perigee.protocol.ProgressLayout.THROUGH_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Reads and writes the {@linkplain ProgressLayout progress message} of a step. Reusable. */
final class Progress
{
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final OutgoingMessage message = new OutgoingMessage().userFlag(FORMAT);
    private int count;

    void begin(final long tenure, final long firstNumber)
    {
        buffer.putLong(0, tenure, LITTLE_ENDIAN);
        buffer.putLong(FIRST_OFFSET, firstNumber, LITTLE_ENDIAN);
        count = 0;
    }

    void add(final long position, final long hash)
    {
        buffer.putLong(rowOffset(count), position, LITTLE_ENDIAN);
        buffer.putLong(rowOffset(count) + Long.BYTES, hash, LITTLE_ENDIAN);
        count++;
    }

    OutgoingMessage end(final long throughPosition)
    {
        buffer.putLong(THROUGH_OFFSET, throughPosition, LITTLE_ENDIAN);
        return message.body(buffer, 0, rowOffset(count));
    }

    /** Copy a body; false if it is not valid. */
    boolean read(final DirectBuffer source, final int offset, final int length)
    {
        if (!ProgressLayout.isValidLength(length))
        {
            return false;
        }
        buffer.putBytes(0, source, offset, length);
        count = (length - HEADER_LENGTH) / ROW_LENGTH;
        return firstNumber() >= 0;
    }

    long tenure()
    {
        return buffer.getLong(0, LITTLE_ENDIAN);
    }

    long throughPosition()
    {
        return buffer.getLong(THROUGH_OFFSET, LITTLE_ENDIAN);
    }

    /** Up to which the inputs must be read to check this step. */
    long lastPosition()
    {
        return ProgressLayout.lastPosition(buffer, 0, rowOffset(count));
    }

    long firstNumber()
    {
        return buffer.getLong(FIRST_OFFSET, LITTLE_ENDIAN);
    }

    int count()
    {
        return count;
    }

    long position(final int row)
    {
        return buffer.getLong(rowOffset(row), LITTLE_ENDIAN);
    }

    long hash(final int row)
    {
        return buffer.getLong(rowOffset(row) + Long.BYTES, LITTLE_ENDIAN);
    }

    private static int rowOffset(final int row)
    {
        return HEADER_LENGTH + row * ROW_LENGTH;
    }
}
