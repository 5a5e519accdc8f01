package io.perigee.perf.compare;

import java.math.BigDecimal;

/**
 * How a row is measured. Pairs of different methods are never mixed.
 *
 * @param warmupNs   of a run.
 * @param durationNs of a measurement.
 * @param build      that differs when the measured jars do.
 */
public record Method(long warmupNs, long durationNs, String build)
{
    /** For example "2 s after 20 s of warm-up". */
    String text()
    {
        return seconds(durationNs) + " s after " + seconds(warmupNs) + " s of warm-up";
    }

    private static String seconds(final long timeNs)
    {
        return BigDecimal.valueOf(timeNs, 9).stripTrailingZeros().toPlainString();
    }
}
