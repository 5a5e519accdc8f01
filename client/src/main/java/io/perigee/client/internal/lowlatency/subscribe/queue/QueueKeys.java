package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.WatchMarkDecoder;

/**
 * The keys that a queue is read for: all, which the default methods describe, or those of a watch list.
 * {@link QueueWatch} defines the terms.
 * <p>
 * Each message calls these methods. With two implementations the compiler inlines the calls; with a third it may not.
 */
public interface QueueKeys
{
    QueueKeys ALL = new QueueKeys()
    {
    };

    default boolean isWatchList()
    {
        return false;
    }

    default boolean accepts(final RecordView message)
    {
        return true;
    }

    /** Whether keys can be added that start at the offset of the reader, and not with their last values. */
    default boolean addsAtReader()
    {
        return false;
    }

    /** Whether the next records are last values of added keys, which do not move the position. */
    default boolean isInValues()
    {
        return false;
    }

    /** Whether the broker has yet to apply a change to this queue. */
    default boolean isBehind()
    {
        return false;
    }

    /** Whether the queue has completed the change of a number, and all earlier ones. */
    default boolean isComplete(final int changeNumber)
    {
        return true;
    }

    /** Returns false while a pull would overtake an addition, and pass the messages of its keys. */
    default boolean mayPull()
    {
        return true;
    }

    /** Let the next pull name the list. Returns false if it would have done so anyway. */
    default boolean selectAtBroker()
    {
        return false;
    }

    /** Whether a pull has ended without a move of its queue. */
    default boolean wasInterrupted(final long pullId)
    {
        return false;
    }

    /** Keys were added while a pull is open. Returns whether that pull must be interrupted. */
    default boolean onAddition(final long nextOffset)
    {
        return false;
    }

    /** A frame of messages was read. Returns whether the pull must be interrupted, for the broker to select again. */
    default boolean onProgress(final long nextOffset, final long maxOffset)
    {
        return false;
    }

    default void onInterrupted(final long pullId)
    {
    }

    /** Name the list in the frame of a pull. */
    default void onPull(final PullEncoder frame, final boolean startsSnapshot)
    {
    }

    /** The last value of an added key was read. */
    default void onValue(final long queueOffset)
    {
    }

    default void onMark(final WatchMarkDecoder mark)
    {
    }

    /** The queue continues at another offset. */
    default void onMoved()
    {
    }
}
