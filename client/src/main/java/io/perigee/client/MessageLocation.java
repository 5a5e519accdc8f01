package io.perigee.client;

import java.util.concurrent.TimeUnit;

/**
 * Where a message is stored.
 *
 * @param topicId          of the topic.
 * @param queueId          within the topic.
 * @param queueOffset      number of the message in its queue.
 * @param position         of its record in the broker's log; -1 if there is no such message, only an offset.
 * @param storeTimestampNs when the broker stored it, in nanoseconds since the epoch; negative without a message.
 */
public record MessageLocation(int topicId, int queueId, long queueOffset, long position, long storeTimestampNs)
{
    /** The store time in milliseconds since the epoch; -1 if there is no such message. */
    public long storeTimestampMs()
    {
        return isMessage() ? TimeUnit.NANOSECONDS.toMillis(storeTimestampNs) : -1;
    }

    /**
     * Whether a stored message is at this location. If not, the location holds only the offset that the queue's next
     * message will get.
     *
     * @return true if there is one.
     */
    public boolean isMessage()
    {
        return position >= 0;
    }
}
