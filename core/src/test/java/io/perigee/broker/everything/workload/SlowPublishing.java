package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;

/**
 * Publishes one long message at a time over a link that stays slow after the faults. Each frame arrives well within the
 * timeout of a session, while a whole message can take several times as long.
 */
final class SlowPublishing extends Publishing
{
    SlowPublishing(final World world)
    {
        super(world, World.ORDERS, world.random.nextBoolean());
    }

    @Override
    public int trips()
    {
        return 0;
    }

    @Override
    void connect()
    {
        final long frameLength = world.cluster.swarm.network().maxFrameLengthBytes();
        world.network.limitRate(process.address, frameLength * random.nextInt(6, 16));
        super.connect();
    }

    @Override
    void send()
    {
        if (unanswered.isEmpty())
        {
            offer(create(drawLongLength(Integer.MAX_VALUE)), random.nextInt(World.QUEUES));
        }
    }
}
