package io.perigee.broker.everything.fault;

import io.perigee.protocol.ErrorCode;

/** Links end, and for a while the network delays, drops and doubles. */
final class BadNetwork extends Fault
{
    BadNetwork(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        world.network.settings(cluster.swarm.network());
        world.checker.explain(ErrorCode.SEQUENCE_GAP);
        scene.later(() -> world.network.settings(cluster.swarm.network().healed()));
        for (int i = world.network.linkCount() / 4; i > 0; i--)
        {
            world.network.loseLink();
        }
        return true;
    }
}
