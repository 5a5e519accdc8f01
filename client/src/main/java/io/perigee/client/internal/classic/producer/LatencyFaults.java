package io.perigee.client.internal.classic.producer;

import io.perigee.client.producer.DefaultMQProducer;

import java.util.concurrent.TimeUnit;

/**
 * How long to avoid a broker after it was slow.
 */
final class LatencyFaults
{
    /** Counts as the latency of a send whose outcome is unknown. */
    private static final long UNKNOWN_MS = 10_000;

    private final boolean isEnabled;
    private final long[] latencyMax;
    private final long[] notAvailableDuration;

    LatencyFaults(final DefaultMQProducer settings)
    {
        isEnabled = settings.isSendLatencyFaultEnable();
        latencyMax = settings.getLatencyMax();
        notAvailableDuration = settings.getNotAvailableDuration();
    }

    /** Time to avoid the broker after an answer, in nanoseconds. */
    long afterNs(final long latencyNs)
    {
        final long latencyMs = TimeUnit.NANOSECONDS.toMillis(latencyNs);
        int i = isEnabled ? latencyMax.length - 1 : -1;
        while (i >= 0 && latencyMs < latencyMax[i])
        {
            i--;
        }
        return i < 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(notAvailableDuration[i]);
    }

    /** Time to avoid the broker after a send whose outcome is unknown, in nanoseconds. */
    long afterUnknownNs()
    {
        return afterNs(TimeUnit.MILLISECONDS.toNanos(UNKNOWN_MS));
    }
}
