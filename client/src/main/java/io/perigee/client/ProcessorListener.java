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
     * Called when the outputs of all inputs of a queue before an offset are stored, as durably as the broker's
     * acknowledgement level promises.
     *
     * @param nextOffset of the group in that queue.
     */
    default void onStored(final String topic, final int queueId, final long nextOffset)
    {
    }

    /**
     * Called when the inputs of a queue will be delivered again from an offset on, before the first of them. The
     * application should undo the changes that these inputs have made to the handler's state.
     *
     * @param queueOffset of the next input; -1 if the group has no offset, and starts as a new one does.
     * @param reason      why a step was refused or its session was lost. After OFFSETS_RESET the offset can have any
     *                    value, and the earlier outputs stay stored.
     */
    default void onRewind(final String topic, final int queueId, final long queueOffset, final ErrorCode reason)
    {
    }
}
