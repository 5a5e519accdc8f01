package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.sim.SimulatedClock;

import java.util.List;

/** The wall clock of a broker jumps, also while it is down, and just before the first start of a client. */
final class ClockStep extends Fault
{
    /** A step forward would make up for the time that a restart with an earlier clock hides. */
    private final boolean isAlwaysBack;

    ClockStep(final Scene scene)
    {
        super(scene);
        isAlwaysBack = scene.has(FaultKind.CRASH) && random.nextBoolean();
    }

    @Override
    public boolean inject()
    {
        final SimulatedReplica replica = drawReplica();
        final List<Workload> late = scene.workloads().stream().filter((each) -> null == each.process).toList();
        // Store times stand still after a small step back.
        final long stepMs = !late.isEmpty() && random.nextBoolean() ? -random.nextLong(500, 2_500) :
            (!isAlwaysBack && random.nextBoolean() ? 1 : -1) * random.nextLong(100, 200 << random.nextInt(9));
        if (scene.has(FaultKind.CRASH) && (isAlwaysBack || random.nextBoolean()))
        {
            world.checker.risks.addAll(FaultKind.CRASH.risks());
            replica.die(false, drawDurationNs());
        }
        world.note(() -> "by " + stepMs + " ms");
        ((SimulatedClock)replica.context().epochClock()).stepEpochMs(stepMs);
        world.checker.log(cluster.nameOf(replica)).onClockStep(stepMs);
        for (final Workload workload : late)
        {
            workload.start();
            scene.workloads().forEach(Workload::burst);
        }
        return true;
    }
}
