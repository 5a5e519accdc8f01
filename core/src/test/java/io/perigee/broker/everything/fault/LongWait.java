package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.simulation.SimulatedReplica;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** The other faults last for minutes, in which delays end and brokers check their transactions many times. */
final class LongWait extends Fault
{
    private static final int STEPS = 20;

    LongWait(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        for (int i = 0; i < STEPS; i++)
        {
            world.skip(SECONDS.toNanos(5));
            if (!replicas.stream().allMatch(SimulatedReplica::isReady))
            {
                scene.workloads().forEach(Workload::onUnseenTime);
            }
            world.pass(MILLISECONDS.toNanos(15));
        }

        return true;
    }
}
