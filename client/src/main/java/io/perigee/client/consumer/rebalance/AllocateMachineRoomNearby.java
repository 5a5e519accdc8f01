package io.perigee.client.consumer.rebalance;

import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Divides the queues of each machine room (data centre) among the members in that room, by means of another strategy.
 * All members share the queues of a room that has no member.
 */
public class AllocateMachineRoomNearby extends AbstractAllocateMessageQueueStrategy
{
    /**
     * Names the machine rooms of brokers and members. No name may be null or empty.
     */
    public interface MachineRoomResolver
    {
        /**
         * The room of the broker that has a queue.
         */
        String brokerDeployIn(MessageQueue messageQueue);

        /**
         * The room of a member.
         */
        String consumerDeployIn(String clientID);
    }

    private final AllocateMessageQueueStrategy strategy;
    private final MachineRoomResolver resolver;

    /**
     * Create a strategy that prefers the members in the machine room of a queue.
     *
     * @param allocateMessageQueueStrategy that divides the queues of one room.
     */
    public AllocateMachineRoomNearby(
        final AllocateMessageQueueStrategy allocateMessageQueueStrategy, final MachineRoomResolver machineRoomResolver)
    {
        this.strategy = Objects.requireNonNull(allocateMessageQueueStrategy, "allocateMessageQueueStrategy is null");
        this.resolver = Objects.requireNonNull(machineRoomResolver, "machineRoomResolver is null");
    }

    @Override
    public List<MessageQueue> allocate(
        final String consumerGroup, final String currentCID, final List<MessageQueue> mqAll, final List<String> cidAll)
    {
        final List<MessageQueue> own = new ArrayList<>();
        if (check(consumerGroup, currentCID, mqAll, cidAll))
        {
            final Map<String, List<String>> members = byRoom(cidAll, resolver::consumerDeployIn);
            byRoom(mqAll, resolver::brokerDeployIn).forEach((room, queues) ->
            {
                final List<String> nearby = members.get(room);
                if (null == nearby)
                {
                    own.addAll(strategy.allocate(consumerGroup, currentCID, queues, cidAll));
                }
                else if (nearby.contains(currentCID))
                {
                    own.addAll(0, strategy.allocate(consumerGroup, currentCID, queues, nearby));
                }
            });
        }
        return own;
    }

    @Override
    public String getName()
    {
        return "MACHINE_ROOM_NEARBY-" + strategy.getName();
    }

    private static <T> Map<String, List<T>> byRoom(final List<T> all, final Function<T, String> rooms)
    {
        final Map<String, List<T>> byRoom = new TreeMap<>();
        for (final T one : all)
        {
            final String room = rooms.apply(one);
            if (null == room || room.isEmpty())
            {
                throw new IllegalArgumentException("the MachineRoomResolver names no machine room for " + one);
            }
            byRoom.computeIfAbsent(room, (name) -> new ArrayList<>()).add(one);
        }
        return byRoom;
    }
}
