package io.perigee.perf;

import io.perigee.perf.compare.Figure;
import io.perigee.perf.gate.Load;
import io.perigee.perf.gate.Metric;
import io.perigee.perf.gate.Sample;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.RunFacts;
import io.perigee.perf.scenario.Workload;
import io.perigee.process.RunException;
import io.perigee.server.terminal.UserErrors;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A load of the gate that the rig runs. All its processes have the jars of the measured build, the generator included.
 */
final class RigLoad implements Load
{
    private static final Map<String, Workload> WORKLOADS =
        Map.of("e2e", Workload.E2E, "ack", Workload.ACK, "throughput", Workload.THROUGHPUT);
    /** Options that repeat, compare or report runs, or that measure another broker than that of the build. */
    private static final List<String> REFUSED_OPTIONS =
        List.of("--runs", "--limits", "--peer", "--out", "--output", "--nameserver");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    @Parameters(paramLabel = "e2e|ack|throughput")
    private String workload;

    @Mixin
    private RigOptions options;

    private final LoadSettings settings;
    private final List<String> launcher;
    private final boolean isControl;

    /** As {@link io.perigee.perf.gate.Scenario.RigLoads#of}. */
    RigLoad(final String arguments, final List<String> launcher, final boolean isControl)
    {
        this.launcher = launcher;
        this.isControl = isControl;
        final String key = isControl ? "control: " : "rig: ";
        try
        {
            final CommandLine parser = new CommandLine(this);
            final String[] words = WORD.matcher(arguments).results()
                .map((word) -> null == word.group(1) ? word.group() : word.group(1)).toArray(String[]::new);
            for (final OptionSpec option : parser.parseArgs(words).matchedOptions())
            {
                if (REFUSED_OPTIONS.contains(option.longestName()))
                {
                    throw new IllegalArgumentException(key + option.longestName() + " is not an option of a gate");
                }
            }
            if (!WORKLOADS.containsKey(workload) || isControl && Workload.E2E != WORKLOADS.get(workload))
            {
                throw new IllegalArgumentException(
                    key + "'" + workload + "' must be " + (isControl ? "e2e or none" : "e2e, ack or throughput"));
            }
            settings = options.toSettings(isControl ? Workload.ECHO : WORKLOADS.get(workload));
        }
        catch (final ParameterException exception)
        {
            throw new IllegalArgumentException(key + UserErrors.sentence(exception), exception);
        }
    }

    @Override
    public Sample run(final Path directory, final long delayNs)
    {
        final JvmFlags jvmFlags = new JvmFlags(
            options.jvmOptions(), isControl ? System.getProperty("java.class.path") : classPath(directory), launcher);
        try (Rig rig = new Rig(jvmFlags, options.dataDirectory(), null))
        {
            final LoadResult result = rig.run(settings.copy().with(LoadKey.DELAY_NS, delayNs));
            // Latencies include the lateness of the publisher. To drop late runs would hide a slow candidate.
            if (result.isFailed() && !result.isOnlyLate())
            {
                throw new RunException((isControl ? "the control failed: " : "") + result.failure());
            }

            final JsonNode json = result.json();
            return new Sample()
                .with(Metric.P50, json.at("/latencyUs/p50").asDouble(0))
                .with(Metric.P99, json.at("/latencyUs/p99").asDouble(0))
                .with(Metric.P999, json.at("/latencyUs/p999").asDouble(0))
                .with(Metric.THROUGHPUT, json.path(settings.isOpenLoop() ? "achievedRate" : "throughput").asDouble(0))
                .with(Metric.CPU, json.path("serverCpuUs").asDouble(0))
                .with(Metric.ALLOCATED, Figure.ALLOCATED.of(result))
                .with(Metric.BYTES, Figure.LOG_BYTES.of(result))
                .with(Metric.FORCES, Figure.FORCES.of(result));
        }
    }

    @Override
    public String description()
    {
        final RunFacts facts = new RunFacts(new LoadResult(settings).settings(settings.toJson()));
        return facts.messages() + " " + facts.storage() + " Every message was checked, and none was lost." +
            (settings.has(LoadKey.SCALED) ? " " + RunFacts.SCALED : "");
    }

    /** The distribution in a directory, which is a built checkout or that distribution. */
    static Path home(final Path directory)
    {
        return Stream.of(directory.resolve("dist/target/perigee"), directory)
            .filter((place) -> Files.isDirectory(place.resolve("lib")) && Files.isDirectory(place.resolve("perf")))
            .findFirst().orElseThrow(() -> new RunException(
            directory + " is neither a built checkout nor a distribution of Perigee, which the rig needs"));
    }

    private static String classPath(final Path directory)
    {
        final Path home = home(directory);
        return home.resolve("lib/*") + File.pathSeparator + home.resolve("perf/*");
    }
}
