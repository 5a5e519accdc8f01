package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.Delay;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Messages that are sent together to one queue and stored one after the other. Reusable, with a fixed capacity.
 */
public final class MessageBatch
{
    private final UnsafeBuffer buffer;
    private int lengthBytes;
    private int messageCount;
    private long longestAttributesLength;

    /**
     * Create an empty batch.
     *
     * @param capacityBytes the size of the batch's buffer. Each message takes its own length plus 24 bytes.
     */
    public MessageBatch(final int capacityBytes)
    {
        buffer = new UnsafeBuffer(new byte[capacityBytes]);
    }

    /**
     * Remove all messages.
     *
     * @return this.
     */
    public MessageBatch clear()
    {
        lengthBytes = 0;
        messageCount = 0;
        longestAttributesLength = 0;
        return this;
    }

    /**
     * Copy a message without keys and properties into the batch.
     *
     * @param body   holds the body.
     * @param offset at which the body starts.
     * @param length of the body in bytes.
     * @return false if there is no room.
     */
    public boolean add(final DirectBuffer body, final int offset, final int length)
    {
        if (!hasRoomFor(length))
        {
            return false;
        }

        final int entryLength = BatchEntry.putHeader(buffer, lengthBytes, 0, 0, length, 0, 0);
        buffer.putBytes(BatchEntry.payloadOffset(lengthBytes), body, offset, length);
        added(entryLength);
        return true;
    }

    /**
     * Copy a message into the batch. Its topic and queue do not matter: the batch has one queue.
     *
     * @param message to be copied.
     * @return false if there is no room.
     */
    public boolean add(final OutgoingMessage message)
    {
        if (Delay.NONE != message.delayKind())
        {
            throw new IllegalArgumentException("a delayed message cannot be in a batch: offer it by itself");
        }
        if (!hasRoomFor(message.payloadLength()))
        {
            return false;
        }

        final int entryLength = BatchEntry.putHeader(
            buffer,
            lengthBytes,
            message.keysLength(),
            message.propertiesLength(),
            message.bodyLength(),
            message.userFlag(),
            message.tagHash());
        message.copyPayload(buffer, BatchEntry.payloadOffset(lengthBytes));
        longestAttributesLength = Math.max(
            longestAttributesLength, (long)message.keysLength() + message.propertiesLength());
        added(entryLength);
        return true;
    }

    /**
     * Number of messages.
     *
     * @return their number.
     */
    public int messageCount()
    {
        return messageCount;
    }

    /**
     * Length of the batch.
     *
     * @return bytes.
     */
    public int lengthBytes()
    {
        return lengthBytes;
    }

    /**
     * The largest length that the keys and properties of any one message in the batch have together, in bytes.
     */
    public long longestAttributesLength()
    {
        return longestAttributesLength;
    }

    /**
     * The buffer that holds the encoded batch, starting at offset 0.
     */
    @Internal
    public DirectBuffer buffer()
    {
        return buffer;
    }

    private boolean hasRoomFor(final long payloadLength)
    {
        if (payloadLength < 0)
        {
            throw new IllegalArgumentException("length is negative: " + payloadLength);
        }
        return payloadLength + BatchEntry.HEADER_LENGTH + BatchEntry.ALIGNMENT - 1 <= buffer.capacity() - lengthBytes;
    }

    private void added(final int entryLength)
    {
        lengthBytes += entryLength;
        messageCount++;
    }
}
