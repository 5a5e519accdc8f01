package io.perigee.client.consumer;

import io.perigee.common.message.MessageQueue;

import java.util.Set;

/**
 * Receives the queues of a topic when they have changed.
 */
@FunctionalInterface
public interface TopicMessageQueueChangeListener
{
    /**
     * Called when the queues of a topic, or the brokers that have them, have changed.
     *
     * @param messageQueues all that can be consumed now.
     */
    void onChanged(String topic, Set<MessageQueue> messageQueues);
}
