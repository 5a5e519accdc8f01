package io.perigee.perf.process;

import org.agrona.concurrent.NanoClock;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The current speed of the calling thread's core. A core loses up to half of it while its sibling hyperthread is busy,
 * and on a virtual machine other guests decide when that is. The reference work contains no code of Perigee. Like the
 * path of a message, it consists of system calls and of code with many branches.
 */
public final class CoreSpeed
{
    /** A core that does the reference work in this time has the speed 1. */
    static final long NOMINAL_NS = 20_000;

    /** The median of so many timings ignores those that another thread interrupts. */
    private static final int TIMINGS = 9;
    private static final int SYSTEM_CALLS = 8;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final int[] unsorted = new SplittableRandom(0).ints(128).toArray();
    private final int[] sorted = new int[unsorted.length];
    private final long[] timingsNs = new long[TIMINGS];
    private final NanoClock clock;
    private int next;

    public CoreSpeed(final NanoClock clock)
    {
        this.clock = clock;
        Arrays.fill(timingsNs, NOMINAL_NS);
    }

    /** Time the reference work once more, and return the speed according to the last timings. */
    public double measure()
    {
        final long startNs = clock.nanoTime();
        doReferenceWork();
        timingsNs[next] = clock.nanoTime() - startNs;
        next = (next + 1) % TIMINGS;

        final long[] orderedNs = timingsNs.clone();
        Arrays.sort(orderedNs);
        return (double)NOMINAL_NS / Math.max(1, orderedNs[TIMINGS / 2]);
    }

    /** A change of this method changes every scaled latency. The JDK's sort would change with the JDK. */
    private void doReferenceWork()
    {
        for (int i = 0; i < SYSTEM_CALLS; i++)
        {
            threads.getCurrentThreadCpuTime();
        }
        for (int i = 0; i < unsorted.length; i++)
        {
            final int value = unsorted[i];
            int place = i;
            for (; place > 0 && sorted[place - 1] > value; place--)
            {
                sorted[place] = sorted[place - 1];
            }
            sorted[place] = value;
        }
    }
}
