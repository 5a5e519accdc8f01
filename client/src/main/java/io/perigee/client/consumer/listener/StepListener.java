package io.perigee.client.consumer.listener;

import io.perigee.common.message.MessageExt;

import java.util.List;

/**
 * Turns messages into other messages exactly once: the outputs of a call and the offset of its messages are stored
 * together, or not at all. Each queue is consumed in order, and different queues at the same time. After a failure the
 * listener can get a message again, but the outputs of only one call are stored. RocketMQ has no such listener.
 */
@FunctionalInterface
public interface StepListener extends MessageListener
{
    /**
     * Consume messages.
     *
     * @param msgs one or more messages of one queue, not more than the consumer's consumeMessageBatchMaxSize.
     * @param step the context through which the listener sends its output messages; valid only during the call.
     * @throws Exception to discard the output messages of this call. The input messages are then retried like those of
     *                   a {@link MessageListenerOrderly}.
     */
    void consumeMessage(List<MessageExt> msgs, ConsumeStepContext step) throws Exception;
}
