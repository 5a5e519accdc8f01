package io.perigee.perf.scenario;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

import java.util.concurrent.TimeUnit;

/**
 * Latencies of one run in nanoseconds. Threads record without allocating or waiting; the conductor takes out
 * intervals.
 */
public final class LatencyRecorder
{
    /** Longer latencies are recorded as this. */
    public static final long HIGHEST_NS = TimeUnit.MINUTES.toNanos(10);

    private static final int SIGNIFICANT_DIGITS = 3;

    private final Recorder recorder = new Recorder(1, HIGHEST_NS, SIGNIFICANT_DIGITS);
    private final Histogram total = newHistogram();
    private Histogram interval;
    private volatile double coreSpeed = 1;

    public static Histogram newHistogram()
    {
        return new Histogram(1, HIGHEST_NS, SIGNIFICANT_DIGITS);
    }

    /**
     * Record one latency.
     *
     * @param latencyNs from the intended send time.
     */
    public void record(final long latencyNs)
    {
        recorder.recordValue(Math.min(Math.max(0, (long)(latencyNs * coreSpeed)), HIGHEST_NS));
    }

    /** The factor of all latencies: 1, unless the run is scaled. */
    public double coreSpeed()
    {
        return coreSpeed;
    }

    /** Scale the latencies that follow. Called by the conductor. */
    public void coreSpeed(final double speed)
    {
        coreSpeed = speed;
    }

    /** Discard the warm-up. Called by the conductor while nothing is recorded. */
    public void restart()
    {
        interval = recorder.getIntervalHistogram(interval);
        total.reset();
    }

    /**
     * Take out the latencies since the last call and add them to the total. Called by the conductor.
     *
     * @return the interval, valid until the next call.
     */
    public Histogram takeInterval()
    {
        interval = recorder.getIntervalHistogram(interval);
        total.add(interval);
        return interval;
    }

    /** All intervals together, in nanoseconds. */
    public Histogram total()
    {
        return total;
    }
}
