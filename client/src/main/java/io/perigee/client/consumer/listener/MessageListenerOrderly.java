package io.perigee.client.consumer.listener;

import io.perigee.common.message.MessageExt;

import java.util.List;

/**
 * Receives the messages of each queue in order: the next one only when the last one is done. Different queues are
 * consumed at the same time.
 */
public interface MessageListenerOrderly extends MessageListener
{
    /**
     * Consume messages. To throw an exception, or to return null, is the same as
     * {@link ConsumeOrderlyStatus#SUSPEND_CURRENT_QUEUE_A_MOMENT}.
     *
     * @param msgs    one or more messages of one queue, not more than the consumer's consumeMessageBatchMaxSize.
     * @param context lets the listener turn off automatic commits, or set the pause before a retry.
     */
    ConsumeOrderlyStatus consumeMessage(List<MessageExt> msgs, ConsumeOrderlyContext context);
}
