package io.perigee.client.consumer;

import io.perigee.journal.record.RecordView;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the records of a queue become messages of its window. A record that a limit or the pull interval holds
 * back waits as it was stored, so the credit of the queue bounds these, and other queues go on. Belongs to the I/O
 * thread.
 */
final class QueueIntake
{
    /**
     * A copy of a record that waits.
     *
     * @param bytes       of the record.
     * @param queueOffset of its message.
     * @param whenDone    null for nothing.
     */
    record HeldRecord(byte[] bytes, long queueOffset, Runnable whenDone)
    {
    }

    private final QueueWindow window;
    private final ConsumerSettings settings;
    private final CacheLimits.Share share;
    private final ArrayDeque<HeldRecord> held = new ArrayDeque<>();
    /** Messages that have arrived in a row, and are not in the window yet. */
    private final List<CachedMessage> run = new ArrayList<>();
    private long runBytes;
    private long heldBytes;
    private long pullStartNs;
    private int pullCount;
    private long pullBytes;
    private boolean isActive;

    QueueIntake(final QueueWindow window, final ConsumerSettings settings, final CacheLimits.Share share)
    {
        this.window = window;
        this.settings = settings;
        this.share = share;
    }

    QueueWindow window()
    {
        return window;
    }

    /** Whether it has messages or records, or credit is due for them. */
    boolean isActive()
    {
        return isActive;
    }

    void isActive(final boolean hasWork)
    {
        isActive = hasWork;
    }

    boolean isHolding()
    {
        return !held.isEmpty();
    }

    /** Returns whether a record that has just arrived may become a message now. */
    boolean tryAdmit(final RecordView view, final long nowNs)
    {
        return held.isEmpty() && tryAdmit(view.queueOffset(), view.length(), nowNs);
    }

    void hold(final RecordView view, final Runnable whenDone)
    {
        final byte[] bytes = new byte[view.length()];
        view.buffer().getBytes(view.offset(), bytes);
        held.addLast(new HeldRecord(bytes, view.queueOffset(), whenDone));
        heldBytes += bytes.length;
    }

    /** Returns the number of messages that wait for {@link #submitRun}. */
    int add(final CachedMessage message)
    {
        run.add(message);
        runBytes += message.heapBytes();
        return run.size();
    }

    /** Put the added messages into the window, and hand them to the dispatcher. */
    void submitRun(final MessageDispatcher dispatcher, final int batchMaxSize)
    {
        try
        {
            window.add(run);
            dispatcher.submitRun(window, run, batchMaxSize);
        }
        finally
        {
            run.clear();
            runBytes = 0;
        }
    }

    /** The first record that waits, if it may become a message now; otherwise null. */
    HeldRecord release(final long nowNs)
    {
        final HeldRecord first = held.peekFirst();
        if (null == first || window.isDropped() || !tryAdmit(first.queueOffset, first.bytes.length, nowNs))
        {
            return null;
        }
        heldBytes -= first.bytes.length;
        return held.removeFirst();
    }

    /**
     * Offset of the first message that is not done.
     *
     * @param nextOffset of the next record that will arrive.
     */
    long position(final long nextOffset)
    {
        return window.commitOffset(!run.isEmpty() ? run.get(0).queueOffset() :
            held.isEmpty() ? nextOffset : held.peekFirst().queueOffset);
    }

    /** Report the cached messages to the limits. */
    void updateShare()
    {
        share.update(window.cachedCount() + run.size(), window.cachedBytes() + runBytes + heldBytes);
    }

    /** The queue is not read any more. The credit of the records that wait is due at once. */
    void drop(final long nowNs)
    {
        window.drop(nowNs);
        window.skipped((int)heldBytes);
        held.clear();
        heldBytes = 0;
        share.leave();
    }

    /** Its messages do not count any more. */
    void close()
    {
        share.update(0, 0);
    }

    private boolean tryAdmit(final long queueOffset, final int lengthBytes, final long nowNs)
    {
        updateShare();
        return share.hasRoom() &&
            !window.exceedsSpan(queueOffset, settings.maxSpan(), settings.getPullBatchSize() - run.size()) &&
            tryPull(lengthBytes, nowNs);
    }

    /** With a pull interval a queue passes one batch in each interval, as if it were pulled. */
    private boolean tryPull(final int lengthBytes, final long nowNs)
    {
        final long intervalMs = settings.pullIntervalMs();
        if (intervalMs <= 0)
        {
            return true;
        }
        if (0 == pullCount || nowNs - pullStartNs >= TimeUnit.MILLISECONDS.toNanos(intervalMs))
        {
            pullStartNs = nowNs;
            pullCount = 0;
            pullBytes = 0;
        }
        else if (pullCount >= settings.getPullBatchSize() || pullBytes + lengthBytes > settings.maxPullBytes())
        {
            return false;
        }
        pullCount++;
        pullBytes += lengthBytes;
        return true;
    }
}
