package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;

/** Reads a second topic, which is part of the operator's setup or is created among the faults. */
final class TwoTopicSubscribing extends Subscribing
{
    private final boolean isLate = random.nextBoolean();

    TwoTopicSubscribing(final World world)
    {
        super(world, Selection.ALL, world.random.nextBoolean());
        topics.add(World.TRADES);
        if (!isLate)
        {
            world.operator.requireTopic(World.TRADES, World.QUEUES);
        }
    }

    @Override
    void act()
    {
        super.act();
        if (isLate && (world.isHealed || 0 == random.nextInt(3)))
        {
            world.cluster.brokers.forEach(
                (broker) -> world.operator.attempt(broker, (admin) -> admin.createTopic(World.TRADES, World.QUEUES)));
        }
    }
}
