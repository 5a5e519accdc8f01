package io.perigee.perf;

import io.perigee.perf.scenario.LoadKey;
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
    private static final long MIN_DURATION_NS = TimeUnit.SECONDS.toNanos(15);

    @Override
    void measure(final Rig rig)
    {
        final LoadSettings settings = atLeastMinimum(options.toSettings(Workload.THROUGHPUT), options);
        final LoadSettings echo = settings.copy().with(LoadKey.WORKLOAD, Workload.ECHO_THROUGHPUT);
        final List<RunSeries> all = run(rig, loads(options, settings, echo), DEFAULT_RUNS);
        final RunSeries series = addRuns(all);
        if (options.isWithLimits())
        {
            final MachineLimits limits = new MachineLimits(report);
            limits.addAeron(null, all.get(0));
            // Last, so that it does not displace the pages of a run.
            limits.compareThroughput(series, all.get(0),
                rig.run(settings.copy().with(LoadKey.WORKLOAD, Workload.PAGE_CACHE), 1));
        }
    }

    static LoadSettings atLeastMinimum(final LoadSettings settings, final RigOptions options)
    {
        if (settings.get(LoadKey.DURATION_NS) < MIN_DURATION_NS && !options.isQuick() && null == options.peer())
        {
            System.err.println("throughput is measured for at least 15 s; --quick and --peer do less");
            settings.with(LoadKey.DURATION_NS, MIN_DURATION_NS);
        }
        return settings;
    }
}
