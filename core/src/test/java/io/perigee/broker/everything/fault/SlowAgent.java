package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.SimulatedReplica;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** For some further faults one agent of a broker gets its core only now and then, so that the others overtake it. */
final class SlowAgent extends Fault
{
    private static final long MAX_RUN_NS = MILLISECONDS.toNanos(1);

    SlowAgent(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        // Housekeeping has the most duties.
        final int agent = random.nextBoolean() ? RaftSet.HOUSEKEEPING : random.nextInt(10);
        final long stallNs = MILLISECONDS.toNanos(random.nextInt(2, 20));
        world.note(() -> "of number " + agent);
        for (long atNs = 0; atNs < MAX_DURATION_NS - stallNs; atNs += stallNs + random.nextLong(MAX_RUN_NS))
        {
            world.simulation.queue().schedule(atNs, () -> replica.stall(agent, stallNs));
            world.simulation.queue().schedule(atNs + stallNs, replica.actor()::wake);
        }
        return replica.isReady();
    }
}
