package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.client.WarmUpResult;
import io.perigee.protocol.ErrorCode;

/**
 * Jobs that warm up and end. Under any fault the call returns in time and throws nothing, and the other workloads check
 * that its messages reach none of them.
 */
final class WarmingUp extends Workload
{
    private static final int MAX_JOBS = 3;

    private int jobCount;

    WarmingUp(final World world)
    {
        super(world);
    }

    @Override
    public boolean mayEnd()
    {
        return false;
    }

    @Override
    void open()
    {
    }

    @Override
    void act()
    {
        if (jobCount < MAX_JOBS && !world.isHealed)
        {
            jobCount++;
            try (PerigeeClient client = process.connect())
            {
                final WarmUpResult result = client.warmUp();
                checker.require(!result.isComplete() || result.messageCount() > 0, Verdict.SILENT, result::toString);
                // A short log has no space to spare, so there the refusal is the right result.
                progress += result.isComplete() || result.skipped().contains(ErrorCode.NO_SPARE_SPACE.label()) ? 1 : 0;
            }
        }
    }
}
