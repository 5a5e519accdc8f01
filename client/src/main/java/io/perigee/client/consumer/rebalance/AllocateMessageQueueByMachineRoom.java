package io.perigee.client.consumer.rebalance;

import io.perigee.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Divides the queues of selected machine rooms (data centres) among the members. A broker's name must start with the
 * name of its room and {@code @}. Each member gets an equal number of consecutive queues, and the first members get one
 * each of the remaining queues.
 */
public class AllocateMessageQueueByMachineRoom extends AbstractAllocateMessageQueueStrategy
{
    private Set<String> consumeridcs = Set.of();

    @Override
    public List<MessageQueue> allocate(
        final String consumerGroup, final String currentCID, final List<MessageQueue> mqAll, final List<String> cidAll)
    {
        final List<MessageQueue> own = new ArrayList<>();
        if (check(consumerGroup, currentCID, mqAll, cidAll))
        {
            final List<MessageQueue> queues = mqAll.stream().filter(this::isInRoom).toList();
            final int index = cidAll.indexOf(currentCID);
            final int share = queues.size() / cidAll.size();
            own.addAll(queues.subList(index * share, (index + 1) * share));
            final int leftOver = share * cidAll.size() + index;
            if (leftOver < queues.size())
            {
                own.add(queues.get(leftOver));
            }
        }
        return own;
    }

    @Override
    public String getName()
    {
        return "MACHINE_ROOM";
    }

    public Set<String> getConsumeridcs()
    {
        return consumeridcs;
    }

    /**
     * Set the machine rooms (data centres) whose queues are consumed.
     */
    public void setConsumeridcs(final Set<String> consumeridcs)
    {
        this.consumeridcs = consumeridcs;
    }

    private boolean isInRoom(final MessageQueue queue)
    {
        final int end = queue.getBrokerName().indexOf('@');
        return end > 0 && consumeridcs.contains(queue.getBrokerName().substring(0, end));
    }
}
