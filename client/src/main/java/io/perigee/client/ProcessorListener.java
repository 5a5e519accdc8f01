package io.perigee.client;

import io.perigee.protocol.ErrorCode;

/**
 * Receives the outcomes of a {@link Processor}'s steps, for handlers with state or with effects outside the log. Called
 * by its poll only; it must not throw. After {@link SubscriptionListener#onQueueLost} no outcome of that queue follows.
 * Other members may have processed inputs before each {@link SubscriptionListener#onQueueAcquired}.
 */
public interface ProcessorListener
{
    /** A listener that ignores all outcomes. */
    ProcessorListener NONE = new ProcessorListener()
    {
    };

    /**
     * The outputs of all inputs of a queue before an offset are stored, at the level that the broker promises.
     *
     * @param nextOffset of the group in that queue.
     */
    default void onStored(final String topic, final int queueId, final long nextOffset)
    {
    }

    /**
     * The inputs of a queue come again from an offset on. Undo their changes to the handler's state. Called before the
     * next input of that queue.
     *
     * @param queueOffset of the next input; -1 if the group has no offset, and starts as a new one does.
     * @param reason      why a step was refused or its session was lost. After OFFSETS_RESET the offset can be any, and
     *                    the earlier outputs stay stored.
     */
    default void onRewind(final String topic, final int queueId, final long queueOffset, final ErrorCode reason)
    {
    }
}
