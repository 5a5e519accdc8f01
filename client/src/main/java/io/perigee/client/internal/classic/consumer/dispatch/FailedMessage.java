package io.perigee.client.internal.classic.consumer.dispatch;

import java.util.function.Consumer;

/**
 * A message that the listener has failed on, on its way back to the broker.
 *
 * @param window     of its queue.
 * @param message    that the listener has failed on.
 * @param delayLevel of its next delivery, as of {@link io.perigee.client.Subscriber#sendBack}.
 * @param whenEnded  called by the I/O thread: true if the broker has the message, false if it must be consumed again.
 */
public record FailedMessage(QueueWindow window, CachedMessage message, int delayLevel, Consumer<Boolean> whenEnded)
{
    /** Level of messages that are not delivered again. */
    static final int DEAD_LETTER = -1;

    public FailedMessage asDeadLetter()
    {
        return new FailedMessage(window, message, DEAD_LETTER, whenEnded);
    }
}
