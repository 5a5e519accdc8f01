package io.perigee.client.producer.selector;

import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

import java.util.List;

/**
 * Chooses a queue at random.
 */
public class SelectMessageQueueByRandom implements MessageQueueSelector
{
    @Override
    public MessageQueue select(final List<MessageQueue> mqs, final Message msg, final Object arg)
    {
        return mqs.get(ClientRuntime.current().random().nextInt(mqs.size()));
    }
}
