package io.perigee.perf;

import io.perigee.perf.compare.Comparison;
import io.perigee.perf.compare.Method;
import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Rows;
import io.perigee.perf.compare.Side;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.Shell;
import io.perigee.transport.thread.CoreLayout;
import io.perigee.transport.thread.ThreadPlacement;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The command {@code perf compare}: the table of docs/performance.md.
 */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description = "Compare Perigee with Aeron Archive, Aeron Cluster and an earlier version; prints Markdown.",
    footer = {"", "All rows take about four hours with the defaults. A missed bound is no failure."})
final class CompareCommand implements Callable<Integer>
{
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final int MAX_PAIRS = 1000;
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(2);

    @Option(names = "--rows", paramLabel = "NAME", split = ",",
        description = "rows to measure, in this order: throughput, large, forces, forces-256, ack, subscribers, " +
        "live, mixed, placed, tail, latency, classic, polling, idle, sync, classic-async, classic-sync, " +
        "raft, raft-throughput, raft-large, raft-durable, raft-cold, raft-merged, slave, loss, mirror (default: all)")
    private List<String> names;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "distribution or built checkout of version 0.2, for the rows mixed, tail, classic, " +
        "polling and mirror")
    private Path baseline;

    @Option(names = "--pairs", paramLabel = "N", defaultValue = "9",
        description = "runs of each side, in turn and in new JVMs (default: ${DEFAULT-VALUE})")
    private int pairs;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "25s", converter = Converters.Duration.class,
        description = "load before the measurements of a run (default: ${DEFAULT-VALUE})")
    private long warmupNs;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "3s", converter = Converters.Duration.class,
        description = "length of a measurement (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(names = "--silence", paramLabel = "TIME", defaultValue = "60s", converter = Converters.Duration.class,
        description = "time without messages in the row idle (default: ${DEFAULT-VALUE})")
    private long silenceNs;

    @Option(names = "--data", paramLabel = "DIR",
        description = "parent of the data directories (default: a temporary directory)")
    private Path dataParent;

    @Option(names = "--out", paramLabel = "DIR",
        description = "directory for table.md and the runs of each row; a later call continues with them")
    private Path outDirectory;

    @Spec
    private CommandSpec spec;

    private String baselineClassPath;

    @Override
    public Integer call()
    {
        check();
        final List<Row> table = Rows.all(silenceNs);
        final List<Row> chosen = null == names ? table :
            names.stream().distinct().flatMap((name) -> named(table, name).stream()).toList();
        final List<String> leftOut = chosen.stream()
            .filter((row) -> null == baseline && row.needsBaseline()).map(Row::name).distinct().toList();
        final String note = "the rows " + String.join(", ", leftOut) + " need --baseline DIR, a build of version 0.2";
        if (null != names && !leftOut.isEmpty())
        {
            throw invalid(note);
        }

        if (chosen.stream().anyMatch((row) -> !leftOut.contains(row.name()) && row.isPlaced()))
        {
            // Fails now if this process has too few cores.
            ThreadPlacement.layout(CoreLayout.AUTO);
        }

        final Comparison comparison = new Comparison(table, outDirectory, this::run, spec.commandLine().getErr());
        comparison.measure(
            chosen.stream().filter((row) -> !leftOut.contains(row.name()) && isPossible(row)).toList(),
            new Method(warmupNs, durationNs, build()), pairs);

        final PrintWriter out = spec.commandLine().getOut();
        out.println(comparison.markdown());
        out.println(machine());
        if (!leftOut.isEmpty())
        {
            out.println("Not measured: " + note + ".");
        }
        if (!chosen.stream().allMatch(this::isPossible))
        {
            out.println("Not measured: the rows with a delay need root.");
        }
        out.flush();
        return comparison.isFailed() ? 1 : 0;
    }

    /** A row that the user has named is tried, and fails with the reason. */
    private boolean isPossible(final Row row)
    {
        return null != names || !row.subject().settings().isImpaired() || Shell.isRoot();
    }

    private void check()
    {
        if (pairs < 1 || pairs > MAX_PAIRS)
        {
            throw invalid("--pairs must be 1 to " + MAX_PAIRS + ", not " + pairs);
        }
        if (null != names && names.isEmpty())
        {
            throw invalid("--rows needs at least one name");
        }
        checkTime("--warmup", warmupNs, 0);
        checkTime("--duration", durationNs, 1);
        checkTime("--silence", silenceNs, TimeUnit.SECONDS.toMillis(1));
        try
        {
            // The older jars come first and hide today's, so that today's load generator runs on them.
            baselineClassPath = null == baseline ? null :
                libraries(baseline).resolve("*") + File.pathSeparator + CLASS_PATH;
        }
        catch (final RunException exception)
        {
            throw invalid("--baseline " + exception.getMessage());
        }
    }

    /** The jars of versions 0.1 and 0.2 have the same number, but those of the settings came with 0.2. */
    private static Path libraries(final Path build)
    {
        final Path libraries = RigLoad.home(build).resolve("lib");
        final String[] jars = libraries.toFile().list((directory, name) -> name.startsWith("perigee-settings"));
        if (null == jars || 0 == jars.length)
        {
            throw new RunException(build + " is older than version 0.2, whose API the load needs");
        }

        return libraries;
    }

    private void checkTime(final String option, final long timeNs, final long minMs)
    {
        if (timeNs < TimeUnit.MILLISECONDS.toNanos(minMs) || timeNs > TimeUnit.HOURS.toNanos(1))
        {
            throw invalid(option + " must be " + minMs + "ms to 1h");
        }
    }

    private List<Row> named(final List<Row> table, final String name)
    {
        final List<Row> rows = table.stream().filter((row) -> row.name().equals(name)).toList();
        if (rows.isEmpty())
        {
            throw invalid("--rows must be some of " +
                String.join(", ", table.stream().map(Row::name).distinct().toList()) + ", not '" + name + "'");
        }
        return rows;
    }

    private LoadResult run(final Side side, final LoadSettings settings)
    {
        // Neither dirty pages nor deletions of the run before may slow this one.
        if (Shell.has("sync"))
        {
            Shell.execute(List.of("sync", "-f", dataPlace().toString()), SYNC_TIMEOUT);
        }

        final JvmFlags jvmFlags = side.isBaseline() ? new JvmFlags("", baselineClassPath, List.of()) : new JvmFlags("");
        try (Workspace workspace = new Workspace())
        {
            final LoadResult result = new Rig(workspace, jvmFlags, dataParent, null).run(settings);
            final PrintWriter progress = spec.commandLine().getErr();
            for (int i = 0; i < LoadStep.split(settings).size(); i++)
            {
                progress.printf("%-8s  %s%n", side.title(), RigTable.oneLine(result.step(i))).flush();
            }
            return result;
        }
    }

    private Path dataPlace()
    {
        return null == dataParent ? Path.of(System.getProperty("java.io.tmpdir")) : dataParent;
    }

    private String machine()
    {
        final JsonNode environment = Environment.describe(List.of(), dataPlace());
        return "Machine: " + environment.path("cores").asInt() + " cores, " + String.join(", ",
            Stream.of("cpu", "fileSystem", "jdk").map((key) -> environment.path(key).asString()).toList()) + ".";
    }

    /** The lengths of the jars change with their code, but not with a rebuild. */
    private static String build()
    {
        return Integer.toHexString(
            Stream.of(CLASS_PATH.split(File.pathSeparator)).map((jar) -> new File(jar).length()).toList().hashCode());
    }

    private ParameterException invalid(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }
}
