package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.remoting.protocol.heartbeat.MessageModel;

/** A consumer that keeps its offsets in a file. */
final class Broadcasting extends ConcurrentPushing
{
    Broadcasting(final World world)
    {
        super(world, Selection.ALL);
        reading = new Reading(checker, "broadcast", World.ORDERS, Selection.ALL);
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        super.configure(consumer);
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setInstanceName(name);
    }

    @Override
    void act()
    {
        skipIfWaiting();
    }
}
