package io.perigee.client.internal.classic.consumer;

import io.perigee.client.Subscriber;
import io.perigee.client.internal.classic.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.classic.consumer.dispatch.Receipt;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.record.RecordView;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides when the messages of a queue enter its window, a run at a time. Belongs to the I/O thread.
 * <ol>
 * <li>A message is held with its body as it was stored. The credit of the queue bounds the held messages, and other
 * queues go on.</li>
 * <li>It is admitted when the cache limits, the span of offsets and the pull interval allow that.</li>
 * <li>It is decoded, and enters the {@link QueueWindow}. The queue waits at a message that cannot be decoded.</li>
 * </ol>
 */
final class QueueIntake
{
    private static final long DECODE_RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** Waits in the place of a {@link SnapshotMark}. */
    private static final MessageExt MARK = new MessageExt();

    private final QueueWindow window;
    private final ConsumerOptions settings;
    private final ConsumerLog log;
    private final CacheLimits.Share share;
    private final ArrayDeque<CachedMessage> held = new ArrayDeque<>();
    /** Each stands for the next held {@link #MARK}. */
    private final ArrayDeque<SnapshotMark> marks = new ArrayDeque<>(0);
    /** Null unless added keys start at the offset of the application. */
    private final Receipts receipts;
    private long heldBytes;
    private long receivedCount;
    private long pullStartNs;
    private int pullCount;
    private long pullBytes;
    private boolean isActive;
    /** The message that could not be decoded; null for none. */
    private CachedMessage undecodable;
    private long retryNs;

    QueueIntake(
        final QueueWindow window,
        final ConsumerOptions settings,
        final CacheLimits.Share share,
        final ConsumerLog log,
        final boolean mayBeReread)
    {
        this.receipts = mayBeReread ? new Receipts(window) : null;
        this.window = window;
        this.settings = settings;
        this.log = log;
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

    void hold(final RecordView view, final Subscriber subscriber, final QueueReader reader)
    {
        // The copy comes first: if it throws, the record arrives again, and must not find its own receipt.
        final MessageExt copy = reader.copy(view, subscriber, window);
        final Receipt receipt =
            null == receipts ? null : receipts.add(view, subscriber.nextOffset(view.topicId(), view.queueId()));
        if (null != receipts && null == receipt)
        {
            window.skipped(view.length());
            return;
        }
        final CachedMessage message =
            new CachedMessage(copy, view.queueOffset(), view.length(), subscriber.deferHandled(view.position()));
        message.receipt(receipt);
        held.addLast(message);
        receivedCount++;
        heldBytes += message.lengthBytes();
    }

    /** @param queueOffset before which the queue is consumed when the mark is reached. */
    void hold(final SnapshotMark mark, final long queueOffset)
    {
        marks.addLast(mark);
        held.addLast(new CachedMessage(MARK, queueOffset, 0, null));
    }

    /**
     * Put the messages that the limits let pass into the window. Only while it {@link #isHolding()}.
     *
     * @param run empty; gets them.
     */
    void admit(final QueueReader reader, final List<CachedMessage> run, final int limit, final long nowNs)
    {
        updateShare();
        if (MARK == held.getFirst().message())
        {
            passMark();
            return;
        }

        final CachedMessage oldest = window.first();
        final long spanEnd = settings.maxSpan() + (null == oldest ? held.getFirst() : oldest).queueOffset();
        // The span lets one batch pass: the messages of a rare tag lie far apart.
        final long minCount = settings.getPullBatchSize() - (null == oldest ? 0 : window.countFrom(oldest));
        try
        {
            CachedMessage message;
            while (run.size() < limit && null != (message = held.peekFirst()) && MARK != message.message() &&
                share.hasRoom() && (message.queueOffset() <= spanEnd || run.size() < minCount) &&
                tryPull(message.lengthBytes(), nowNs) && tryComplete(reader, message, nowNs))
            {
                run.add(message);
                held.removeFirst();
                heldBytes -= message.lengthBytes();
                share.onAdmitted(message.heapBytes() - message.lengthBytes());
            }
        }
        finally
        {
            if (!run.isEmpty())
            {
                window.add(run);
            }
        }
    }

    /**
     * Offset of the first message that is not done.
     *
     * @param nextOffset of the next record that will arrive.
     */
    long position(final long nextOffset)
    {
        // The receipts are read first: an abandoned message is done, and counts in the window.
        final long limit = null == receipts ? Long.MAX_VALUE : receipts.unfinishedOffset(nextOffset);
        return Math.min(limit, window.commitOffset(held.isEmpty() ? nextOffset : held.peekFirst().queueOffset()));
    }

    /** Keys are about to be added: move the subscriber back to the offset of the application. */
    void rewind(final Subscriber subscriber, final boolean isOrderly)
    {
        final int queueId = window.queue().getQueueId();
        final Subscriber.Position ahead = subscriber.position(window.topicId(), queueId);
        if (null == receipts || null == ahead || window.isDropped())
        {
            return;
        }
        final long offset = receipts.rewind(ahead.queueOffset(), isOrderly);
        retainHeld((message) -> !message.receipt().isRecalled());
        if (offset < ahead.queueOffset())
        {
            subscriber.seek(window.topicId(), queueId, new Subscriber.Position(offset, ahead.logId(), ahead.term()));
        }
    }

    /** A condition that holds once the records that have arrived so far are done or dropped. */
    BooleanSupplier whenConsumed()
    {
        final long count = receivedCount;
        return () ->
        {
            final CachedMessage oldest = window.first();
            final long openCount = held.size() - marks.size() + (null == oldest ? 0 : window.countFrom(oldest));
            return window.isDropped() || 0 == openCount || receivedCount - openCount >= count;
        };
    }

    /** Drop the waiting records of other keys, and return such messages of the window that are not recalled. */
    List<MessageExt> retain(final ConsumerKeys keys)
    {
        retainHeld((it) -> keys.accepts(it.message()));

        return window.cached().stream().filter((it) -> !keys.accepts(it.message()))
            .filter((it) -> null == it.receipt() || !it.receipt().tryRecall()).map(CachedMessage::message).toList();
    }

    private void retainHeld(final Predicate<CachedMessage> isKept)
    {
        for (int i = held.size(); i > 0; i--)
        {
            final CachedMessage message = held.removeFirst();
            if (MARK == message.message() || isKept.test(message))
            {
                held.addLast(message);
            }
            else
            {
                receivedCount--;
                heldBytes -= message.lengthBytes();
                window.skipped(message.lengthBytes());
                if (null != message.receipt() && message.receipt().tryRecall())
                {
                    message.receipt().done();
                }
            }
        }
    }

    /** Report the cached messages to the limits. */
    void updateShare()
    {
        share.update(window.cachedCount(), window.cachedBytes() + heldBytes);
    }

    /** The queue is not read any more. The credit of the records that wait is due at once. */
    void drop(final long nowNs)
    {
        window.drop(nowNs);
        window.skipped((int)heldBytes);
        held.clear();
        marks.clear();
        heldBytes = 0;
        share.leave();
    }

    /** Its messages do not count any more. */
    void close()
    {
        share.update(0, 0);
    }

    /** Returns false while the queue waits at a message that cannot be decoded: no message is skipped. */
    private boolean tryComplete(final QueueReader reader, final CachedMessage message, final long nowNs)
    {
        if (message == undecodable && nowNs - retryNs < 0)
        {
            return false;
        }

        try
        {
            reader.complete(message);
            undecodable = null;
            return true;
        }
        catch (final Throwable ex)
        {
            if (message != undecodable)
            {
                log.onUndecodable(window.queue(), message.queueOffset(), ex);
            }
            undecodable = message;
            retryNs = nowNs + DECODE_RETRY_NS;
            return false;
        }
    }

    private void passMark()
    {
        if (marks.getFirst().tryPass())
        {
            marks.removeFirst();
            held.removeFirst();
        }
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
