package io.perigee.perf.load;

import java.util.concurrent.TimeUnit;

/**
 * Intended send times: evenly spaced and computed from the number of the message, so that errors do not add up and a
 * late message does not delay later ones.
 */
final class Schedule
{
    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final long startNs;
    private final long ratePerSecond;
    private final int burstSize;

    Schedule(final long startNs, final long ratePerSecond)
    {
        this(startNs, ratePerSecond, 1);
    }

    /**
     * Create a schedule.
     *
     * @param startNs       intended send time of message 0.
     * @param ratePerSecond messages per second, at least 1.
     * @param burstSize     messages that are due together, at the time of the first of them.
     */
    Schedule(final long startNs, final long ratePerSecond, final int burstSize)
    {
        if (ratePerSecond < 1)
        {
            throw new IllegalArgumentException("a rate must be at least 1 in a second: " + ratePerSecond);
        }
        this.startNs = startNs;
        this.ratePerSecond = ratePerSecond;
        this.burstSize = burstSize;
    }

    /** Intended send time of the message with an index, from 0. */
    long intendedNs(final long index)
    {
        return evenNs(1 == burstSize ? index : index - index % burstSize);
    }

    /** Number of messages in a duration, at least 1. */
    long count(final long durationNs)
    {
        final long seconds = durationNs / NANOS_PER_SECOND;
        final long rest = durationNs % NANOS_PER_SECOND;
        return Math.max(1, seconds * ratePerSecond + rest * ratePerSecond / NANOS_PER_SECOND);
    }

    /**
     * The achieved rate.
     *
     * @param count      of sent messages.
     * @param lastSentNs when the transport has taken the last of them.
     * @return messages per second; the intended rate if nothing was late.
     */
    double achievedRate(final long count, final long lastSentNs)
    {
        final long latenessNs = Math.max(0, lastSentNs - evenNs(count - 1));
        final double intendedSeconds = (double)count / ratePerSecond;
        return count / (intendedSeconds + (double)latenessNs / NANOS_PER_SECOND);
    }

    private long evenNs(final long index)
    {
        final long seconds = index / ratePerSecond;
        final long rest = index % ratePerSecond;
        return startNs + seconds * NANOS_PER_SECOND + rest * NANOS_PER_SECOND / ratePerSecond;
    }
}
