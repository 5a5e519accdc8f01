package io.perigee.perf;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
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
    private final MachineLimits limits = new MachineLimits(report);

    @Override
    void measure(final Rig rig)
    {
        final LoadSettings echo = options.toSettings(Workload.ECHO);
        final LoadSettings throughput =
            ThroughputCommand.atLeastMinimum(echo.copy().with(LoadKey.WORKLOAD, Workload.ECHO_THROUGHPUT), options);
        final Carrier[] carriers = options.isGiven("--transport") ?
            new Carrier[]{ echo.get(LoadKey.CARRIER) } : Carrier.values();
        for (final Carrier carrier : carriers)
        {
            measureCarrier(rig, echo.copy().with(LoadKey.CARRIER, carrier),
                throughput.copy().with(LoadKey.CARRIER, carrier));
        }
        for (final Workload workload : List.of(Workload.FORCE, Workload.PAGE_CACHE, Workload.HANDOFF, Workload.COPY))
        {
            limits.addOther(rig.run(echo.copy().with(LoadKey.WORKLOAD, workload), 1));
        }
    }

    private void measureCarrier(final Rig rig, final LoadSettings openLoop, final LoadSettings closedLoop)
    {
        final List<LoadSettings> loads = new ArrayList<>(List.of(openLoop, closedLoop));
        if (null != options.peer())
        {
            loads.add(openLoop.copy().with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.PEER, options.peer()));
            loads.add(closedLoop.copy().with(LoadKey.WORKLOAD, Workload.THROUGHPUT).with(LoadKey.PEER, options.peer()));
        }
        final List<RunSeries> series = run(rig, loads, 1);
        for (int i = 0; i < series.size(); i += 2)
        {
            limits.addAeron(series.get(i), series.get(i + 1));
        }
    }
}
