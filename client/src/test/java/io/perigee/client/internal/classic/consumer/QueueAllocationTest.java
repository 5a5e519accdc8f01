package io.perigee.client.internal.classic.consumer;

import io.perigee.client.GroupAssignment;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragely;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class QueueAllocationTest
{
    private static final List<GroupAssignment.Queue> QUEUES =
        List.of(new GroupAssignment.Queue("t", "b0", 0), new GroupAssignment.Queue("t", "b0", 1));

    private final ArrayDeque<Runnable> background = new ArrayDeque<>();
    private int changeCount;

    @Test
    void shouldKeepItsQueuesUntilTheStrategyOfTheApplicationHasRunElsewhere()
    {
        final QueueAllocation allocation = new QueueAllocation(new AllocateMessageQueueAveragely()
        {
            @Override
            public List<MessageQueue> allocate(
                final String group, final String member, final List<MessageQueue> all, final List<String> members)
            {
                Collections.reverse(all);
                return super.allocate(group, member, all, members);
            }
        }, background::add, Runnable::run, () -> changeCount++);
        assertEquals(List.of(), allocation.allocate("g", "a", QUEUES, List.of("a")));
        assertTrue(allocation.isPending());
        background.remove().run();
        assertEquals(2, allocation.allocate("g", "a", QUEUES, List.of("a")).size());

        assertEquals(2, allocation.allocate("g", "a", QUEUES, List.of("a", "b")).size());
        assertEquals(2, allocation.allocate("g", "a", QUEUES, List.of("a", "b")).size());
        background.remove().run();
        assertEquals(QUEUES.subList(1, 2), allocation.allocate("g", "a", QUEUES, List.of("a", "b")));
        assertFalse(allocation.isPending());
        assertTrue(background.isEmpty());
        assertEquals(2, changeCount);
    }

    @Test
    void shouldAskAStrategyAgainThatHasFailed()
    {
        final AtomicBoolean isBroken = new AtomicBoolean(true);
        final QueueAllocation allocation = new QueueAllocation(new AllocateMessageQueueAveragely()
        {
            @Override
            public List<MessageQueue> allocate(
                final String group, final String member, final List<MessageQueue> all, final List<String> members)
            {
                return isBroken.getAndSet(false) ? null : all;
            }
        }, Runnable::run, Runnable::run, () -> changeCount++);
        allocation.retryFailed(0);
        assertEquals(List.of(), allocation.allocate("g", "a", QUEUES, List.of("a")));
        allocation.retryFailed(1);
        assertEquals(List.of(), allocation.allocate("g", "a", QUEUES, List.of("a")));
        assertEquals(1, changeCount);

        allocation.retryFailed(TimeUnit.SECONDS.toNanos(3));
        assertEquals(2, changeCount);
        assertEquals(QUEUES, allocation.allocate("g", "a", QUEUES, List.of("a")));
    }

    @Test
    void shouldReportQueuesThatHaveSettled()
    {
        final MessageQueue first = new MessageQueue("t", "b0", 0);
        final MessageQueue second = new MessageQueue("t", "b0", 1);
        final MessageQueue retries = new MessageQueue("%RETRY%g", "b0", 0);
        final List<String> calls = new ArrayList<>();
        final QueueReports reports = new QueueReports((topic) -> new TreeSet<>(Set.of(first, second)), Runnable::run);
        for (final Set<MessageQueue> queues : List.<Set<MessageQueue>>of(
            Set.of(), Set.of(first), Set.of(first, second), Set.of(first, second, retries), Set.of(first, second),
            Set.of(), Set.of(), Set.of()))
        {
            reports.check(
                queues, (queue) -> 1, (topic, all, own) -> calls.add(topic + " " + own.size() + " of " + all.size()));
        }

        assertEquals(List.of("t 2 of 2", "t 0 of 2"), calls);
    }
}
