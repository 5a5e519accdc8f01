package io.perigee.journal.log;

/**
 * Decides for sync flush whether new segments are filled with zeros or reserved. Zeros double the bytes that the disk
 * takes; reserved space adds metadata to each force. So zeros are faster, unless the log grows fast and in long forces.
 * Owned by the preparer agent.
 */
final class FillPolicy
{
    /** Mean length of forces from which on their zeros take longer than their metadata. */
    static final int LONG_FORCE_LENGTH = 32 * 1024;

    private final int sliceLength;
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
        if (position < lastPosition || nowNs - lastNs >= LogPreparer.RATE_INTERVAL_NS)
        {
            final long length = position - lastPosition;
            isReserving = length > 0 && length / sliceLength > (nowNs - lastNs) / LogPreparer.PACE_NS &&
                length / LONG_FORCE_LENGTH >= forceCount - lastForceCount;
            lastPosition = position;
            lastForceCount = forceCount;
            lastNs = nowNs;
        }
    }

    boolean isReserving()
    {
        return isReserving;
    }
}
