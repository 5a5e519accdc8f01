package io.perigee.client.internal.classic.producer;

import io.perigee.client.PerigeeException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.ArrayList;
import java.util.List;

/**
 * The queue of a send: any queue of the topic, a given one, or the one that a selector chooses.
 */
public interface Destination
{
    /** Any queue: the send chooses, and another one for each attempt. */
    Destination ANY = new Destination()
    {
        @Override
        public MessageQueue queue(final String topic, final List<MessageQueue> queues)
        {
            return null;
        }

        @Override
        public boolean isAmong(final List<MessageQueue> partial)
        {
            return true;
        }
    };
    /** For callers that need the complete list, and send nothing. */
    Destination ALL = (topic, queues) -> null;

    /**
     * @param queues of the topic.
     * @return one of them; null for any.
     */
    MessageQueue queue(String topic, List<MessageQueue> queues) throws MQClientException;

    /** Whether the queues of some brokers are enough, because those of the others could not change the choice. */
    default boolean isAmong(final List<MessageQueue> partial)
    {
        return false;
    }

    /** This destination as it is now, for a choice after the call has returned and the caller has gone on. */
    default Destination snapshot()
    {
        return this;
    }

    static Destination queue(final MessageQueue queue)
    {
        return new Destination()
        {
            @Override
            public MessageQueue queue(final String topic, final List<MessageQueue> queues) throws MQClientException
            {
                return check(queue, topic, queues);
            }

            @Override
            public boolean isAmong(final List<MessageQueue> partial)
            {
                return null == queue || hasBrokerOf(queue, partial);
            }

            @Override
            public Destination snapshot()
            {
                return null == queue ? this : Destination.queue(new MessageQueue(queue));
            }
        };
    }

    static Destination selected(final MessageQueueSelector selector, final Message message, final Object arg)
    {
        return new Destination()
        {
            @Override
            public MessageQueue queue(final String topic, final List<MessageQueue> queues) throws MQClientException
            {
                final MessageQueue queue;
                try
                {
                    queue = selector.select(copyOf(queues), message, arg);
                }
                catch (final RuntimeException ex)
                {
                    throw new MQClientException("select message queue threw exception.", ex);
                }
                return check(queue, topic, queues);
            }

            @Override
            public Destination snapshot()
            {
                final Message copy = copy(message);
                return selected(selector, copy, arg == message ? copy : arg);
            }
        };
    }

    /** A list that the application may change, with its elements. */
    static List<MessageQueue> copyOf(final List<MessageQueue> queues)
    {
        final List<MessageQueue> copy = new ArrayList<>(queues.size());
        for (int i = 0; i < queues.size(); i++)
        {
            final MessageQueue queue = queues.get(i);
            copy.add(new MessageQueue(queue.getTopic(), queue.getBrokerName(), queue.getQueueId()));
        }
        return copy;
    }

    /** An instance of a subclass is not copied, because a selector may cast it. */
    private static Message copy(final Message message)
    {
        if (Message.class != message.getClass())
        {
            return message;
        }
        final Message copy = new Message();
        copy.setTopic(message.getTopic());
        copy.setFlag(message.getFlag());
        copy.setBody(message.getBody());
        copy.getProperties().putAll(message.getProperties());
        return copy;
    }

    private static MessageQueue check(final MessageQueue queue, final String topic, final List<MessageQueue> queues)
        throws MQClientException
    {
        if (null == queue)
        {
            throw new MQClientException("the message queue is null", null);
        }
        if (!topic.equals(queue.getTopic()))
        {
            throw new MQClientException("message's topic not equal mq's topic", null);
        }
        if (!hasBrokerOf(queue, queues))
        {
            throw new MQClientException("The broker[" + queue.getBrokerName() + "] not exist",
                new PerigeeException(ErrorCode.BROKER_UNREACHABLE, ""));
        }
        if (queue.getQueueId() < 0)
        {
            throw new MQClientException(ResponseCode.INVALID_PARAMETER, "the queue id is " + queue.getQueueId());
        }
        return queue;
    }

    private static boolean hasBrokerOf(final MessageQueue queue, final List<MessageQueue> queues)
    {
        for (int i = 0; i < queues.size(); i++)
        {
            if (queues.get(i).getBrokerName().equals(queue.getBrokerName()))
            {
                return true;
            }
        }
        return false;
    }
}
