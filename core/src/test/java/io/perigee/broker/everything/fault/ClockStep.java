package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.sim.SimulatedClock;

/** The wall clock of a broker jumps. */
final class ClockStep extends Fault
{
    ClockStep(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        final long stepMs = (random.nextBoolean() ? 1 : -1) * random.nextLong(100, 200 << random.nextInt(9));
        world.note(() -> "by " + stepMs + " ms");
        ((SimulatedClock)replica.context().epochClock()).stepEpochMs(stepMs);
        world.checker.log(cluster.nameOf(replica)).onClockStep(stepMs);
        return true;
    }
}
