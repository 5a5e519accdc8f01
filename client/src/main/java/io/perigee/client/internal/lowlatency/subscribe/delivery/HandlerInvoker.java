package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.Pull;
import io.perigee.client.internal.lowlatency.subscribe.queue.PullCursor;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.shared.GuardedHandler;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordView;
import io.perigee.transport.session.SessionTracer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;

import java.util.function.Consumer;

/**
 * Hands the next messages of a queue to the handler of a poll. Each message takes these steps:
 * <ol>
 * <li>Check its place, its tag and its keys. A message after the period ends the pull, and one that is not selected
 * continues at step 4.</li>
 * <li>Call the handler, unless the poll is at its limit or deadline. If the handler is not called or throws, the queue
 * stays at the message.</li>
 * <li>Count the message as kept, or commit it, if the subscription asks for that.</li>
 * <li>Move the position and the credit of the queue, unless the handler has moved the queue.</li>
 * </ol>
 */
public final class HandlerInvoker
{
    private final boolean keepsMessages;
    private final boolean commitsDelivered;
    private final OffsetCommits commits;
    private final SessionTracer tracer;
    private final RecordView view = new RecordView();
    private Consumer<PullCursor> endHandler;
    private MessageHandler handler;
    private int limit;
    private int delivered;
    /** Before this number of messages, the poll neither reaches its limit nor reads the clock. */
    private int uncheckedLimit;
    private boolean isStopped;
    private Throwable failure;
    /** Null unless polls have a deadline. */
    private NanoClock clock;
    private boolean timesEachCall;
    private long deadlineNs;

    HandlerInvoker(final Subscription subscription, final OffsetCommits commits, final SessionTracer tracer)
    {
        this.keepsMessages = subscription.returnsCredit();
        this.commitsDelivered = subscription.commitsDelivered();
        this.commits = commits;
        this.tracer = tracer;
    }

    /**
     * End each poll at its deadline, so that a slow handler does not cost the session.
     *
     * @param isExact whether to read the clock after each message, and not only after 1, 2, 4, 8 and so on.
     */
    public void pace(final NanoClock nanoClock, final boolean isExact)
    {
        clock = nanoClock;
        timesEachCall = isExact;
    }

    /** The handler gets a queue whose next message follows its period, and must end its pull. */
    void endHandler(final Consumer<PullCursor> newHandler)
    {
        endHandler = newHandler;
    }

    public void deadlineNs(final long timeNs)
    {
        deadlineNs = timeNs;
    }

    boolean isPastDeadline(final long nowNs)
    {
        return nowNs - deadlineNs >= 0;
    }

    void beginPoll(final MessageHandler messageHandler, final int messageLimit)
    {
        handler = messageHandler;
        limit = messageLimit;
        delivered = 0;
        uncheckedLimit = 0;
        isStopped = false;
    }

    /** Make the message that the handler has now the last one of this poll. */
    public void stopPoll()
    {
        limit = Math.min(limit, delivered + 1);
        uncheckedLimit = 0;
        isStopped = true;
    }

    /** As {@link GuardedHandler#precede}. */
    void precede(final Runnable action)
    {
        if (handler instanceof final GuardedHandler guarded)
        {
            guarded.precede(action);
        }
    }

    boolean isStopped()
    {
        return isStopped;
    }

    void endPoll()
    {
        handler = null;
    }

    /** Messages that were handed out in this poll. */
    int delivered()
    {
        return delivered;
    }

    public boolean isAtLimit()
    {
        return delivered >= limit || null != commits && commits.isFull();
    }

    /**
     * Whether a queue must not pass unwanted messages before the next poll: this one has ended at a message, for which
     * the application may yet add keys.
     */
    boolean holdsPosition(final PullCursor queue)
    {
        return queue.keys().addsAtReader() && delivered > 0 && delivered >= limit;
    }

    public boolean hasFailed()
    {
        return null != failure;
    }

    /** Throw what the handler threw in the last poll. */
    public void rethrowFailure()
    {
        if (null != failure)
        {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** Returns whether the message was handed out, or has another tag. */
    boolean onRecord(final PullCursor queue, final DirectBuffer buffer, final int offset)
    {
        return onMessages(queue, view.wrap(buffer, offset), null);
    }

    /**
     * Hand out the current entry of a batch record, and the following ones of its queue. Returns whether the entry that
     * the reader is at afterwards is done.
     */
    boolean onEntries(final PullCursor queue, final EntryReader entry)
    {
        final RecordView message = entry.expand();
        if (!keepsMessages && !timesEachCall && takesAll(queue) && handler instanceof final GuardedHandler guarded)
        {
            guarded.beginRun(message);
            final boolean isDone = onRun(queue, message, entry, guarded);
            guarded.endRun();
            return isDone;
        }

        return onMessages(queue, message, entry);
    }

    /** The same for the last value of an added key, which lies before the position of its queue. */
    boolean onAddedValue(final PullCursor queue, final DirectBuffer buffer, final int offset, final int length)
    {
        view.wrap(buffer, offset);
        final Pull pull = queue.pull();
        final long pullId = pull.id();
        final long queueOffset = view.queueOffset();
        final boolean isSelected = isSelected(queue, view);
        if (isSelected && !invoke(view))
        {
            return false;
        }

        final int keptLength = isSelected && keepsMessages ? length : 0;
        pull.onKept(keptLength);
        if (isSelected)
        {
            trackKey(queue, view);
        }
        if (pull.id() == pullId)
        {
            queue.keys().onValue(queueOffset);
            pull.onConsumed(length - keptLength);
        }
        return true;
    }

    /** The same for a tombstone of {@link HeldKeys}. The broker has not sent it, so it takes none of its credit. */
    boolean onTombstone(final PullCursor queue, final RecordView tombstone)
    {
        if (isSelected(queue, tombstone))
        {
            if (!invoke(tombstone))
            {
                return false;
            }
            final int keptLength = keepsMessages ? tombstone.length() : 0;
            queue.pull().onKept(keptLength);
            queue.pull().onConsumed(-keptLength);
        }
        trackKey(queue, tombstone);
        return true;
    }

    private static void trackKey(final PullCursor queue, final RecordView message)
    {
        final HeldKeys keys = queue.selection().heldKeys();
        if (null != keys)
        {
            keys.onMessage(message, queue.pull().keptBytes());
        }
    }

    private static boolean takesAll(final PullCursor queue)
    {
        return !queue.keys().isWatchList() && queue.selection().tags().acceptsAll() &&
            null == queue.selection().heldKeys() && !queue.comparesTimes();
    }

    private static boolean isSelected(final PullCursor queue, final RecordView message)
    {
        return !queue.startsAfter(message) && queue.selection().tags().accepts(message) &&
            queue.keys().accepts(message);
    }

    /** @param entry null for a message that has a record of its own. */
    private boolean onMessages(final PullCursor queue, final RecordView message, final EntryReader entry)
    {
        final Pull pull = queue.pull();
        final long pullId = pull.id();
        final QueuePosition queuePosition = queue.position();
        final boolean takesAll = takesAll(queue);
        // A direct reader checks its credit after each message that is kept.
        final boolean mayContinue = null != entry && !keepsMessages;
        final long term = message.term();
        long queueOffset = message.queueOffset();
        do
        {
            if (queue.endsBefore(message, queueOffset))
            {
                endHandler.accept(queue);
                return true;
            }

            final int length = message.length();
            int keptLength = 0;
            if (takesAll || isSelected(queue, message))
            {
                final long position = message.position();
                queue.maxOffset(Math.max(queue.maxOffset(), queueOffset + 1));
                if (!invoke(message))
                {
                    return false;
                }
                keptLength = keepsMessages ? length : 0;
                onHandled(queue, queueOffset, position, keptLength);
                trackKey(queue, message);
            }
            else if (holdsPosition(queue))
            {
                return false;
            }
            if (pull.id() == pullId || queue.keys().wasInterrupted(pullId))
            {
                queuePosition.onRead(queueOffset++, term);
                pull.onConsumed(length - keptLength);
            }
        }
        while (mayContinue && pull.id() == pullId && entry.expandNext());

        return true;
    }

    /**
     * The same steps if each message is selected, and none is kept or timed. Everything that the handler cannot observe
     * is done once for the run.
     */
    private boolean onRun(
        final PullCursor queue, final RecordView message, final EntryReader entry, final GuardedHandler guarded)
    {
        final Pull pull = queue.pull();
        final long pullId = pull.id();
        final QueuePosition queuePosition = queue.position();
        final boolean isAccounted = commitsDelivered || tracer.hasSample();
        int consumedLength = 0;
        boolean isDone = true;
        do
        {
            final long queueOffset = entry.queueOffset();
            if (queueOffset >= queue.endOffset())
            {
                endHandler.accept(queue);
                break;
            }
            if (queueOffset >= queue.maxOffset())
            {
                queue.maxOffset(queueOffset + 1);
            }
            if (delivered >= uncheckedLimit && !mayCall() || !call(guarded, message, queueOffset))
            {
                isDone = false;
                break;
            }
            if (isAccounted)
            {
                onHandled(queue, entry.queueOffset(), entry.position(), 0);
            }
            if (pull.id() != pullId)
            {
                break;
            }
            queuePosition.onRead(entry.queueOffset(), entry.term());
            consumedLength += entry.expandedLength();
        }
        while (entry.expandNext());

        pull.onConsumed(pull.id() == pullId ? consumedLength : 0);
        return isDone;
    }

    /** These count even if the handler has moved the queue. */
    private void onHandled(final PullCursor queue, final long queueOffset, final long position, final int keptLength)
    {
        tracer.onHandled(position);
        if (keptLength > 0)
        {
            queue.pull().onKept(keptLength);
        }
        if (commitsDelivered && queue instanceof final QueueSubscription subscribed)
        {
            commits.commit(subscribed, queueOffset + 1);
        }
    }

    /** Returns false if the poll takes no more messages, or the handler has thrown. */
    boolean invoke(final RecordView message)
    {
        if (!mayCall())
        {
            return false;
        }
        try
        {
            handler.onMessage(message);
            delivered++;
            return true;
        }
        catch (final Throwable thrown)
        {
            return fail(thrown);
        }
    }

    /** Returns false if the handler has thrown. */
    private boolean call(final GuardedHandler guarded, final RecordView message, final long queueOffset)
    {
        try
        {
            guarded.onMessageOfRun(message, queueOffset);
            delivered++;
            return true;
        }
        catch (final Throwable thrown)
        {
            return fail(thrown);
        }
    }

    private boolean fail(final Throwable thrown)
    {
        failure = thrown;
        uncheckedLimit = 0;
        return false;
    }

    private boolean mayCall()
    {
        if (null != clock && isLate())
        {
            limit = delivered;
        }
        if (isAtLimit() || hasFailed())
        {
            return false;
        }
        uncheckedLimit = (int)Math.min(limit, 2L * Integer.highestOneBit(delivered));
        return true;
    }

    private boolean isLate()
    {
        return delivered > 0 && (timesEachCall || BitUtil.isPowerOfTwo(delivered)) && isPastDeadline(clock.nanoTime());
    }
}
