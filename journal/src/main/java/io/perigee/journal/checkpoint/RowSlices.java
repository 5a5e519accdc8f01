package io.perigee.journal.checkpoint;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Regroups the content of a snapshot into slices of whole rows, each of which starts with its length. After an
 * impossible length the bytes are passed on as they are, for the handler to reject.
 */
final class RowSlices implements Consumer<ByteBuffer>
{
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final Consumer<DirectBuffer> handler;
    /** Of the content that the handler has not got yet. */
    private long remainingLength;
    private int length;

    RowSlices(final long contentLength, final Consumer<DirectBuffer> handler)
    {
        this.handler = handler;
        remainingLength = contentLength;
    }

    @Override
    public void accept(final ByteBuffer bytes)
    {
        buffer.putBytes(length, bytes, bytes.position(), bytes.remaining());
        length += bytes.remaining();

        final int end = length == remainingLength ? length : endOfRows();
        if (end > 0)
        {
            handler.accept(new UnsafeBuffer(buffer.byteArray(), 0, end));
            remainingLength -= end;
            length -= end;
            System.arraycopy(buffer.byteArray(), end, buffer.byteArray(), 0, length);
        }
    }

    private int endOfRows()
    {
        int end = 0;
        while (length - end >= Integer.BYTES)
        {
            final int rowLength = buffer.getInt(end, LITTLE_ENDIAN);
            if (rowLength < Integer.BYTES || rowLength > remainingLength - end)
            {
                return length;
            }
            if (rowLength > length - end)
            {
                break;
            }
            end += rowLength;
        }
        return end;
    }
}
