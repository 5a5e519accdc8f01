package io.perigee.journal.log;

import java.util.concurrent.TimeUnit;

/**
 * Decides for sync flush whether new segments are filled with zeros or reserved. Zeros double the bytes that the disk
 * takes; reserved space adds metadata to each force. So zeros are faster, unless the log grows fast and in long forces.
 * Owned by the preparer agent.
 */
final class FillPolicy
{
    /** Mean length of forces from which on their zeros take longer than their metadata. */
    static final int LONG_FORCE_LENGTH = 32 * 1024;
    /**
     * The most that one cycle of the preparer counts for the log's rate. In a longer one, the process stood still or
     * the disk was busy, so that time is not there for zeros.
     */
    static final long MAX_CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final int sliceLength;
    private long lastCycleNs;
    /** The counted time since the last decision. */
    private long runningNs;
    private long lastNs;
    private long lastPosition = Long.MAX_VALUE;
    private long lastForceCount;
    private boolean isReserving;

    /** Create for a preparer that writes so many bytes in each {@link LogPreparer#PACE_NS}. */
    FillPolicy(final int sliceLength)
    {
        this.sliceLength = sliceLength;
    }

    /** Decide again, once in {@link LogPreparer#RATE_INTERVAL_NS} and after a cut. */
    void update(final long position, final long forceCount, final long nowNs)
    {
        runningNs += Math.min(nowNs - lastCycleNs, MAX_CYCLE_NS);
        lastCycleNs = nowNs;
        if (position < lastPosition || nowNs - lastNs >= LogPreparer.RATE_INTERVAL_NS)
        {
            final long length = position - lastPosition;
            isReserving = length > 0 && length / sliceLength > runningNs / LogPreparer.PACE_NS &&
                length / LONG_FORCE_LENGTH >= forceCount - lastForceCount;
            lastPosition = position;
            lastForceCount = forceCount;
            lastNs = nowNs;
            runningNs = 0;
        }
    }

    boolean isReserving()
    {
        return isReserving;
    }
}
