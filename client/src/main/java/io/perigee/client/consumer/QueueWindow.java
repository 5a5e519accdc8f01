package io.perigee.client.consumer;

import io.perigee.common.message.MessageQueue;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The messages of a queue that are not consumed yet. The offset of the first one may be committed, even if later ones
 * are done. The I/O thread adds messages, the threads of the listener end them.
 */
final class QueueWindow
{
    private final ReentrantLock lock = new ReentrantLock();
    private final MessageQueue queue;
    private final int topicId;
    private final BooleanSupplier hasLease;
    private final Consumer<FailedMessage> failedMessages;
    /** A list without the messages that are done: one slow message must not keep their bodies in the heap. */
    private volatile CachedMessage first;
    private CachedMessage last;
    private long addedCount;
    private volatile int cachedCount;
    private volatile long cachedBytes;
    private volatile int doneBytes;
    private int callCount;
    private long abandonedOffset = Long.MAX_VALUE;
    private long droppedNs;
    private long committedOffset = BrokerConsumer.UNKNOWN;
    private volatile boolean isDropped;

    /**
     * @param hasLease       whether the queue is certainly this member's.
     * @param failedMessages sends messages back to the broker; called by any thread.
     */
    QueueWindow(
        final MessageQueue queue,
        final int topicId,
        final BooleanSupplier hasLease,
        final Consumer<FailedMessage> failedMessages)
    {
        this.failedMessages = failedMessages;
        this.hasLease = hasLease;
        this.queue = queue;
        this.topicId = topicId;
    }

    MessageQueue queue()
    {
        return queue;
    }

    int topicId()
    {
        return topicId;
    }

    void add(final CachedMessage message)
    {
        lock.lock();
        try
        {
            message.sequence = addedCount++;
            message.previous = last;
            if (null == last)
            {
                first = message;
            }
            else
            {
                last.next = message;
            }
            last = message;
            cachedBytes += message.heapBytes();
            cachedCount++;
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Begin a call of the listener, to be ended by {@link #endCall()}.
     *
     * @return false if messages must not be consumed now, or not any more.
     */
    boolean tryBeginCall()
    {
        lock.lock();
        try
        {
            final boolean mayConsume = !isDropped && hasLease.getAsBoolean();
            callCount += mayConsume ? 1 : 0;
            return mayConsume;
        }
        finally
        {
            lock.unlock();
        }
    }

    void endCall()
    {
        lock.lock();
        try
        {
            callCount--;
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Send a message back to the broker, unless it is done or on its way. Until {@link #onSentBack} the queue is not
     * handed over.
     */
    void sendBack(final FailedMessage failed)
    {
        lock.lock();
        try
        {
            if (failed.message().isDone() || failed.message().isSentBack())
            {
                return;
            }
            failed.message().isSentBack(true);
            callCount++;
        }
        finally
        {
            lock.unlock();
        }
        failedMessages.accept(failed);
    }

    /**
     * The broker has answered, or cannot be asked.
     *
     * @param isStored whether it has the message, so that its offset can be committed.
     */
    void onSentBack(final FailedMessage failed, final boolean isStored)
    {
        if (isStored)
        {
            done(List.of(failed.message()));
        }
        lock.lock();
        try
        {
            failed.message().isSentBack(false);
            callCount--;
        }
        finally
        {
            lock.unlock();
        }
        failed.whenEnded().accept(isStored);
    }

    /** Whether the listener consumes messages of the queue at this moment, or some are on their way back. */
    boolean isConsuming()
    {
        lock.lock();
        try
        {
            return callCount > 0;
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Messages are not consumed, because the window was dropped: the offset stays before them. */
    void abandon(final Collection<CachedMessage> messagesLeft)
    {
        lock.lock();
        try
        {
            for (final CachedMessage message : messagesLeft)
            {
                abandonedOffset = message.isDone() ? abandonedOffset :
                    Math.min(abandonedOffset, message.queueOffset());
            }
        }
        finally
        {
            lock.unlock();
        }
        done(messagesLeft);
    }

    void done(final Collection<CachedMessage> ended)
    {
        lock.lock();
        try
        {
            for (final CachedMessage message : ended)
            {
                if (!message.isDone())
                {
                    message.done();
                    unlink(message);
                    doneBytes += message.lengthBytes();
                    cachedBytes -= message.heapBytes();
                    // Last: the I/O thread expects no more credit of an empty window.
                    cachedCount--;
                }
            }
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Records were dropped before they became messages: their credit is due at once.
     */
    void skipped(final int lengthBytes)
    {
        lock.lock();
        try
        {
            doneBytes += lengthBytes;
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Offset that may be committed.
     *
     * @param nextOffset of the next message that will arrive.
     */
    long commitOffset(final long nextOffset)
    {
        lock.lock();
        try
        {
            return Math.min(abandonedOffset, null == first ? nextOffset : first.queueOffset());
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Take the credit that is due for consumed messages.
     *
     * @return bytes.
     */
    int takeRoom()
    {
        if (0 == doneBytes)
        {
            return 0;
        }
        lock.lock();
        try
        {
            final int room = doneBytes;
            doneBytes = 0;
            return room;
        }
        finally
        {
            lock.unlock();
        }
    }

    int cachedCount()
    {
        return cachedCount;
    }

    /** Length of the messages that are not done, as they are in the heap. */
    long cachedBytes()
    {
        return cachedBytes;
    }

    /**
     * Whether the next message would be too far from the first one that is not done. The I/O thread only.
     *
     * @param minCount messages that are never too far: those of a rare tag lie far apart.
     */
    boolean exceedsSpan(final long queueOffset, final int maxSpan, final int minCount)
    {
        final CachedMessage oldest = first;
        return null != oldest && queueOffset - oldest.queueOffset() > maxSpan &&
            addedCount - oldest.sequence >= minCount;
    }

    /**
     * The messages must not be consumed any more: dispatchers abandon them without calling the listener.
     *
     * @param nowNs time of the first call.
     */
    void drop(final long nowNs)
    {
        lock.lock();
        try
        {
            droppedNs = isDropped ? droppedNs : nowNs;
            isDropped = true;
        }
        finally
        {
            lock.unlock();
        }
    }

    /** The offset that was committed last. The I/O thread only. */
    long committedOffset()
    {
        return committedOffset;
    }

    void committedOffset(final long queueOffset)
    {
        committedOffset = queueOffset;
    }

    /** When the window was dropped. The I/O thread only. */
    long droppedNs()
    {
        return droppedNs;
    }

    boolean isDropped()
    {
        return isDropped;
    }

    private void unlink(final CachedMessage message)
    {
        if (null == message.previous)
        {
            first = message.next;
        }
        else
        {
            message.previous.next = message.next;
        }
        if (null == message.next)
        {
            last = message.previous;
        }
        else
        {
            message.next.previous = message.previous;
        }
        message.previous = null;
        message.next = null;
    }
}
