package io.perigee.client.consumer;

import io.perigee.common.message.MessageQueue;

/**
 * Receives the start and the end of each snapshot of last values. A thread of the push consumer calls it after all
 * earlier messages of the queue are consumed, and before any later one.
 *
 * @see MessageSelector#fromLastValues()
 */
public interface SnapshotListener
{
    /**
     * A snapshot of a queue starts: forget the values of that queue, because it leaves out deleted keys.
     */
    default void onSnapshotStart(final MessageQueue queue)
    {
    }

    /**
     * Each key of the queue has had its value, and the following messages are changes.
     */
    void onSnapshotEnd(MessageQueue queue);
}
