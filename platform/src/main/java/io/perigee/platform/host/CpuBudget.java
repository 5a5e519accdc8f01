package io.perigee.platform.host;

/**
 * The processors of a process. Every rule that exists only for small machines depends on this alone.
 *
 * @param cores         that the process was started on.
 * @param quotaCores    of its container; NaN without a quota.
 * @param hasOneHotCore whether placement puts the hot threads of broker and clients on the same core.
 */
public record CpuBudget(int cores, double quotaCores, boolean hasOneHotCore)
{
    /** For a broker's hot thread, a client's, and all others. */
    private static final int ENOUGH_CORES = 3;

    private static CpuBudget ofProcess;

    /** Read by the first call. Placement takes cores away, so it makes that call before. */
    public static synchronized CpuBudget ofProcess()
    {
        if (null == ofProcess)
        {
            ofProcess = new CpuBudget(Runtime.getRuntime().availableProcessors(), CpuTimes.read().quotaCores(), false);
        }

        return ofProcess;
    }

    public static CpuBudget ofCores(final int cores)
    {
        return new CpuBudget(cores, Double.NaN, false);
    }

    /** The budget under a placement, which may name cores that the process was not started on. */
    public CpuBudget placed(final int hotCores, final int otherCores)
    {
        return new CpuBudget(hotCores + otherCores, quotaCores, 1 == hotCores);
    }

    /** Whether background work takes its time from threads that carry messages. */
    public boolean areCoresShared()
    {
        return cores < ENOUGH_CORES || quotaCores < ENOUGH_CORES;
    }

    /** Whether one polling thread would use up the quota, after which the system stops all threads. */
    public boolean isRationed()
    {
        return quotaCores <= 1;
    }
}
