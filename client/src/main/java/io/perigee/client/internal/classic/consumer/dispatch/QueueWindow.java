package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.FailedInput;
import io.perigee.client.Subscriber;
import io.perigee.common.message.MessageQueue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The messages of a queue that are not consumed yet. A message takes these steps:
 * <ol>
 * <li>The I/O thread adds it.</li>
 * <li>A thread of the listener ends it. A failed message ends when the broker has taken it back.</li>
 * <li>The I/O thread takes its bytes as room, for which the broker gets credit.</li>
 * </ol>
 * The offset of the first message may be committed, even if later ones are done.
 */
public final class QueueWindow
{
    /** An offset that is not known. */
    public static final long UNKNOWN = -1;

    private final ReentrantLock lock = new ReentrantLock();
    private final MessageQueue queue;
    private final int topicId;
    private final BooleanSupplier hasLease;
    private final Consumer<FailedMessage> failedMessages;
    private volatile Subscriber.Position readPosition;
    /** A list without the messages that are done: one slow message must not keep their bodies in the heap. */
    private final AtomicReference<CachedMessage> first = new AtomicReference<>();
    // Written with the lock, and read without it.
    private final AtomicInteger cachedCount = new AtomicInteger();
    private final AtomicLong cachedBytes = new AtomicLong();
    private final AtomicInteger doneBytes = new AtomicInteger();
    private final AtomicInteger callCount = new AtomicInteger();
    private final AtomicInteger sentBackCount = new AtomicInteger();
    private final Queue<StepCall> unsentCalls = new ConcurrentLinkedQueue<>();
    private volatile FailedInput failedInput;
    private volatile int maxStepLengthBytes;
    private CachedMessage last;
    private long addedCount;
    private long abandonedOffset = Long.MAX_VALUE;
    private long droppedNs;
    private long committedOffset = UNKNOWN;
    private volatile long polledOffset = Long.MAX_VALUE;
    private volatile boolean isDropped;

    /**
     * @param hasLease       whether the queue is certainly this member's.
     * @param failedMessages sends messages back to the broker; called by any thread.
     */
    public QueueWindow(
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

    public MessageQueue queue()
    {
        return queue;
    }

    /** A position after its messages, which names their log; null if there is none. */
    Subscriber.Position readPosition()
    {
        return readPosition;
    }

    public void readPosition(final Subscriber.Position position)
    {
        readPosition = position;
    }

    public int topicId()
    {
        return topicId;
    }

    public void add(final List<CachedMessage> messages)
    {
        lock.lock();
        try
        {
            long heapBytes = 0;
            for (int i = 0; i < messages.size(); i++)
            {
                final CachedMessage message = messages.get(i);
                message.sequence = addedCount++;
                message.previous = last;
                if (null == last)
                {
                    first.setRelease(message);
                }
                else
                {
                    last.next = message;
                }
                last = message;
                heapBytes += message.heapBytes();
            }
            cachedBytes.setRelease(cachedBytes.get() + heapBytes);
            cachedCount.setRelease(cachedCount.get() + messages.size());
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
    public boolean tryBeginCall()
    {
        if (!mayConsume())
        {
            return false;
        }
        callCount.incrementAndGet();
        // A thread that drops the window looks for calls afterwards.
        if (isDropped)
        {
            endCall();
            return false;
        }
        return true;
    }

    /** Whether a further call of the listener may follow without {@link #endCall()}. */
    boolean mayConsume()
    {
        return !isDropped && hasLease.getAsBoolean();
    }

    /** Returns false, and ends the message, if it was recalled. */
    boolean tryHandOut(final CachedMessage message)
    {
        if (null == message.receipt() || message.receipt().tryHandOut())
        {
            return true;
        }
        done(List.of(message));
        return false;
    }

    /** The messages of a batch, which is not empty, without the recalled ones. */
    List<CachedMessage> handOut(final List<CachedMessage> batch)
    {
        return null == batch.get(0).receipt() ? batch : batch.stream().filter(this::tryHandOut).toList();
    }

    /** The lowest offset of the application's last poll; {@link Long#MAX_VALUE} if that had none of this queue. */
    public long polledOffset()
    {
        return polledOffset;
    }

    void polledOffset(final long queueOffset)
    {
        polledOffset = queueOffset;
    }

    public void endCall()
    {
        callCount.decrementAndGet();
    }

    /**
     * Send a message back to the broker, unless it is done or on its way. Until {@link #onSentBack} the queue is not
     * handed over.
     */
    public void sendBack(final FailedMessage failed)
    {
        lock.lock();
        try
        {
            if (failed.message().isDone() || failed.message().isSentBack())
            {
                return;
            }
            failed.message().isSentBack(true);
            sentBackCount.incrementAndGet();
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
    public void onSentBack(final FailedMessage failed, final boolean isStored)
    {
        if (isStored)
        {
            done(List.of(failed.message()));
        }
        lock.lock();
        try
        {
            failed.message().isSentBack(false);
            sentBackCount.decrementAndGet();
        }
        finally
        {
            lock.unlock();
        }
        failed.whenEnded().accept(isStored);
    }

    boolean isCalling()
    {
        return callCount.get() > 0;
    }

    /** Whether the listener consumes messages of the queue at this moment, or some are on their way back. */
    public boolean isConsuming()
    {
        // In this order: a call sends its messages back before it ends.
        return isCalling() || sentBackCount.get() > 0;
    }

    /** Messages are not consumed, because the window was dropped: the offset stays before them. */
    public void abandon(final Collection<CachedMessage> messagesLeft)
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
        done(List.copyOf(messagesLeft));
    }

    public void done(final List<CachedMessage> ended)
    {
        lock.lock();
        try
        {
            for (int i = 0; i < ended.size(); i++)
            {
                final CachedMessage message = ended.get(i);
                if (!message.isDone())
                {
                    message.done();
                    unlink(message);
                    doneBytes.setRelease(doneBytes.get() + message.lengthBytes());
                    cachedBytes.setRelease(cachedBytes.get() - message.heapBytes());
                    // Last: the I/O thread expects no more credit of an empty window.
                    cachedCount.setRelease(cachedCount.get() - 1);
                }
            }
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Messages were dropped before they entered the window: their credit is due at once.
     */
    public void skipped(final int lengthBytes)
    {
        lock.lock();
        try
        {
            doneBytes.addAndGet(lengthBytes);
        }
        finally
        {
            lock.unlock();
        }
    }

    /** The input whose outputs were refused; null if there is none. */
    FailedInput failedInput()
    {
        return failedInput;
    }

    int maxStepLengthBytes()
    {
        return maxStepLengthBytes;
    }

    /** Set the terms for the next calls of a step listener. */
    public void prepareSteps(final FailedInput input, final int maxLengthBytes)
    {
        maxStepLengthBytes = maxLengthBytes;
        failedInput = input;
    }

    /** Calls of a step listener whose outputs are in no step yet. Each is added before its messages are done. */
    public Queue<StepCall> unsentCalls()
    {
        return unsentCalls;
    }

    /**
     * Offset that may be committed.
     *
     * @param nextOffset of the next message that will arrive.
     */
    public long commitOffset(final long nextOffset)
    {
        lock.lock();
        try
        {
            final StepCall unsent = unsentCalls.peek();
            if (null != unsent)
            {
                return unsent.firstOffset();
            }
            return Math.min(abandonedOffset, null == first.get() ? nextOffset : first.get().queueOffset());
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
    public int takeRoom()
    {
        if (0 == doneBytes.get())
        {
            return 0;
        }
        lock.lock();
        try
        {
            return doneBytes.getAndSet(0);
        }
        finally
        {
            lock.unlock();
        }
    }

    public int cachedCount()
    {
        return cachedCount.get();
    }

    /** Length of the messages that are not done, as they are in the heap. */
    public long cachedBytes()
    {
        return cachedBytes.get();
    }

    /** A copy of the list of messages that are not done. */
    public List<CachedMessage> cached()
    {
        lock.lock();
        try
        {
            final List<CachedMessage> messages = new ArrayList<>();
            for (CachedMessage message = first.get(); null != message; message = message.next)
            {
                messages.add(message);
            }
            return messages;
        }
        finally
        {
            lock.unlock();
        }
    }

    /** The first message that is not done; null for none. */
    public CachedMessage first()
    {
        return first.get();
    }

    /** Number of the messages that were added from this one on. The I/O thread only. */
    public long countFrom(final CachedMessage message)
    {
        return addedCount - message.sequence;
    }

    /**
     * The messages must not be consumed any more: dispatchers abandon them without calling the listener.
     *
     * @param nowNs time of the first call.
     */
    public void drop(final long nowNs)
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
    public long committedOffset()
    {
        return committedOffset;
    }

    public void committedOffset(final long queueOffset)
    {
        committedOffset = queueOffset;
    }

    /** When the window was dropped. The I/O thread only. */
    public long droppedNs()
    {
        return droppedNs;
    }

    public boolean isDropped()
    {
        return isDropped;
    }

    private void unlink(final CachedMessage message)
    {
        if (null == message.previous)
        {
            first.setRelease(message.next);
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
