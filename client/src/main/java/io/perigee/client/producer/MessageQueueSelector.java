package io.perigee.client.producer;

import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * Chooses the queue of a message, so that messages that belong together stay in order.
 */
public interface MessageQueueSelector
{
    /**
     * Choose a queue.
     *
     * @param mqs all queues of the topic, sorted by broker name and queue id; a copy that may be changed.
     * @param msg the message that is being sent.
     * @param arg the argument that the caller has passed to the send method; it must not change before an asynchronous
     *            send has ended.
     * @return one of the queues.
     */
    MessageQueue select(List<MessageQueue> mqs, Message msg, Object arg);
}
