package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.pull.PullSource;

/** The changes of the watch list of a pull, which take effect between two of its frames. */
public interface KeyChanges
{
    /** For a pull without a list of keys. */
    KeyChanges NONE = new KeyChanges()
    {
    };

    /** The list has a new change. */
    default void onKeysChanged()
    {
    }

    /** Whether the client waits for the mark of a change. */
    default boolean isChanging()
    {
        return false;
    }

    /** Whether the next frame is a mark, or has values of added keys. */
    default boolean isFrameDue()
    {
        return false;
    }

    /** Send that frame, as {@link PullSource#send} does. */
    default boolean send()
    {
        return false;
    }
}
