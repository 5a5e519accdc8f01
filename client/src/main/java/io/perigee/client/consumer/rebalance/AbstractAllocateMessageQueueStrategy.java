package io.perigee.client.consumer.rebalance;

import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * The base class of the strategies that divide queues among the members of a group. It checks their arguments.
 */
public abstract class AbstractAllocateMessageQueueStrategy implements AllocateMessageQueueStrategy
{
    /**
     * Check the arguments of {@link #allocate}.
     *
     * @return false if the member is not in the list, and so gets no queue.
     * @throws IllegalArgumentException if one of them is empty.
     */
    public boolean check(
        final String consumerGroup, final String currentCID, final List<MessageQueue> mqAll, final List<String> cidAll)
    {
        if (null == currentCID || currentCID.isEmpty())
        {
            throw new IllegalArgumentException("currentCID is empty");
        }
        if (null == mqAll || mqAll.isEmpty())
        {
            throw new IllegalArgumentException("mqAll is null or mqAll empty");
        }
        if (null == cidAll || cidAll.isEmpty())
        {
            throw new IllegalArgumentException("cidAll is null or cidAll empty");
        }

        return cidAll.contains(currentCID);
    }
}
