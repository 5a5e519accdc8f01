package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;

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
    /** A copy of the settings with this warm-up and duration, unless they have their own. */
    public LoadSettings applyTo(final LoadSettings settings)
    {
        final long ownWarmupNs = settings.get(LoadKey.WARMUP_NS);
        final long ownDurationNs = settings.get(LoadKey.DURATION_NS);
        return settings.copy()
            .with(LoadKey.WARMUP_NS, settings.has(LoadKey.COLD) || ownWarmupNs > 0 ? ownWarmupNs : warmupNs)
            .with(LoadKey.DURATION_NS, ownDurationNs > 0 ? ownDurationNs : durationNs);
    }

    /** How a side with these settings is measured, for example "2 s after 20 s of warm-up". */
    String text(final LoadSettings settings)
    {
        final LoadSettings run = applyTo(settings);
        return seconds(run.get(LoadKey.DURATION_NS)) + " s after " + seconds(run.get(LoadKey.WARMUP_NS)) +
            " s of warm-up";
    }

    private static String seconds(final long timeNs)
    {
        return BigDecimal.valueOf(timeNs, 9).stripTrailingZeros().toPlainString();
    }
}
