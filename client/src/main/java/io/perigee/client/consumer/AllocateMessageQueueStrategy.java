package io.perigee.client.consumer;

import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * Divides the queues of a topic among the members of a consumer group. Every member calls it for itself, with equal
 * lists; all members must use the same strategy.
 */
public interface AllocateMessageQueueStrategy
{
    /**
     * Select the queues that one member of the group reads.
     *
     * @param consumerGroup name of the group.
     * @param currentCID    id of the member that the queues are for.
     * @param mqAll         queues of one topic at all brokers, sorted.
     * @param cidAll        ids of all members, sorted.
     * @return the queues of the member.
     */
    List<MessageQueue> allocate(
        String consumerGroup, String currentCID, List<MessageQueue> mqAll, List<String> cidAll);

    /**
     * The name of the strategy, which must be equal for all members of a group.
     */
    String getName();
}
