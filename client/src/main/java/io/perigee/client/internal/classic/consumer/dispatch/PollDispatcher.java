package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keeps messages until the application polls them. No offset after a polled message is committed before the application
 * allows it.
 */
public final class PollDispatcher implements MessageDispatcher
{
    /** Pause before queues are tried again that may not be this member's any more. */
    private static final long LEASE_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** In the place of an offset: none may be committed. */
    private static final long NOTHING = -1;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** In the order in which the queues are polled. */
    private final Map<QueueWindow, ArrayDeque<CachedMessage>> cached = new LinkedHashMap<>();
    /** Highest offsets that may be committed; in queues without one, all polled messages may be. */
    private final Map<MessageQueue, Long> uncommitted = new HashMap<>();
    /** Offsets to commit whatever is polled. */
    private final Map<MessageQueue, Long> exactOffsets = new ConcurrentHashMap<>();
    private final Set<MessageQueue> paused = new HashSet<>();
    /** The application's offsets past these belong to a deleted topic, or to messages that were taken back. */
    private final Map<MessageQueue, Long> validOffsets = new ConcurrentHashMap<>();
    /** The topics to which the offsets of the application belong. */
    private final Map<MessageQueue, Integer> topicIds = new ConcurrentHashMap<>();
    /** The logs to which they belong, up to these positions. */
    private final Map<MessageQueue, Subscriber.Position> readPositions = new ConcurrentHashMap<>();
    /** Until the next seek, or the next message. */
    private final Map<MessageQueue, Wait> waits = new ConcurrentHashMap<>();
    /** Queue of the last poll, whose messages the application is consuming; null if none. */
    private QueueWindow polled;
    private boolean isClosed;
    private volatile Runnable whenConsumed = () -> {};

    @Override
    public void submit(final QueueWindow window, final List<CachedMessage> messages)
    {
        if (!waits.isEmpty())
        {
            final long lastOffset = messages.get(messages.size() - 1).queueOffset();
            waits.computeIfPresent(window.queue(), (queue, wait) -> lastOffset < wait.queueOffset ? wait : null);
        }
        lock.lock();
        try
        {
            cached.computeIfAbsent(window, (key) -> new ArrayDeque<>()).addAll(messages);
            changed.signalAll();
        }
        finally
        {
            lock.unlock();
        }
    }

    @Override
    public void whenConsumed(final Runnable action)
    {
        whenConsumed = action;
    }

    /** The application may not poll for a long time, or the queue may be paused. */
    @Override
    public void onDropped(final QueueWindow window)
    {
        lock.lock();
        try
        {
            final ArrayDeque<CachedMessage> messages = cached.remove(window);
            if (null != messages)
            {
                window.abandon(messages);
            }
        }
        finally
        {
            lock.unlock();
        }
    }

    @Override
    public long commitOffset(final MessageQueue queue, final long queueOffset)
    {
        final Long exactOffset = exactOffsets.get(queue);
        if (null != exactOffset)
        {
            return exactOffset;
        }
        lock.lock();
        try
        {
            return Math.min(queueOffset, uncommitted.getOrDefault(queue, queueOffset));
        }
        finally
        {
            lock.unlock();
        }
    }

    /** The offset that a queue continues at is not committed before the application allows it. */
    @Override
    public void onSeek(final MessageQueue queue)
    {
        waits.remove(queue);
        lock.lock();
        try
        {
            uncommitted.putIfAbsent(queue, NOTHING);
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Otherwise the offset that the application has named would undo a reset. */
    @Override
    public void onMoved(final MessageQueue queue)
    {
        exactOffsets.remove(queue);
    }

    @Override
    public void onDeleted(final MessageQueue queue)
    {
        lock.lock();
        try
        {
            validOffsets.put(queue, 0L);
            readPositions.remove(queue);
            exactOffsets.remove(queue);
            uncommitted.remove(queue);
        }
        finally
        {
            lock.unlock();
        }
    }

    @Override
    public void onTakenBack(final MessageQueue queue, final long queueOffset)
    {
        validOffsets.merge(queue, queueOffset, Math::min);
    }

    @Override
    public void onWait(final MessageQueue queue, final long queueOffset, final PerigeeException reason)
    {
        waits.put(queue, new Wait(queueOffset, reason));
    }

    /** Why a queue waits at an offset; null if it does not. */
    public PerigeeException waitAt(final MessageQueue queue, final long queueOffset)
    {
        final Wait wait = waits.get(queue);
        return null != wait && queueOffset == wait.queueOffset ? wait.reason : null;
    }

    /** The application is about to get an offset of the topic with this id. */
    public void onTopic(final MessageQueue queue, final int topicId)
    {
        final Integer previousId = topicIds.put(queue, topicId);
        if (null != previousId && topicId != previousId)
        {
            onDeleted(queue);
        }
    }

    /** Id of the topic of the last offset that the application has got; 0 before the first. */
    public int topicId(final MessageQueue queue)
    {
        return topicIds.getOrDefault(queue, 0);
    }

    @Override
    public boolean needsPositions()
    {
        return true;
    }

    /** An offset with the log of the last messages, so that the broker reports those that were removed since. */
    public Subscriber.Position positionOf(final MessageQueue queue, final long queueOffset)
    {
        final Subscriber.Position read = readPositions.get(queue);
        return null == read || 0 == queueOffset || queueOffset > read.queueOffset() ?
            new Subscriber.Position(queueOffset, 0, 0) :
            new Subscriber.Position(queueOffset, read.logId(), read.term());
    }

    /** Lower an offset that has become invalid since this was last called, or messages were taken. */
    public long takeValidOffset(final MessageQueue queue, final long queueOffset)
    {
        final Long validOffset = validOffsets.remove(queue);
        return null == validOffset ? queueOffset : Math.min(queueOffset, validOffset);
    }

    /**
     * Get the next messages of any queue. Those of the poll before are not being consumed any more.
     *
     * @param isCommitting whether the messages of all polls before may be committed.
     * @param timeoutNs    longest wait.
     * @return messages of one queue; none after the timeout, and when the thread is interrupted, which stays so.
     */
    public List<MessageExt> poll(final int limit, final boolean isCommitting, final long timeoutNs)
    {
        lock.lock();
        try
        {
            endCall();
            if (isCommitting)
            {
                uncommitted.clear();
            }
            return await(null, limit, timeoutNs);
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Get the next messages of one queue. They do not count as being consumed afterwards.
     *
     * @param timeoutNs longest wait.
     * @return none after the timeout, and when the thread is interrupted, which stays so.
     */
    public List<MessageExt> take(final MessageQueue queue, final int limit, final long timeoutNs)
    {
        lock.lock();
        try
        {
            final List<MessageExt> messages = await(queue, limit, timeoutNs);
            endCall();
            return messages;
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Allow to commit the offsets after all messages that were polled. */
    public void commit()
    {
        lock.lock();
        try
        {
            uncommitted.clear();
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Allow to commit the offsets after all messages that were polled from these queues. */
    public void commit(final Collection<MessageQueue> queues)
    {
        lock.lock();
        try
        {
            uncommitted.keySet().removeAll(queues);
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Allow to commit these offsets, and no higher ones. */
    public void commit(final Map<MessageQueue, Long> offsets)
    {
        lock.lock();
        try
        {
            uncommitted.putAll(offsets);
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Commit an offset, wherever in the queue the application polls. One that has become invalid is ignored. */
    public void commitExactly(final MessageQueue queue, final long queueOffset)
    {
        lock.lock();
        try
        {
            if (queueOffset <= validOffsets.getOrDefault(queue, queueOffset))
            {
                exactOffsets.put(queue, queueOffset);
            }
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Offset of the last {@link #commitExactly}; null if there is none, or the broker has moved the queue since. */
    public Long exactOffset(final MessageQueue queue)
    {
        return exactOffsets.get(queue);
    }

    public void pause(final Collection<MessageQueue> queues)
    {
        lock.lock();
        try
        {
            paused.addAll(queues);
        }
        finally
        {
            lock.unlock();
        }
    }

    public void resume(final Collection<MessageQueue> queues)
    {
        lock.lock();
        try
        {
            queues.forEach(paused::remove);
            changed.signalAll();
        }
        finally
        {
            lock.unlock();
        }
    }

    /** End all waits. */
    public void close()
    {
        lock.lock();
        try
        {
            endCall();
            isClosed = true;
            changed.signalAll();
        }
        finally
        {
            lock.unlock();
        }
    }

    private void endCall()
    {
        if (null != polled)
        {
            polled.polledOffset(Long.MAX_VALUE);
            polled.endCall();
            polled = null;
            whenConsumed.run();
        }
    }

    private List<MessageExt> await(final MessageQueue queue, final int limit, final long timeoutNs)
    {
        long leftNs = timeoutNs;
        List<MessageExt> messages = next(queue, limit);
        while (messages.isEmpty() && leftNs > 0 && !isClosed)
        {
            final long waitNs = cached.isEmpty() ? leftNs : Math.min(leftNs, LEASE_DELAY_NS);
            try
            {
                leftNs -= waitNs - Math.max(0, ClientRuntime.current().awaitNanos(changed, waitNs));
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
                return messages;
            }
            messages = next(queue, limit);
        }
        return messages;
    }

    private List<MessageExt> next(final MessageQueue queue, final int limit)
    {
        final Iterator<Map.Entry<QueueWindow, ArrayDeque<CachedMessage>>> entries = cached.entrySet().iterator();
        while (entries.hasNext())
        {
            final Map.Entry<QueueWindow, ArrayDeque<CachedMessage>> entry = entries.next();
            final QueueWindow window = entry.getKey();
            if (window.isDropped())
            {
                entries.remove();
                window.abandon(entry.getValue());
            }
            else if ((null == queue ? !paused.contains(window.queue()) : queue.equals(window.queue())) &&
                window.tryBeginCall())
            {
                entries.remove();
                final List<MessageExt> messages = take(window, entry.getValue(), limit);
                if (!messages.isEmpty())
                {
                    return messages;
                }
            }
        }
        return List.of();
    }

    private List<MessageExt> take(
        final QueueWindow window, final ArrayDeque<CachedMessage> messages, final int limit)
    {
        final List<CachedMessage> taken = new ArrayList<>();
        final List<MessageExt> result = new ArrayList<>();
        long firstOffset = Long.MAX_VALUE;
        while (taken.size() < limit && !messages.isEmpty())
        {
            final CachedMessage message = messages.removeFirst();
            if (window.tryHandOut(message))
            {
                taken.add(message);
                result.add(message.message());
                firstOffset = Math.min(firstOffset, message.queueOffset());
            }
        }
        if (!messages.isEmpty())
        {
            // Other queues come first.
            cached.put(window, messages);
        }
        polled = window;
        if (taken.isEmpty())
        {
            endCall();
            return result;
        }
        window.polledOffset(firstOffset);
        validOffsets.remove(window.queue());
        topicIds.replace(window.queue(), window.topicId());
        readPositions.compute(window.queue(), (queue, earlier) -> window.readPosition());
        uncommitted.merge(window.queue(), firstOffset, Math::min);
        window.done(taken);
        whenConsumed.run();
        return result;
    }

    private record Wait(long queueOffset, PerigeeException reason)
    {
    }
}
