package io.perigee.perf;

import io.perigee.perf.gate.Build;
import io.perigee.perf.gate.Calibration;
import io.perigee.perf.gate.Load;
import io.perigee.perf.gate.Metric;
import io.perigee.perf.gate.Recording;
import io.perigee.perf.gate.Scenario;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * The command {@code perf calibrate}: the error rates of the gate on this machine.
 */
@Command(
    name = "calibrate",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = GateOptions.USAGE,
    exitCodeOnExecutionException = GateOptions.FAILED,
    description = "Count how often the gate finds a planted delay here.",
    footer = {"", "Exit codes: 0 fit, 1 not fit, 64 usage, 70 a build or a run failed, 130 interrupted."})
final class CalibrateCommand implements Callable<Integer>
{
    private static final int MIN_RUNS = 4;
    private static final int MAX_RUNS = 2_000;

    @Option(names = "--recording", paramLabel = "FILE", required = true,
        description = "the runs, as JSON lines; a recording that was interrupted is continued")
    private Path recordingFile;

    @Option(names = "--scenario", paramLabel = "FILE",
        description = "the load to record (default: record nothing, and use the budget of the recording)")
    private Path scenarioFile;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "200",
        description = "runs without the delay, and as many with it (default: ${DEFAULT-VALUE})")
    private int runs;

    @Mixin
    private GateOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        if (runs < MIN_RUNS || runs > MAX_RUNS)
        {
            throw new ParameterException(
                spec.commandLine(), "--runs must be " + MIN_RUNS + " to " + MAX_RUNS + ", not " + runs);
        }
        if (null != scenarioFile)
        {
            record();
        }
        else if (spec.commandLine().getParseResult().matchedOptions().size() > 1)
        {
            throw new ParameterException(spec.commandLine(), "--budget, --runs and --candidate need --scenario");
        }

        final Calibration calibration = options.checked(() -> new Calibration(new Recording(recordingFile)));
        spec.commandLine().getOut().println(calibration.table());
        return calibration.isFit() ? 0 : 1;
    }

    private void record()
    {
        final Scenario scenario = options.scenario(scenarioFile);
        final Build build = options.candidate();
        final Recording recording =
            options.checked(() -> Recording.open(
            recordingFile, scenario, options.budgets(scenario.budgets()).of(Metric.P50), GateOptions.environment()));
        build.make(scenario, spec.commandLine().getErr());
        try (Load load = scenario.load())
        {
            if (load.needsFirstRun())
            {
                load.run(build.directory(), 0);
            }
            recording.record(scenario, build, runs, spec.commandLine().getErr());
        }
    }
}
