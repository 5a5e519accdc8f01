package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.SimulatedReplica;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** For some further faults one agent of a broker gets its core only now and then, so that the others overtake it. */
final class SlowAgent extends Fault
{
    private static final long MAX_RUN_NS = MILLISECONDS.toNanos(1);
    private static final long BURST_NS = MILLISECONDS.toNanos(20);

    SlowAgent(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        if (replica.isReady() && 0 == random.nextInt(3))
        {
            fillWindow(replica);
            return true;
        }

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

    /** The disk hangs until the tail window is full. Housekeeping then reads records that no segment has yet. */
    private void fillWindow(final SimulatedReplica replica)
    {
        world.note(() -> "of the flusher and housekeeping");
        replica.heldAgents.set(RaftSet.FLUSHER);
        replica.heldAgents.set(RaftSet.HOUSEKEEPING);
        final long endPosition = replica.endPosition() + cluster.swarm.segmentLength();
        long position = -1;
        while (replica.isReady() && replica.endPosition() > position && replica.endPosition() < endPosition)
        {
            position = replica.endPosition();
            scene.workloads().forEach(Workload::burst);
            world.pass(BURST_NS);
        }
        replica.heldAgents.clear(RaftSet.HOUSEKEEPING);
        world.pass(BURST_NS);
        replica.heldAgents.clear();
    }
}
