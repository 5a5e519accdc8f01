package io.perigee.perf;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import picocli.CommandLine.Mixin;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The common part of the commands that need no workload file: options, a rig and a report.
 */
abstract class RigCommand implements Callable<Integer>
{
    static final int DEFAULT_RUNS = 5;

    @Mixin
    protected RigOptions options;

    protected final RigReport report = new RigReport();

    @Override
    public Integer call()
    {
        try (Rig rig = options.newRig())
        {
            measure(rig);
        }
        return report.finish(options);
    }

    /** Check the options, measure, and add to the report. */
    abstract void measure(Rig rig);

    /**
     * Loads to run in turn.
     *
     * @param options  that choose.
     * @param settings of the load of Perigee, which comes last, after that of its peer.
     * @param limits   of the machine, which come first.
     */
    static List<LoadSettings> loads(
        final RigOptions options, final LoadSettings settings, final LoadSettings... limits)
    {
        final List<LoadSettings> loads = new ArrayList<>(options.isWithLimits() ? List.of(limits) : List.of());
        // The echo has one subscriber, and no log.
        loads.replaceAll((limit) -> limit.copy().with(LoadKey.SUBSCRIBERS, 1).with(LoadKey.DIRECT, false));
        if (Peer.PLAIN == options.peer())
        {
            loads.add(settings.copy().with(LoadKey.PEER, Peer.PLAIN).with(LoadKey.SECURE, false));
        }
        else if (null != options.peer())
        {
            loads.add(settings.copy().with(LoadKey.CLASSIC, false).with(LoadKey.SLAVES, 0)
                .with(LoadKey.REQUIRED_SLAVES, 0).with(LoadKey.PEER, options.peer())
                .with(LoadKey.DIRECT, settings.has(LoadKey.DIRECT) && Peer.ARCHIVE != options.peer()));
        }
        loads.add(settings);
        return loads;
    }

    /** Announce loads by the last one, and run them in turn. */
    final List<RunSeries> run(final Rig rig, final List<LoadSettings> loads, final int defaultRuns)
    {
        System.err.println(RigReport.title(loads.get(loads.size() - 1)));
        return rig.runAlternately(loads, options.runsOr(defaultRuns));
    }

    /** Report the runs of {@link #loads} without the limits, and return those of Perigee. */
    final RunSeries addRuns(final List<RunSeries> all)
    {
        final RunSeries series = all.get(all.size() - 1);
        report.addRuns(series);
        if (null == options.peer())
        {
            report.addTable(series);
        }
        else
        {
            report.addTable(all.get(all.size() - 2), series);
            report.addPeer(series, all.get(all.size() - 2));
        }
        series.passed().stream().map((run) -> run.json().path("brokerFlush").asString("")).distinct()
            .filter((flush) -> !flush.isEmpty() && !options.nameserver().isEmpty())
            .forEach((flush) -> report.add("the running broker reports %s flush", flush));
        return series;
    }
}
