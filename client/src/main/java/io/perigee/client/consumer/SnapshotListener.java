package io.perigee.client.consumer;

import io.perigee.common.message.MessageQueue;

/**
 * Is notified when a push consumer starts and finishes delivering a queue's snapshot, which consists of the newest
 * stored message of each key. A thread of the consumer makes each call after all earlier messages of the queue are
 * consumed, and before any later one.
 *
 * @see MessageSelector#fromLastValues()
 */
public interface SnapshotListener
{
    /**
     * Called when the last-value snapshot of a queue starts. The snapshot omits deleted keys, so the application should
     * discard the values that it holds for that queue. Unless this method is overridden, the consumer delivers a
     * deletion for each key that it has delivered before, and that the snapshot omits.
     */
    default void onSnapshotStart(final MessageQueue queue)
    {
    }

    /**
     * Called when the last-value snapshot of a queue is complete: the value of each key has been delivered, and the
     * following messages are changes.
     */
    void onSnapshotEnd(MessageQueue queue);
}
