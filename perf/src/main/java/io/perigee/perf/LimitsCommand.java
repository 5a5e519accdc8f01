package io.perigee.perf;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import picocli.CommandLine.Command;

import java.util.ArrayList;
import java.util.List;

/**
 * The command {@code perf limits}: what the machine allows.
 */
@Command(
    name = "limits",
    mixinStandardHelpOptions = true,
    description = {
        "Measure the limits of this machine, without Perigee.",
        "They are raw Aeron, append and force, page cache, hand-off of threads, and copies.",
        "Processes, threads, idle strategies and histograms are those of Perigee, so the results are comparable."})
final class LimitsCommand extends RigCommand
{
    private static final int DEFAULT_RUNS = 1;

    private LoadSettings echo;
    private LoadSettings throughput;

    @Override
    void prepare(final RigOptions options)
    {
        echo = options.toSettings(Workload.ECHO);
        throughput = ThroughputCommand.atLeastMinimum(options.toSettings(Workload.ECHO_THROUGHPUT), options);
    }

    @Override
    void measure(final Rig rig, final RigOptions options, final RigReport report)
    {
        for (final Carrier carrier : Carrier.values())
        {
            if (!options.isGiven("--transport") || carrier == echo.carrier())
            {
                measureCarrier(rig, carrier, options, report);
            }
        }
        for (final Workload workload : List.of(Workload.FORCE, Workload.PAGE_CACHE, Workload.HANDOFF, Workload.COPY))
        {
            MachineLimits.addOther(report, rig.run(echo.copy().workload(workload), 1));
        }
    }

    private void measureCarrier(
        final Rig rig, final Carrier carrier, final RigOptions options, final RigReport report)
    {
        final LoadSettings openLoop = echo.copy().carrier(carrier);
        final LoadSettings closedLoop = throughput.copy().carrier(carrier);
        final List<LoadSettings> loads = new ArrayList<>(List.of(openLoop, closedLoop));
        if (null != options.peer())
        {
            loads.add(openLoop.copy().workload(Workload.E2E).peer(options.peer()));
            loads.add(closedLoop.copy().workload(Workload.THROUGHPUT).peer(options.peer()));
        }
        say(loads.stream().map(RigCommand::title).toList());
        final List<RunSeries> series = rig.runAlternately(loads, options.runsOr(DEFAULT_RUNS));
        for (int i = 0; i < series.size(); i += 2)
        {
            MachineLimits.addAeron(report, series.get(i), series.get(i + 1));
        }
    }
}
