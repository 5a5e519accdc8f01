package io.perigee.client.internal.lowlatency.publish;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies of the unanswered sends of an idempotent publisher: each is its first frame, with the whole payload. They lie
 * in one buffer, which is used again and again; it doubles as long as the sends in flight need more, up to a limit.
 */
final class SendCopies
{
    /** Longest payload, so that the buffer has room for any message. */
    static final int MAX_PAYLOAD_LENGTH = 512 * 1024 * 1024;

    private static final int INITIAL_LENGTH = 64 * 1024;
    /** The buffer grows beyond this length for a single message only. */
    private static final int LENGTH_LIMIT = 16 * 1024 * 1024;
    /** A buffer up to this length is not worth shrinking. */
    private static final int KEPT_LENGTH = 1024 * 1024;

    private UnsafeBuffer buffer = new UnsafeBuffer(new byte[INITIAL_LENGTH]);
    private long head;
    private long tail;

    /**
     * Make sure that there is room for a copy.
     *
     * @param length of the frame with the whole payload.
     * @return false if older sends must be answered first.
     */
    boolean hasRoom(final int length)
    {
        final boolean isEmpty = head == tail;
        while (start(length) + length - head > buffer.capacity())
        {
            if (!isEmpty && buffer.capacity() >= LENGTH_LIMIT)
            {
                return false;
            }
            if (!isEmpty || length > buffer.capacity())
            {
                grow();
            }
            if (isEmpty)
            {
                tail = BitUtil.align(tail, buffer.capacity());
                head = tail;
            }
        }
        return true;
    }

    /**
     * Copy a send. There is room for it.
     *
     * @return position of the copy.
     */
    long add(
        final DirectBuffer frame,
        final int frameOffset,
        final int headLength,
        final DirectBuffer payload,
        final int payloadOffset,
        final int payloadLength)
    {
        final long position = start(headLength + payloadLength);
        buffer.putBytes(offset(position), frame, frameOffset, headLength);
        buffer.putBytes(offset(position) + headLength, payload, payloadOffset, payloadLength);
        tail = position + BitUtil.align(headLength + payloadLength, Long.BYTES);
        return position;
    }

    /** Forget the copies before a position. */
    void free(final long position)
    {
        head = position;
    }

    /** Return to the first length, if the buffer is long and has no copies. */
    boolean tryShrink()
    {
        final boolean shrinks = head == tail && buffer.capacity() > KEPT_LENGTH;
        if (shrinks)
        {
            buffer = new UnsafeBuffer(new byte[INITIAL_LENGTH]);
        }
        return shrinks;
    }

    /** End of the last copy. */
    long tail()
    {
        return tail;
    }

    MutableDirectBuffer buffer()
    {
        return buffer;
    }

    int offset(final long position)
    {
        return (int)position & buffer.capacity() - 1;
    }

    /** Where a copy of so many bytes starts: it does not reach over the end of the buffer. */
    private long start(final int length)
    {
        return offset(tail) + (long)length > buffer.capacity() ? BitUtil.align(tail, buffer.capacity()) : tail;
    }

    private void grow()
    {
        final UnsafeBuffer shorter = buffer;
        buffer = new UnsafeBuffer(new byte[2 * shorter.capacity()]);
        long position = head;
        while (position < tail)
        {
            final int from = (int)position & shorter.capacity() - 1;
            final int length = (int)Math.min(tail - position, shorter.capacity() - from);
            buffer.putBytes(offset(position), shorter, from, length);
            position += length;
        }
    }
}
