package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;

/** All senders are busy throughout the next fault. */
final class LoadPeak extends Fault
{
    private static final int BURSTS = 15;

    private boolean isRunning;

    LoadPeak(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (isRunning)
        {
            return false;
        }
        final long durationNs = MAX_DURATION_NS >> random.nextInt(2, 6);
        for (int i = 0; i < BURSTS; i++)
        {
            world.simulation.queue().schedule(
                random.nextLong(durationNs), () -> scene.workloads().forEach(Workload::burst));
        }
        isRunning = true;
        scene.round();
        isRunning = false;
        return true;
    }
}
