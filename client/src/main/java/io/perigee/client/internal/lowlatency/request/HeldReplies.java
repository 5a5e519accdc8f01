package io.perigee.client.internal.lowlatency.request;

import io.perigee.client.OutgoingMessage;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayDeque;

/** Copies of the replies that the publisher has not taken yet, in their order. Their memory is reused. */
final class HeldReplies
{
    private static final int MAX_COUNT = 4096;
    private static final int MAX_BYTES = 16 * 1024 * 1024;
    /** A longer buffer is kept only as the only free one. */
    private static final int MAX_KEPT_LENGTH = MAX_BYTES / MAX_COUNT;

    private record Copy(OutgoingMessage message, ExpandableArrayBuffer bytes)
    {
    }

    private final ArrayDeque<Copy> held = new ArrayDeque<>();
    private final ArrayDeque<Copy> free = new ArrayDeque<>();
    private long heldBytes;

    int size()
    {
        return held.size();
    }

    boolean isEmpty()
    {
        return held.isEmpty();
    }

    boolean isFull()
    {
        return held.size() >= MAX_COUNT || heldBytes >= MAX_BYTES;
    }

    void add(final OutgoingMessage reply)
    {
        final Copy copy = free.isEmpty() ? new Copy(new OutgoingMessage(), new ExpandableArrayBuffer()) : free.pop();
        final int bodyOffset = reply.keysLength() + reply.propertiesLength();
        reply.copyPayload(copy.bytes, 0);
        copy.message.queueId(reply.queueId()).userFlag(reply.userFlag()).delay(reply.delayKind(), reply.delay())
            .keys(copy.bytes, 0, reply.keysLength())
            .properties(copy.bytes, reply.keysLength(), reply.propertiesLength())
            .body(copy.bytes, bodyOffset, reply.bodyLength());
        held.add(copy);
        heldBytes += copy.message.payloadLength();
    }

    OutgoingMessage first()
    {
        return held.element().message;
    }

    void removeFirst()
    {
        final Copy copy = held.remove();
        heldBytes -= copy.message.payloadLength();
        if (free.isEmpty() || copy.bytes.capacity() <= MAX_KEPT_LENGTH)
        {
            free.push(copy);
        }
    }
}
