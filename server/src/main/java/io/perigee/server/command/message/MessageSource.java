package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;

/**
 * The messages that a command publishes.
 */
public interface MessageSource
{
    /**
     * The next message, which is valid until the next call; null if there is none now. Never waits. Its queue id is a
     * number of the {@link TargetQueues}.
     */
    OutgoingMessage poll();

    boolean isAtEnd();
}
