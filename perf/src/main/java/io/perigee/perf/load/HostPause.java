package io.perigee.perf.load;

import io.perigee.perf.scenario.LatencyRecorder;
import org.HdrHistogram.Histogram;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Pauses of this machine: records how late a thread wakes that only sleeps for a millisecond. The measured code does
 * not cause them.
 */
public final class HostPause
{
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Histogram histogram = LatencyRecorder.newHistogram();

    /** Sleep once, and return the lateness in nanoseconds. */
    public long sleep()
    {
        final long beginNs = System.nanoTime();
        LockSupport.parkNanos(SLEEP_NS);
        final long sleptNs = System.nanoTime() - beginNs;
        final long lateNs = Math.max(0, sleptNs - SLEEP_NS);
        histogram.recordValue(Math.min(lateNs, LatencyRecorder.HIGHEST_NS));
        return lateNs;
    }

    void restart()
    {
        histogram.reset();
    }

    /** Lateness of each sleep in nanoseconds. */
    Histogram histogram()
    {
        return histogram;
    }
}
