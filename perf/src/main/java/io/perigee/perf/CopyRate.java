package io.perigee.perf;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The rate of a replica's first copy, from the progress that it prints. The measurement starts with the first report
 * after the warm-up. A copy that has no such report is measured as a whole.
 */
final class CopyRate
{
    private final long warmupNs;
    private final long durationNs;
    private Report first;
    private Report start;
    private Report last;

    CopyRate(final long warmupNs, final long durationNs)
    {
        this.warmupNs = warmupNs;
        this.durationNs = durationNs;
    }

    /**
     * Take all that the replica has printed so far.
     *
     * @return whether the measurement is over.
     */
    boolean onLines(final List<String> lines, final long nowNs)
    {
        final long leftBytes = lines.stream().mapToLong(CopyRate::leftBytes).min().orElse(Long.MAX_VALUE);
        if (leftBytes < (null == last ? Long.MAX_VALUE : last.leftBytes))
        {
            last = new Report(nowNs, leftBytes);
            first = null == first ? last : first;
            start = null == start && leftBytes > 0 && nowNs - first.timeNs >= warmupNs ? last : start;
        }

        return 0 == leftBytes || null != start && last.timeNs - start.timeNs >= durationNs;
    }

    double bytesPerSecond()
    {
        final Report from = null == start ? first : start;

        return (double)(from.leftBytes - last.leftBytes) * TimeUnit.SECONDS.toNanos(1) / (last.timeNs - from.timeNs);
    }

    private static long leftBytes(final String line)
    {
        if (line.startsWith("copying "))
        {
            return Long.parseLong(line.split(" ")[1]);
        }
        if (line.endsWith(" bytes left to copy"))
        {
            return Long.parseLong(line.split(" ")[0]);
        }

        return line.startsWith("copied ") ? 0 : Long.MAX_VALUE;
    }

    private record Report(long timeNs, long leftBytes)
    {
    }
}
