package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;

/**
 * The messages that a command publishes.
 */
public interface MessageSource
{
    /** In place of a born time: the time of the offer. */
    long NOW = Long.MIN_VALUE;

    /**
     * The next message, which is valid until the next call; null if there is none now. Never waits. Its queue id is a
     * number of the {@link TargetQueues}.
     */
    OutgoingMessage poll();

    boolean isAtEnd();

    /** Of the last message. */
    default long bornTimestampUs()
    {
        return NOW;
    }

    /** Whether a sleep would make the next message late. */
    default boolean isDueSoon()
    {
        return false;
    }
}
