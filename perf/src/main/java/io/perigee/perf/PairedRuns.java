package io.perigee.perf;

import io.perigee.perf.compare.Comparison;
import io.perigee.perf.compare.Method;
import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Side;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.testkit.process.RunException;
import io.perigee.transport.TransportException;
import io.perigee.transport.thread.CoreLayout;
import io.perigee.transport.thread.ThreadPlacement;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options and the runs of the commands that measure rows in pairs.
 */
final class PairedRuns
{
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private static final int MAX_PAIRS = 1000;

    @Option(names = "--pairs", paramLabel = "N", defaultValue = "9",
        description = "runs of each side, in turn and in new JVMs (default: ${DEFAULT-VALUE})")
    private int pairs;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "25s", converter = Converters.Duration.class,
        description = "load before the measurements of a run (default: ${DEFAULT-VALUE})")
    private long warmupNs;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "3s", converter = Converters.Duration.class,
        description = "length of a measurement (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(names = "--data", paramLabel = "DIR",
        description = "parent of the data directories (default: a temporary directory)")
    private Path dataParent;

    @Option(names = "--out", paramLabel = "DIR",
        description = "directory for the report and the runs of each row; a later call continues with them")
    private Path outDirectory;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /**
     * Measure some rows of a table.
     *
     * @param tableFile     name of the table's file in the output directory.
     * @param baselineFlags null if no row needs it.
     */
    Comparison measure(
        final List<Row> table, final List<Row> rows, final String tableFile, final JvmFlags baselineFlags)
    {
        rows.stream().filter(Row::isPlaced).findFirst().ifPresent(this::checkCores);
        final Comparison comparison = new Comparison(table, outDirectory, tableFile,
            (side, settings) -> run(side, settings, baselineFlags), spec.commandLine().getErr());
        comparison.measure(rows, new Method(warmupNs, durationNs, build()), pairs);
        return comparison;
    }

    /**
     * Measure rows, and print their table. A row that lacks something is left out. A name in {@code --rows} is refused
     * if none of its rows remains.
     *
     * @param rows      of the table to measure.
     * @param needs     gives what a row lacks besides the baseline; empty for nothing.
     * @param tableFile name of the table's file in the output directory.
     * @param baseline  null without one.
     * @return the exit code.
     */
    int print(
        final List<Row> table,
        final List<Row> rows,
        final Function<Row, String> needs,
        final String tableFile,
        final Path baseline)
    {
        final JvmFlags baselineFlags = baselineFlags(baseline);
        final Map<String, List<Row>> rowsByNeed = rows.stream().collect(Collectors.groupingBy((row) ->
            null == baseline && row.needsBaseline() ? "--baseline DIR, an earlier release" : needs.apply(row)));
        final List<String> notes = rowsByNeed.keySet().stream().filter((need) -> !need.isEmpty()).sorted()
            .map((need) -> "the rows " + names(rowsByNeed.get(need)) + " need " + need).toList();
        final List<Row> ready = rowsByNeed.getOrDefault("", List.of());
        if (spec.commandLine().getParseResult().hasMatchedOption("--rows") && !names(ready).equals(names(rows)))
        {
            throw invalid(notes.get(0));
        }
        final Comparison comparison = measure(table, ready, tableFile, baselineFlags);

        final PrintWriter out = spec.commandLine().getOut();
        out.println(comparison.markdown());
        out.println(machine());
        notes.forEach((note) -> out.println("Not measured: " + note + "."));
        out.flush();
        return comparison.isFailed() ? 1 : 0;
    }

    /** Null without a baseline. */
    private JvmFlags baselineFlags(final Path baseline)
    {
        try
        {
            // The older jars come first and hide today's, so that today's load generator runs on them.
            return null == baseline ? null : new JvmFlags("")
                .after(libraries(baseline).resolve("*").toString()).compilingAs(RigLoad.home(baseline));
        }
        catch (final RunException exception)
        {
            throw invalid("--baseline " + exception.getMessage());
        }
    }

    /** @param directory empty if the option is absent. */
    void checkJar(final String option, final String directory, final String prefix)
    {
        PerfCommand.checked(spec, () -> PeerJars.check(option, directory, prefix));
    }

    /** Give a side of a peer the jars that an option names. Without the option, Maven fetches them. */
    static LoadSettings withJars(final LoadSettings side, final String directory)
    {
        if (directory.isEmpty() || side.get(LoadKey.PEER_LIB).isEmpty() && !side.isRocketMq())
        {
            return side;
        }
        return side.isRocketMq() ? side.with(LoadKey.ROCKETMQ_LIB, directory) : side.with(LoadKey.PEER_LIB, directory);
    }

    /** Has no effect if the user has chosen one. */
    void defaultWarmup(final long timeNs)
    {
        if (!spec.commandLine().getParseResult().hasMatchedOption("--warmup"))
        {
            warmupNs = timeNs;
        }
    }

    /** Null without one. */
    Path outDirectory()
    {
        return outDirectory;
    }

    void check()
    {
        if (pairs < 1 || pairs > MAX_PAIRS)
        {
            throw invalid("--pairs must be 1 to " + MAX_PAIRS + ", not " + pairs);
        }
        checkTime("--warmup", warmupNs, 0);
        checkTime("--duration", durationNs, 1);
    }

    void checkTime(final String option, final long timeNs, final long minMs)
    {
        if (timeNs < TimeUnit.MILLISECONDS.toNanos(minMs) || timeNs > TimeUnit.HOURS.toNanos(1))
        {
            throw invalid(option + " must be " + minMs + "ms to 1h");
        }
    }

    /** @param names null for all rows. */
    List<Row> named(final List<Row> table, final List<String> names)
    {
        if (null == names)
        {
            return table;
        }
        if (names.isEmpty())
        {
            throw invalid("--rows needs at least one name");
        }
        return names.stream().distinct().flatMap((name) -> named(table, name).stream()).toList();
    }

    private List<Row> named(final List<Row> table, final String name)
    {
        final List<Row> rows = table.stream().filter((row) -> row.name().equals(name)).toList();
        if (rows.isEmpty())
        {
            throw invalid("--rows must be some of " + names(table) + ", not '" + name + "'");
        }
        return rows;
    }

    private static String names(final List<Row> rows)
    {
        return rows.stream().map(Row::name).distinct().collect(Collectors.joining(", "));
    }

    /** The jars of versions 0.1 and 0.2 have the same number, but those of the settings came with 0.2. */
    private static Path libraries(final Path build)
    {
        final Path libraries = RigLoad.home(build).resolve("lib");
        if (!PeerJars.has(libraries.toFile(), "perigee-settings"))
        {
            throw new RunException(build + " is older than version 0.2, whose API the load needs");
        }

        return libraries;
    }

    private void checkCores(final Row row)
    {
        try
        {
            ThreadPlacement.layout(CoreLayout.AUTO);
        }
        catch (final TransportException exception)
        {
            throw invalid("--rows must leave out " + row.name() + ", because " + exception.getMessage());
        }
    }

    private LoadResult run(final Side side, final LoadSettings settings, final JvmFlags baselineFlags)
    {
        try (Rig rig = new Rig(side.isBaseline() ? baselineFlags : new JvmFlags(""), dataParent, null))
        {
            final LoadResult result = rig.run(settings);
            final PrintWriter progress = spec.commandLine().getErr();
            final List<String> lines = null == RateSearch.of(settings) ?
                result.steps().stream().map(RunLine::of).toList() : List.of(RunLine.ofSearch(result));
            lines.forEach((line) -> progress.printf("%-8s  %s%n", side.title(), line).flush());
            return result;
        }
    }

    JsonNode environment()
    {
        return Environment.describe(List.of(), dataParent);
    }

    String machine()
    {
        final JsonNode environment = environment();
        return "Machine: " + environment.path("cores").asInt() + " cores, " + String.join(", ",
            Stream.of("cpu", "fileSystem", "jdk").map((key) -> environment.path(key).asString()).toList()) + ".";
    }

    /** The lengths of the jars change with their code, but not with a rebuild. */
    private static String build()
    {
        return Integer.toHexString(
            Stream.of(CLASS_PATH.split(File.pathSeparator)).map((jar) -> new File(jar).length()).toList().hashCode());
    }

    ParameterException invalid(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }
}
