package io.perigee.transport.tls;

import io.perigee.transport.FrameAction;
import io.perigee.transport.Link;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.transport.tls.TlsLayout.HEADER_LENGTH;

/**
 * The frames of the last record that are not consumed yet: a record can be decrypted only once. Belongs to the polling
 * thread.
 */
final class Inbox
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int offset;
    private int limit;
    private int entryNumber;

    boolean isEmpty()
    {
        return offset == limit;
    }

    /** Take the plaintext of the next record. Returns false if its entries are not valid. */
    boolean tryFill(final UnsafeBuffer plain, final int length)
    {
        int end = 0;
        while (end + HEADER_LENGTH < length)
        {
            final int frameLength = TlsLayout.value(plain, end);
            if (frameLength < 1 || frameLength > length || entryNumber++ != TlsLayout.entryNumber(plain, end))
            {
                return false;
            }
            end += TlsLayout.entryLength(frameLength);
        }
        if (end != length)
        {
            return false;
        }

        if (buffer.capacity() < length)
        {
            buffer.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(length)]);
        }
        buffer.putBytes(0, plain, 0, length);
        offset = 0;
        limit = length;
        return true;
    }

    /** Returns the action for the record, which stays in its carrier until the last frame is consumed. */
    FrameAction deliver(final Link link, final FrameBudget handler)
    {
        FrameAction action = FrameAction.CONTINUE;
        while (FrameAction.CONTINUE == action && !isEmpty() && !link.isClosed())
        {
            final int length = TlsLayout.value(buffer, offset);
            action = handler.onFrame(link, buffer, offset + HEADER_LENGTH, length);
            offset += FrameAction.ABORT == action ? 0 : TlsLayout.entryLength(length);
        }
        return isEmpty() ? action : FrameAction.ABORT;
    }
}
