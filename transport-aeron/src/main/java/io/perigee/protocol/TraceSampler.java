package io.perigee.protocol;

import java.util.concurrent.TimeUnit;

/**
 * Selects the messages whose latency is measured: one in a fixed number, so that percentiles are those of messages and
 * not of moments, and more where messages are rare. Single-threaded.
 */
public final class TraceSampler
{
    private static final long MAX_GAP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private int remaining;
    private long lastNs;

    /**
     * Count a message.
     *
     * @param interval messages for each sample; 0 for no samples.
     */
    public boolean isSampled(final int interval, final long nowNs)
    {
        if (0 == interval || --remaining > 0 && nowNs - lastNs < MAX_GAP_NS)
        {
            return false;
        }
        remaining = interval;
        lastNs = nowNs;

        return true;
    }
}
