package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.PerigeeException;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * Hands messages from the I/O thread to the application.
 */
public interface MessageDispatcher
{
    /**
     * Consume messages. Called by the I/O thread; never waits.
     *
     * @param window   of their queue, to be told when they are done.
     * @param messages in the order of the queue, at most as many as the application takes at once.
     */
    void submit(QueueWindow window, List<CachedMessage> messages);

    /**
     * Consume all messages of a queue that have arrived together.
     *
     * @param run          which the caller uses again.
     * @param batchMaxSize number of messages that the application takes at once.
     */
    default void submitRun(final QueueWindow window, final List<CachedMessage> run, final int batchMaxSize)
    {
        for (int from = 0; from < run.size(); from += batchMaxSize)
        {
            submit(window, batchOf(run, from, batchMaxSize));
        }
    }

    /** A copy of the batch that starts at an index of a run. */
    static List<CachedMessage> batchOf(final List<CachedMessage> run, final int from, final int batchMaxSize)
    {
        return 1 == batchMaxSize ?
            List.of(run.get(from)) : List.copyOf(run.subList(from, Math.min(run.size(), from + batchMaxSize)));
    }

    /**
     * The messages of a queue must not be consumed any more: abandon those that no task will meet. Called by the I/O
     * thread, which submits no more messages of the window. Idempotent.
     */
    default void onDropped(final QueueWindow window)
    {
    }

    /**
     * Whether a call that must be the only one of a queue still runs for a dropped window. The queue must then be
     * neither consumed nor given to another member. Called by the I/O thread.
     */
    default boolean isHeld(final MessageQueue queue)
    {
        return false;
    }

    /**
     * Whether a running call may {@linkplain #isHeld hold} its queue. Called by any thread.
     */
    default boolean mayHoldQueues()
    {
        return false;
    }

    /** Time alone will bring work after a delay. */
    default void expectWork(final long delayNs)
    {
    }

    /** Duration of the oldest orderly call that runs; 0 without one. */
    default long runningCallNs()
    {
        return 0;
    }

    /** Whether two calls of one queue must never overlap. */
    default boolean isOrderly()
    {
        return false;
    }

    /**
     * Run a task of the application, in a thread of its listener if it has one. Called by the I/O thread.
     */
    default void execute(final Runnable task)
    {
        task.run();
    }

    /**
     * Do what is due by now. Called by the I/O thread in each duty cycle.
     *
     * @return how much was done.
     */
    default int doWork()
    {
        return 0;
    }

    /**
     * Whether {@link #doWork()} will have something to do in a moment.
     */
    default boolean isDueSoon()
    {
        return false;
    }

    /**
     * Set what the application's threads run after they have ended messages. Called before the first message.
     */
    default void whenConsumed(final Runnable action)
    {
    }

    /**
     * Offset that may be committed.
     *
     * @param queueOffset before which all messages are done.
     * @return this offset or a lower one; negative for none.
     */
    default long commitOffset(final MessageQueue queue, final long queueOffset)
    {
        return queueOffset;
    }

    /**
     * The topic of a queue was deleted: its offsets mean nothing in a new topic of that name.
     */
    default void onDeleted(final MessageQueue queue)
    {
    }

    /** Whether the application names offsets, so that windows need their read position. */
    default boolean needsPositions()
    {
        return false;
    }

    /**
     * A crash or restore has removed the messages of a queue from an offset on: other messages get their offsets.
     */
    default void onTakenBack(final MessageQueue queue, final long queueOffset)
    {
    }

    /**
     * A queue continues at another offset, as the application wants.
     */
    default void onSeek(final MessageQueue queue)
    {
    }

    /** The queue waits at an offset, because it would otherwise skip messages. */
    default void onWait(final MessageQueue queue, final long queueOffset, final PerigeeException reason)
    {
    }

    /**
     * A queue continues at another offset, because that of the group was reset, or the broker has lost messages.
     */
    default void onMoved(final MessageQueue queue)
    {
    }
}
