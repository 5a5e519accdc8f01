package io.perigee.perf;

import io.perigee.perf.gate.Budgets;
import io.perigee.perf.gate.Build;
import io.perigee.perf.gate.Scenario;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Options of {@code perf gate} and {@code perf calibrate}.
 */
final class GateOptions
{
    /** The exit codes 1 and 2 are verdicts, so failures have those of sysexits.h. */
    static final int USAGE = 64;
    static final int FAILED = 70;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--candidate", paramLabel = "DIR", defaultValue = ".",
        description = "the build to measure (default: the current directory)")
    private Path candidateDirectory;

    @Option(names = "--budget", paramLabel = "[METRIC=]PERCENT", split = ",",
        description = "the smallest loss that must not pass, such as 10%% or p99=50%% (default: as in the scenario, " +
            "or 10%%)")
    private List<String> budgets = new ArrayList<>();

    /** Without the flags of the JVMs, which belong to the scenario. */
    static ObjectNode environment()
    {
        return Environment.describe(List.of(), null).without("jvmFlags");
    }

    /** Some budgets with the changes of the option. */
    Budgets budgets(final Budgets given)
    {
        return checked(() -> budgets.stream().reduce(given, Budgets::with, (first, second) -> second));
    }

    Path candidatePath()
    {
        return candidateDirectory;
    }

    Build candidate()
    {
        return checked(() -> Build.of("candidate", candidateDirectory));
    }

    Scenario scenario(final Path file)
    {
        return checked(() -> Scenario.read(file, RigLoad::new));
    }

    <T> T checked(final Supplier<T> reader)
    {
        return PerfCommand.checked(spec, reader);
    }
}
