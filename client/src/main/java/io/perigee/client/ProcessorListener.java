package io.perigee.client;

import io.perigee.protocol.ErrorCode;

/**
 * Is notified when the outputs of a {@link Processor} are stored, and when its inputs will be delivered again. Handlers
 * that keep state or have side effects need this. Only the processor's poll calls the listener, which must not throw.
 * After {@link SubscriptionListener#onQueueLost} it gets no more calls for that queue, and other members of the group
 * may process inputs of the queue until the next {@link SubscriptionListener#onQueueAcquired}.
 */
public interface ProcessorListener
{
    /** A listener that ignores all outcomes. */
    ProcessorListener NONE = new ProcessorListener()
    {
    };

    /**
     * Called when the broker has stored the output messages of all input messages before the given offset in a queue.
     * They are then as durable as the broker's acknowledgement level guarantees.
     *
     * @param nextOffset the offset of the next input message that the consumer group will process in the queue.
     */
    default void onStored(final String topic, final int queueId, final long nextOffset)
    {
    }

    /**
     * Called before the processor goes back in a queue and delivers its input messages again, starting at the given
     * offset. The application should undo the changes that those messages have made to the handler's state.
     *
     * @param queueOffset the offset of the next input message; -1 if the consumer group has no committed offset, so
     *                    that it starts where a new group would.
     * @param reason      why the inputs are repeated: the error with which the broker has refused their outputs, or
     *                    with which the session was lost. With OFFSETS_RESET, the group's offsets were reset; the new
     *                    offset can then be anywhere, and the outputs that were already stored remain. The
     *                    same holds if a restore or a promotion leaves the outcome of a step unknown.
     */
    default void onRewind(final String topic, final int queueId, final long queueOffset, final ErrorCode reason)
    {
    }
}
