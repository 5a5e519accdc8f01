package io.perigee.client.producer.selector;

import io.perigee.client.internal.shared.KeyRoute;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * Chooses by the hash of the argument: equal arguments go to the same queue, as long as the number of queues does not
 * change.
 */
public class SelectMessageQueueByHash implements MessageQueueSelector
{
    @Override
    public MessageQueue select(final List<MessageQueue> mqs, final Message msg, final Object arg)
    {
        return KeyRoute.select(arg, mqs);
    }
}
