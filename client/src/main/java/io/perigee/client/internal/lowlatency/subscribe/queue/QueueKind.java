package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.SubscriptionListener;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.PullLastValuesEncoder;
import org.agrona.concurrent.NanoClock;

/**
 * How the broker reads a queue for a subscriber: every message in order, which the default methods describe, or from
 * the {@linkplain LastValueRead last values}. A kind owns the state that its pulls need besides the position.
 * <p>
 * Each frame calls the kind. With two implementations the compiler inlines these calls; with a third it may not.
 */
interface QueueKind
{
    QueueKind EVERY_MESSAGE = new QueueKind()
    {
    };

    /** Whether the broker sends last values now, and not all messages. */
    default boolean readsLastValues()
    {
        return false;
    }

    /** Whether the next pull starts a snapshot. */
    default boolean needsSnapshot()
    {
        return false;
    }

    /** Whether the application has yet to get the end of a snapshot. */
    default boolean awaitsSnapshot()
    {
        return false;
    }

    /** See {@link PullCursor#isLastValue}. */
    default boolean isLastValue(final long queueOffset)
    {
        return false;
    }

    /** The offset before which nothing is left to read, given the next offset of the position. */
    default long resumeOffset(final long nextOffset)
    {
        return nextOffset;
    }

    /** See {@link PullCursor#creditBytes}. */
    default int creditBytes(final int usualBytes)
    {
        return usualBytes;
    }

    /** Half of the credit is used up, and the broker gets more. */
    default void renewCredit(final int usualBytes, final NanoClock clock)
    {
    }

    /** Fill the frame that precedes a pull while the queue {@linkplain #readsLastValues reads last values}. */
    default void onPull(final PullLastValuesEncoder frame)
    {
    }

    /** Change the start of a pull, which names the position of the queue so far. */
    default void onPull(final PullEncoder frame)
    {
    }

    /** See {@link PullCursor#onRecords}. */
    default void onRecords(final long endOffset, final long drainCount)
    {
    }

    /** See {@link PullCursor#onReadTo}. */
    default void onReadTo(final long queueOffset)
    {
    }

    /** A snapshot starts or ends. Returns false if the pull has not asked for last values. */
    default boolean onSnapshotMark(final boolean isEnd, final long queueOffset)
    {
        return false;
    }

    /** The cursor has taken over the offsets of a WatchMark. */
    default void onWatchMark()
    {
    }

    /** The application has moved the queue, and has all messages before the offset. */
    default void onSought(final long queueOffset)
    {
    }

    /** The broker or the group has moved the queue, so that messages are left out or repeated. */
    default void onMoved()
    {
    }

    /** The broker no longer has a queue that this subscriber has read. */
    default void onQueueEnded(final SubscriptionListener listener)
    {
    }
}
