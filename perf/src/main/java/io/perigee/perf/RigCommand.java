package io.perigee.perf;

import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.Workload;
import picocli.CommandLine.Mixin;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * The common part of the commands: options, a workspace and a report.
 */
abstract class RigCommand implements Callable<Integer>
{
    @Mixin
    private RigOptions options;

    @Override
    public Integer call()
    {
        final RigReport report = new RigReport();
        prepare(options);
        try (Rig rig = options.newRig())
        {
            measure(rig, options, report);
        }
        return report.finish(options);
    }

    final RigOptions options()
    {
        return options;
    }

    /** Check the options before any process starts. */
    abstract void prepare(RigOptions checked);

    /**
     * Measure.
     *
     * @param rig     to measure with.
     * @param checked options.
     * @param report  to add to.
     */
    abstract void measure(Rig rig, RigOptions checked, RigReport report);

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
        loads.replaceAll((limit) -> limit.copy().subscribers(1).with(LoadFlag.DIRECT, false));
        if (Peer.PLAIN == options.peer())
        {
            loads.add(settings.copy().peer(Peer.PLAIN).with(LoadFlag.SECURE, false));
        }
        else if (null != options.peer())
        {
            loads.add(settings.copy().isClassic(false).slaves(0, 0).peer(options.peer())
                .with(LoadFlag.DIRECT, settings.has(LoadFlag.DIRECT) && Peer.ARCHIVE != options.peer()));
        }
        loads.add(settings);
        return loads;
    }

    /** Report the runs of {@link #loads}, without the limits. */
    static void addRuns(final RigReport report, final List<RunSeries> all)
    {
        final RunSeries series = all.get(all.size() - 1);
        report.addRuns(series);
        report.addLines(RigTable.table(title(series.settings()), series));
        series.passed().stream().map((run) -> run.json().path("brokerFlush").asString("")).distinct()
            .filter((flush) -> !flush.isEmpty() && !series.settings().nameserver().isEmpty())
            .forEach((flush) -> report.addLines(List.of("  the running broker reports " + flush + " flush")));
        report.addVerdict(series.isFailed());
        all.stream().filter((other) -> null != other.settings().peer())
            .forEach((peer) -> new PeerComparison(series, peer).addTo(report));
    }

    /** Title of a table. */
    static String title(final LoadSettings settings)
    {
        final String size = settings.has(LoadFlag.MIXED) ? "mixed" : settings.sizeBytes() + " B";
        final String load = (settings.isOpenLoop() ?
            String.format(Locale.ROOT, "%,d/s x %s", settings.rate(), size) : size + ", as fast as the window allows") +
            (settings.subscribers() > 1 ? "  " + settings.subscribers() + " subscribers" : "") +
            (settings.has(LoadFlag.DIRECT) ? "  direct" : "") + (settings.has(LoadFlag.PLACED) ? "  placed" : "");
        final boolean isEcho = Workload.ECHO == settings.workload() || Workload.ECHO_THROUGHPUT == settings.workload();
        return (null == settings.peer() ? "" : settings.peer().title() + " ") +
            settings.workload().label() + "  " + load +
            "  " + settings.transportLabel() +
            (settings.has(LoadFlag.SECURE) ? "  secure" : "") +
            (!settings.isImpaired() ? "" : String.format(Locale.ROOT, "  round trip %,d us  loss %s %%",
            settings.roundTripNs() / 1000, settings.lossPercent())) +
            (isEcho || !settings.nameserver().isEmpty() ? "" :
                "  flush " + settings.flush() + "  threading " + settings.threading()) +
            "  window " + settings.window() + "  idle " + settings.idle() + (settings.isScaled() ? "  scaled" : "") +
            "  " + Runtime.getRuntime().availableProcessors() + " cores";
    }

    static void say(final List<String> lines)
    {
        lines.forEach(System.err::println);
    }
}
