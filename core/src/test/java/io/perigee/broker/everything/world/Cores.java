package io.perigee.broker.everything.world;

import io.perigee.platform.host.CpuBudget;

/** The processors of each broker. With two, background work rests and a Raft leader ships in batches to a follower. */
public enum Cores
{
    TWO_CORES(2), EIGHT_CORES(8);

    final CpuBudget budget;

    Cores(final int count)
    {
        budget = CpuBudget.ofCores(count);
    }
}
