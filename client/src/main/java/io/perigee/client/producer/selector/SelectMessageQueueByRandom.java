package io.perigee.client.producer.selector;

import io.perigee.client.internal.testing.SimulatorThread;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses any queue.
 */
public class SelectMessageQueueByRandom implements MessageQueueSelector
{
    @Override
    public MessageQueue select(final List<MessageQueue> mqs, final Message msg, final Object arg)
    {
        final SimulatorThread simulator = SimulatorThread.current();
        return mqs.get((null == simulator ? ThreadLocalRandom.current() : simulator.random()).nextInt(mqs.size()));
    }
}
