package io.perigee.client.consumer;

import io.perigee.common.message.MessageQueue;

import java.util.Set;

/**
 * Receives the queues of a topic that a member of a group reads, whenever they have changed. A consumer calls the
 * listener shortly after the change, never concurrently, and not in a thread that consumes messages.
 */
public interface MessageQueueListener
{
    /**
     * The member has got or lost queues.
     *
     * @param topic      of the queues.
     * @param mqAll      all queues of the topic.
     * @param mqAssigned those that the member reads now; may be empty.
     */
    void messageQueueChanged(String topic, Set<MessageQueue> mqAll, Set<MessageQueue> mqAssigned);
}
