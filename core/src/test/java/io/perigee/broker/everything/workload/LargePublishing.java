package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;

/** Publishes messages that travel in chunks. */
final class LargePublishing extends Publishing
{
    LargePublishing(final World world)
    {
        super(world, World.ORDERS, world.random.nextBoolean());
    }

    @Override
    void send()
    {
        offer(create(random.nextInt(1_400, 4_000)), random.nextInt(World.QUEUES));
    }
}
