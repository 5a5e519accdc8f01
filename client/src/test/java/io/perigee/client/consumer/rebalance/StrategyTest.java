package io.perigee.client.consumer.rebalance;

import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class StrategyTest
{
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final List<MessageQueue> QUEUES =
        IntStream.range(0, 8).mapToObj((queueId) -> new MessageQueue("t", "b0", queueId)).toList();

    static Stream<AllocateMessageQueueStrategy> strategies()
    {
        return Stream.of(new AllocateMessageQueueAveragely(), new AllocateMessageQueueAveragelyByCircle(),
            new AllocateMessageQueueConsistentHash());
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void shouldGiveEachQueueToOneMember(final AllocateMessageQueueStrategy strategy)
    {
        final List<MessageQueue> all = new ArrayList<>();
        MEMBERS.forEach((member) -> all.addAll(strategy.allocate("g", member, QUEUES, MEMBERS)));

        assertEquals(QUEUES, all.stream().sorted().toList());
        assertEquals(List.of(), strategy.allocate("g", "stranger", QUEUES, MEMBERS));
        assertThrows(IllegalArgumentException.class, () -> strategy.allocate("g", "", QUEUES, MEMBERS));
    }

    @Test
    void shouldAllocateConsecutiveQueues()
    {
        assertEquals(List.of(3, 4, 5), ids(new AllocateMessageQueueAveragely().allocate("g", "b", QUEUES, MEMBERS)));
        assertEquals(List.of(6, 7), ids(new AllocateMessageQueueAveragely().allocate("g", "c", QUEUES, MEMBERS)));
    }

    @Test
    void shouldAllocateByCircle()
    {
        assertEquals(
            List.of(1, 4, 7), ids(new AllocateMessageQueueAveragelyByCircle().allocate("g", "b", QUEUES, MEMBERS)));
    }

    @Test
    void shouldAllocateConfiguredQueues()
    {
        final AllocateMessageQueueByConfig strategy = new AllocateMessageQueueByConfig();
        strategy.setMessageQueueList(QUEUES.subList(2, 4));

        assertEquals(List.of(2, 3), ids(strategy.allocate("g", "b", QUEUES, MEMBERS)));
    }

    @Test
    void shouldAllocateQueuesOfARoom()
    {
        final AllocateMessageQueueByMachineRoom strategy = new AllocateMessageQueueByMachineRoom();
        strategy.setConsumeridcs(Set.of("room1"));
        final List<MessageQueue> queues = List.of(
            new MessageQueue("t", "b0", 0), new MessageQueue("t", "room1@b0", 1), new MessageQueue("t", "room2@b0", 2));

        assertEquals(List.of(1), ids(strategy.allocate("g", "a", queues, MEMBERS)));
    }

    @Test
    void shouldGiveTheLastQueuesOfARoomToTheFirstMembers()
    {
        final AllocateMessageQueueByMachineRoom strategy = new AllocateMessageQueueByMachineRoom();
        strategy.setConsumeridcs(Set.of("room1"));
        final List<MessageQueue> queues =
            IntStream.range(0, 5).mapToObj((id) -> new MessageQueue("t", "room1@b0", id)).toList();

        assertEquals(List.of(0, 1, 4), ids(strategy.allocate("g", "a", queues, List.of("a", "b"))));
        assertEquals(List.of(2, 3), ids(strategy.allocate("g", "b", queues, List.of("a", "b"))));
    }

    @Test
    void shouldShareOnlyTheQueuesOfRoomsWithoutMembers()
    {
        final AllocateMachineRoomNearby strategy = new AllocateMachineRoomNearby(
            new AllocateMessageQueueAveragely(), new AllocateMachineRoomNearby.MachineRoomResolver()
            {
                @Override
                public String brokerDeployIn(final MessageQueue messageQueue)
                {
                    return messageQueue.getBrokerName();
                }

                @Override
                public String consumerDeployIn(final String clientID)
                {
                    return clientID;
                }
            });
        final List<MessageQueue> queues =
            IntStream.range(0, 6).mapToObj((id) -> new MessageQueue("t", "abc".charAt(id / 2) + "", id)).toList();

        assertEquals(List.of(0, 1, 2), ids(strategy.allocate("g", "a", queues, List.of("a", "c"))));
        assertEquals(List.of(4, 5, 3), ids(strategy.allocate("g", "c", queues, List.of("a", "c"))));
    }

    private static List<Integer> ids(final List<MessageQueue> queues)
    {
        return queues.stream().map(MessageQueue::getQueueId).toList();
    }
}
