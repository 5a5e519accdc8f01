package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.message.MessageExt;

/** Fails on some messages once, and on others until they are dead letters. */
final class Retrying extends ConcurrentPushing
{
    private final int maxRetries;

    Retrying(final World world, final int maxRetries)
    {
        super(world, Selection.ALL);
        this.maxRetries = maxRetries;
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        super.configure(consumer);
        consumer.setMaxReconsumeTimes(maxRetries);
        reading.maxRetries = maxRetries;
    }

    @Override
    boolean fails(final MessageExt message, final boolean wasSlow)
    {
        return wasSlow || !world.isHealed && 0 == identify(message).id % (0 == message.getReconsumeTimes() ? 7 : 14);
    }
}
