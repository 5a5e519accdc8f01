package io.perigee.perf;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.List;

/**
 * The command {@code perf soak}: many messages through a broker with a small heap, optionally without a garbage
 * collector.
 */
@Command(
    name = "soak",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = "Send a number of messages, as fast as --window allows, through a broker with a heap of 256 MiB.")
final class SoakCommand extends RigCommand
{
    @Option(names = "--messages", paramLabel = "N", defaultValue = "50m", converter = Converters.Count.class,
        description = "messages to send and receive (default: ${DEFAULT-VALUE})")
    private long messages;

    @Option(names = "--gc", paramLabel = "serial|epsilon", defaultValue = "serial",
        description = "epsilon: the broker's heap is never collected (default: ${DEFAULT-VALUE})")
    private String gc;

    @Override
    void measure(final Rig rig)
    {
        options.checkName("--gc", gc, "serial", "epsilon");
        options.require(messages > 0, "--messages must be at least 1");
        final LoadSettings settings = options.toSettings(Workload.SOAK)
            .with(LoadKey.MESSAGES, messages).with(LoadKey.EPSILON, "epsilon".equalsIgnoreCase(gc));
        final RunSeries series = run(rig, List.of(settings), 1).get(0);
        report.addRuns(series);
        report.addTable(series);
    }
}
