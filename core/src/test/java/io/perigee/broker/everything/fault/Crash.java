package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;

/** A broker is killed at once or in an access to its storage, or is stopped. */
final class Crash extends Fault
{
    Crash(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        final boolean wasReady = replica.isReady();
        switch (random.nextInt(4))
        {
            case 0 -> replica.dieInStorage(false);
            case 1 -> replica.close();
            default -> replica.die(false, drawDurationNs());
        }
        return wasReady;
    }
}
