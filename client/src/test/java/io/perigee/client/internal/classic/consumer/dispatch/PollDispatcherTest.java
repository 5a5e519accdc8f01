package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(10)
class PollDispatcherTest
{
    private static final long NEXT_OFFSET = 100;

    private final PollDispatcher dispatcher = new PollDispatcher();
    private final QueueWindow first = window(0);
    private final QueueWindow second = window(1);
    private volatile boolean hasLease = true;

    @Test
    void shouldPollQueuesInTurn()
    {
        submit(first, 10, 3);
        submit(second, 20, 1);

        assertEquals(List.of("0/10", "0/11"), poll(true));
        assertEquals(List.of("1/20"), poll(true));
        assertEquals(List.of("0/12"), poll(true));
        assertEquals(List.of(), poll(true));
    }

    @Test
    void shouldCommitAPollWithTheNextOne()
    {
        submit(first, 10, 4);
        poll(true);
        assertEquals(10, committable(first));
        assertTrue(first.isConsuming());
        poll(true);
        assertEquals(12, committable(first));
        poll(true);

        assertEquals(NEXT_OFFSET, committable(first));
        assertFalse(first.isConsuming());
    }

    @Test
    void shouldCommitOnDemandOnly()
    {
        submit(first, 10, 4);
        submit(second, 20, 1);
        while (!poll(false).isEmpty())
        {
            assertEquals(10, committable(first));
        }
        dispatcher.commit(Map.of(first.queue(), 11L));
        assertEquals(11, committable(first));
        dispatcher.commit(Set.of(first.queue()));
        assertEquals(NEXT_OFFSET, committable(first));
        assertEquals(20, committable(second));

        dispatcher.commit();
        assertEquals(NEXT_OFFSET, committable(second));
    }

    @Test
    void shouldNotCommitWhereAQueueWasMovedTo()
    {
        dispatcher.onSeek(first.queue());
        submit(first, 50, 1);
        poll(false);
        assertTrue(committable(first) < 0);

        dispatcher.commit();
        assertEquals(NEXT_OFFSET, committable(first));
    }

    @Test
    void shouldCommitAnExactOffsetUntilTheBrokerMovesTheQueue()
    {
        dispatcher.onSeek(first.queue());
        submit(first, 10, 2);
        dispatcher.commitExactly(first.queue(), NEXT_OFFSET + 1);
        poll(false);
        assertEquals(NEXT_OFFSET + 1, committable(first));

        dispatcher.onMoved(first.queue());
        assertTrue(committable(first) < 0);
    }

    @Test
    void shouldLowerAnOffsetOnceAfterItsMessagesWereTakenBack()
    {
        dispatcher.onSeek(first.queue());
        dispatcher.onTakenBack(first.queue(), 2);
        dispatcher.onTakenBack(first.queue(), 3);
        dispatcher.commitExactly(first.queue(), 5);

        assertTrue(committable(first) < 0);
        assertEquals(2, dispatcher.takeValidOffset(first.queue(), 5));
        assertEquals(5, dispatcher.takeValidOffset(first.queue(), 5));
    }

    @Test
    void shouldNotReturnMessagesOfADroppedQueue()
    {
        submit(first, 10, 3);
        first.drop(0);
        submit(second, 20, 1);

        assertEquals(List.of("1/20"), poll(true));
        assertEquals(10, first.commitOffset(NEXT_OFFSET));
        assertEquals(0, first.cachedCount());
    }

    @Test
    void shouldLeaveOutPausedQueues()
    {
        submit(first, 10, 1);
        submit(second, 20, 1);
        dispatcher.pause(Set.of(first.queue()));
        assertEquals(List.of("1/20"), poll(true));
        assertEquals(List.of(), poll(true));

        dispatcher.resume(Set.of(first.queue()));
        assertEquals(List.of("0/10"), poll(true));
    }

    @Test
    void shouldFreeTheMessagesOfADroppedQueueWithoutAPoll()
    {
        submit(first, 10, 3);
        first.drop(0);
        dispatcher.onDropped(first);

        assertEquals(0, first.cachedCount());
        assertEquals(10, first.commitOffset(NEXT_OFFSET));
    }

    @Test
    void shouldReturnNothingWhileTheLeaseMayBeOver()
    {
        hasLease = false;
        submit(first, 10, 1);
        assertEquals(List.of(), poll(true));
        final Thread renewal = new Thread(() -> hasLease = true);
        renewal.start();

        assertEquals(1, dispatcher.poll(2, true, TimeUnit.SECONDS.toNanos(9)).size());
    }

    @Test
    void shouldWaitForAMessage()
    {
        final Thread sender = new Thread(() -> submit(first, 10, 1));
        sender.start();

        assertEquals(1, dispatcher.poll(2, true, TimeUnit.SECONDS.toNanos(9)).size());
    }

    private QueueWindow window(final int queueId)
    {
        return new QueueWindow(new MessageQueue("TopicTest", "broker-a", queueId), 5, () -> hasLease, (failed) -> {});
    }

    private void submit(final QueueWindow window, final long firstOffset, final int count)
    {
        final List<CachedMessage> messages = new ArrayList<>();
        for (long offset = firstOffset; offset < firstOffset + count; offset++)
        {
            final MessageExt message = new MessageExt();
            message.setQueueId(window.queue().getQueueId());
            message.setQueueOffset(offset);
            final CachedMessage cached = new CachedMessage(message, offset, 200, null);
            window.add(List.of(cached));
            messages.add(cached);
        }
        dispatcher.submit(window, messages);
    }

    private long committable(final QueueWindow window)
    {
        return dispatcher.commitOffset(window.queue(), window.commitOffset(NEXT_OFFSET));
    }

    private List<String> poll(final boolean isCommitting)
    {
        return dispatcher.poll(2, isCommitting, 0).stream()
            .map((message) -> message.getQueueId() + "/" + message.getQueueOffset()).toList();
    }
}
