package io.perigee.transport.tls;

import io.perigee.transport.TransportResult;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.transport.tls.TlsLayout.HEADER_LENGTH;

/**
 * The frames of a link that are not encrypted yet: a ring from the link's writer to the thread that has its turn. An
 * entry never wraps; it continues in spare bytes after the end of the ring.
 */
final class Outbox
{
    private final AtomicLong head = new AtomicLong();
    private final AtomicLong tail = new AtomicLong();
    private final UnsafeBuffer buffer;
    private final int maxPlainLength;
    private final int capacity;
    private int claimedLength;
    private int entryNumber;

    Outbox(final int maxPlainLength, final int records)
    {
        this.maxPlainLength = maxPlainLength;
        capacity = BitUtil.findNextPositivePowerOfTwo(records * maxPlainLength);
        buffer = new UnsafeBuffer(new byte[capacity + maxPlainLength]);
    }

    int maxFrameLength()
    {
        return maxPlainLength - HEADER_LENGTH;
    }

    /** Bytes of the waiting entries. */
    int length()
    {
        final long start = head.get();
        return (int)(tail.get() - start);
    }

    /** Whether one record holds the waiting frames and a further one. */
    boolean fitsRecord(final int frameLength)
    {
        return positionAfter(frameLength) - head.get() <= maxPlainLength;
    }

    /** Returns the position after the frame, or BACK_PRESSURED. */
    long tryClaim(final int frameLength)
    {
        final long position = positionAfter(frameLength);
        claimedLength = frameLength;
        return position - head.get() <= capacity ? position : TransportResult.BACK_PRESSURED;
    }

    UnsafeBuffer buffer()
    {
        return buffer;
    }

    int claimedOffset()
    {
        return offset(tail.getPlain()) + HEADER_LENGTH;
    }

    void commit()
    {
        TlsLayout.putHeader(buffer, offset(tail.getPlain()), claimedLength, entryNumber++);
        tail.setRelease(positionAfter(claimedLength));
    }

    /** Move the entries for one record to the start of a buffer, and return their length. */
    int takeRecord(final UnsafeBuffer plain)
    {
        final long start = head.getPlain();
        final int limit = (int)Math.min(maxPlainLength, tail.get() - start);
        int length = copy(start, limit, plain, 0);
        length += copy(start + length, limit - length, plain, length);
        head.setRelease(start + length);
        return length;
    }

    /** Copy whole entries, up to a length and the end of the ring. */
    private int copy(final long position, final int limit, final UnsafeBuffer target, final int targetOffset)
    {
        final int offset = offset(position);
        int length = 0;
        while (length < limit && offset + length < capacity)
        {
            final int entryLength = TlsLayout.entryLength(TlsLayout.value(buffer, offset + length));
            if (length + entryLength > limit)
            {
                break;
            }
            length += entryLength;
        }
        target.putBytes(targetOffset, buffer, offset, length);
        return length;
    }

    private long positionAfter(final int frameLength)
    {
        return tail.getPlain() + TlsLayout.entryLength(frameLength);
    }

    private int offset(final long position)
    {
        return (int)position & capacity - 1;
    }
}
