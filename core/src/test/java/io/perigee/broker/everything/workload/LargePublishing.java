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
        final int maxLength = Math.max(4_000, 2 * world.cluster.swarm.network().maxFrameLengthBytes());
        offer(create(drawLongLength(maxLength)), random.nextInt(World.QUEUES));
    }
}
