package io.perigee.perf;

import io.perigee.perf.gate.Build;
import io.perigee.perf.gate.Scenario;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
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

    @Option(names = "--budget", paramLabel = "PERCENT", defaultValue = "10%", converter = Converters.Budget.class,
        description = "the smallest loss that must not pass, 1%% to 90%% (default: 10%%)")
    private double budget;

    /** Without the flags of the JVMs, which belong to the scenario. */
    static ObjectNode environment()
    {
        return Environment.describe(List.of(), Path.of(System.getProperty("java.io.tmpdir"))).without("jvmFlags");
    }

    double budget()
    {
        return budget;
    }

    Build candidate()
    {
        return checked(() -> Build.of("candidate", candidateDirectory));
    }

    Scenario scenario(final Path file)
    {
        return checked(() -> Scenario.read(file, RigLoad::new));
    }

    /** Read an input, and report an {@link IllegalArgumentException} as a mistake of the user. */
    <T> T checked(final Supplier<T> reader)
    {
        try
        {
            return reader.get();
        }
        catch (final IllegalArgumentException exception)
        {
            throw new ParameterException(spec.commandLine(), exception.getMessage(), exception);
        }
    }
}
