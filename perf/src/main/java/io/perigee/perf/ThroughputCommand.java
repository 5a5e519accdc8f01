package io.perigee.perf;

import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import picocli.CommandLine.Command;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The command {@code perf throughput}: messages per second.
 */
@Command(
    name = "throughput",
    mixinStandardHelpOptions = true,
    description = "Measure messages per second, as fast as --window allows.")
final class ThroughputCommand extends RigCommand
{
    /** Shorter runs measure caches and clock boosts, which a peer has, too. */
    static final long MIN_DURATION_NS = TimeUnit.SECONDS.toNanos(15);

    private static final int DEFAULT_RUNS = 5;

    private LoadSettings settings;

    @Override
    void prepare(final RigOptions options)
    {
        settings = atLeastMinimum(options.toSettings(Workload.THROUGHPUT), options);
    }

    @Override
    void measure(final Rig rig, final RigOptions options, final RigReport report)
    {
        say(List.of(title(settings)));
        final LoadSettings limit = settings.copy().workload(Workload.ECHO_THROUGHPUT);
        final List<RunSeries> all =
            rig.runAlternately(loads(options, settings, limit), options.runsOr(DEFAULT_RUNS));
        final RunSeries series = all.get(all.size() - 1);
        addRuns(report, all);
        if (options.isWithLimits())
        {
            MachineLimits.addAeron(report, null, all.get(0));
            MachineLimits.compareThroughput(report, series, all.get(0));
            // Last, so that it does not displace the pages of a run.
            MachineLimits.comparePageCache(report, series, rig.run(settings.copy().workload(Workload.PAGE_CACHE), 1));
        }
    }

    static LoadSettings atLeastMinimum(final LoadSettings settings, final RigOptions options)
    {
        if (settings.durationNs() < MIN_DURATION_NS && !options.isQuick() && null == options.peer())
        {
            say(List.of("throughput is measured for at least 15 s; --quick and --peer do less"));
            settings.durationNs(MIN_DURATION_NS);
        }
        return settings;
    }
}
