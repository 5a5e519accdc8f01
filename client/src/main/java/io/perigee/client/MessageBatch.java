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
    private static final int NO_QUEUE = Integer.MIN_VALUE;

    private final UnsafeBuffer buffer;
    /** The topic and the queue that messages have named, and whether one goes by its key. */
    private PublishedTopic topic;
    private int queueId = NO_QUEUE;
    private boolean isByKey;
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
        topic = null;
        queueId = NO_QUEUE;
        isByKey = false;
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
     * Copy a message into the batch. A batch has one queue, so if the message names a topic or a queue, or goes by its
     * key, the offer of the batch must name the same.
     *
     * @param message to be copied.
     * @return false if there is no room.
     * @throws IllegalArgumentException if the message is delayed, or names another topic or queue than an earlier one.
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

        final PublishedTopic namedTopic = null == message.topic() ? topic : message.topic();
        final int namedQueueId = message.namesQueue() && !message.isByKey() ? message.queueId() : queueId;
        checkDestination(namedTopic, namedQueueId);
        topic = namedTopic;
        queueId = namedQueueId;
        isByKey |= message.isByKey();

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

    /** Whether a message goes {@linkplain OutgoingMessage#queueByKey() by its key}. */
    @Internal
    public boolean isByKey()
    {
        return isByKey;
    }

    /** Throw if a message of the batch has named another topic or queue. */
    @Internal
    public void checkDestination(final PublishedTopic target, final int toQueueId)
    {
        if (null != topic && target != topic || NO_QUEUE != queueId && toQueueId != queueId)
        {
            throw new IllegalArgumentException("a batch goes to one queue, but one of its messages names another " +
                "topic or queue: fill one batch for each queue, or name none in the messages");
        }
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
