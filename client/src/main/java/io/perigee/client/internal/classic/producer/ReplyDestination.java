package io.perigee.client.internal.classic.producer;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.Replies;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * The queue of a reply. The requester may just have created it, so a send waits for a route that has it.
 */
public final class ReplyDestination implements Destination
{
    private final Destination queue;

    private ReplyDestination(final String brokerName)
    {
        this.queue = Destination.queue(new MessageQueue(Replies.TOPIC, brokerName, Replies.QUEUE_ID));
    }

    /** Also restores the tag, which the application may have replaced. Returns the fallback for other messages. */
    static Destination of(final Message message, final Destination fallback)
    {
        final String brokerName = message.getProperty(Replies.BROKER_PROPERTY);
        final String replyTo = message.getProperty(MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT);
        if (null == brokerName || null == replyTo)
        {
            return fallback;
        }
        message.setTags(replyTo);
        return new ReplyDestination(brokerName);
    }

    @Override
    public MessageQueue queue(final String topic, final List<MessageQueue> queues) throws MQClientException
    {
        return queue.queue(topic, queues);
    }

    @Override
    public boolean isAmong(final List<MessageQueue> partial)
    {
        return queue.isAmong(partial);
    }
}
