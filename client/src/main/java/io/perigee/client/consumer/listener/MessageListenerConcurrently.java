package io.perigee.client.consumer.listener;

import io.perigee.common.message.MessageExt;

import java.util.List;

/**
 * Receives messages on many threads at once, in no particular order.
 */
public interface MessageListenerConcurrently extends MessageListener
{
    /**
     * Consume messages. To throw an exception, or to return null, is the same as
     * {@link ConsumeConcurrentlyStatus#RECONSUME_LATER}.
     *
     * @param msgs    one or more messages of one queue, not more than the consumer's consumeMessageBatchMaxSize.
     * @param context lets the listener set the retry delay, or acknowledge only a part of the messages.
     */
    ConsumeConcurrentlyStatus consumeMessage(List<MessageExt> msgs, ConsumeConcurrentlyContext context);
}
