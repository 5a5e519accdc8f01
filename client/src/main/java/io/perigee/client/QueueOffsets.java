package io.perigee.client;

/**
 * The offsets of a queue.
 *
 * @param topic     name.
 * @param queueId   within the topic.
 * @param minOffset of the first stored message.
 * @param maxOffset of the next message to be written; equal to the minimum if there is none.
 */
public record QueueOffsets(String topic, int queueId, long minOffset, long maxOffset)
{
    /** Clamp an offset to the range from the queue's minimum offset to its maximum offset. */
    public long nearest(final long queueOffset)
    {
        return Math.max(minOffset, Math.min(maxOffset, queueOffset));
    }
}
