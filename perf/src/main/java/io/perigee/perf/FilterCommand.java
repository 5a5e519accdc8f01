package io.perigee.perf;

import io.perigee.perf.load.FilterLoad;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.Spread;
import io.perigee.perf.scenario.UseCase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.Locale;
import java.util.concurrent.Callable;

import static io.perigee.perf.FeatureOptions.verdict;

/**
 * The command {@code perf filter}: how fast a SQL filter examines messages, and what that costs a tail subscriber.
 */
@Command(
    name = "filter",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = {
        "Measure a SQL filter that passes 1 in 1,000 stored messages, and the latency of a tail subscriber beside it.",
        "The filter runs for half of the time. Each run has a new broker in async flush, over shared memory.",
        "The exit code is 1 outside the bounds."})
final class FilterCommand implements Callable<Integer>
{
    private static final double MIN_EXAMINED_PER_SECOND = 1_000_000;
    private static final double MAX_RATIO = 1.2;
    private static final long MAX_BACKLOG = 100_000_000;

    @Spec
    private CommandSpec spec;

    @Option(
        names = "--rate", paramLabel = "N", defaultValue = "10k", converter = Converters.Count.class,
        description = "messages a second for the tail subscriber (default: ${DEFAULT-VALUE})")
    private long rate;

    @Option(
        names = "--backlog", paramLabel = "N", defaultValue = "1m", converter = Converters.Count.class,
        description = "stored messages that the filter examines again and again (default: ${DEFAULT-VALUE})")
    private long backlog;

    @Mixin
    private FeatureOptions options;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "5",
        description = "number of runs (default: ${DEFAULT-VALUE})")
    private int runs;

    @Override
    public Integer call()
    {
        if (runs < 1 || rate < 1 || options.durationNs() < 1 || backlog < 1 || backlog > MAX_BACKLOG ||
            0 != backlog % FilterLoad.PERIOD)
        {
            throw new ParameterException(spec.commandLine(), "--runs, --rate and --duration must be more than 0, " +
                "and --backlog a multiple of " + FilterLoad.PERIOD + " up to " + MAX_BACKLOG);
        }

        return report(options.measure(UseCase.FILTER, runs,
            (load) -> load.with(LoadKey.MESSAGES, backlog).with(LoadKey.RATE, rate)));
    }

    private int report(final RunSeries series)
    {
        FeatureOptions.printLatencies(
            String.format(Locale.ROOT, "filter  backlog %,d  tail %,d/s  ipc", backlog, rate),
            series, "alone", "beside");
        final Spread examined = series.spread("/examinedPerSecond");
        final Spread ratio = series.spread((result) -> result.number("/beside/p50") / result.number("/alone/p50"));
        final boolean isFast = examined.median() >= MIN_EXAMINED_PER_SECOND;
        final boolean isFair = ratio.median() <= MAX_RATIO;
        System.out.printf(Locale.ROOT,
            "examined a second  %,.0f  (min..max %,.0f..%,.0f; bound %,.0f)  %s%n" +
            "ratio of p50  %.2f  (min..max %.2f..%.2f; bound %.1f)  %s%n",
            examined.median(), examined.min(), examined.max(), MIN_EXAMINED_PER_SECOND, verdict(isFast),
            ratio.median(), ratio.min(), ratio.max(), MAX_RATIO, verdict(isFair));
        return isFast && isFair ? 0 : 1;
    }
}
