package io.perigee.perf;

import io.perigee.perf.compare.Comparison;
import io.perigee.perf.compare.Method;
import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Side;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.process.TextFiles;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.PlacementException;
import io.perigee.platform.thread.ThreadPlacement;
import io.perigee.process.RunException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The options and the runs of the commands that measure rows in pairs.
 */
final class PairedRuns
{
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private static final int MAX_PAIRS = 1000;

    @Option(names = "--pairs", paramLabel = "N", defaultValue = "9",
        description = "pairs of runs, each in new JVMs (default: ${DEFAULT-VALUE})")
    private int pairs;

    @Mixin
    private MethodOption method;

    @Option(names = "--warmup", paramLabel = "TIME|auto", defaultValue = "auto", converter = Converters.WarmUp.class,
        description = "load before the measurements of a run; auto: until it is steady, for at most 2m or as in " +
        "auto/5m (default: ${DEFAULT-VALUE})")
    private WarmUpTime warmUp;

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
     * @param tableFile name of the table's file in the output directory.
     * @param baseline  null if no row needs it.
     */
    Comparison measure(final List<Row> table, final List<Row> rows, final String tableFile, final Path baseline)
    {
        rows.stream().filter(Row::isPlaced).findFirst().ifPresent(this::checkCores);
        final Comparison comparison = new Comparison(
            table, outDirectory, tableFile, new RigRuns(baselineFlags(baseline)), spec.commandLine().getErr());
        final String build = build(Stream.of(CLASS_PATH.split(File.pathSeparator)).map(File::new));
        final String baselineBuild =
            null == baseline ? "" : build(Stream.of(libraries(baseline).toFile().listFiles()).sorted());
        comparison.measure(rows, new Method(warmUp, durationNs, method.isInTurns(), build, baselineBuild), pairs);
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
        final Map<String, List<Row>> rowsByNeed = rows.stream().collect(Collectors.groupingBy((row) ->
            null == baseline && row.needsBaseline() ? "--baseline DIR, an earlier release" : needs.apply(row)));
        final List<String> notes = rowsByNeed.keySet().stream().filter((need) -> !need.isEmpty()).sorted()
            .map((need) -> "the rows " + names(rowsByNeed.get(need)) + " need " + need).toList();
        final List<Row> ready = rowsByNeed.getOrDefault("", List.of());
        if (spec.commandLine().getParseResult().hasMatchedOption("--rows") && !names(ready).equals(names(rows)))
        {
            throw invalid(notes.get(0));
        }
        final Comparison comparison = measure(table, ready, tableFile, baseline);

        if (null != outDirectory)
        {
            TextFiles.replace(outDirectory.resolve(tableFile.replace(".md", ".json")), comparison.json(environment()));
        }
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
        checkTime("--warmup", warmUp.timeNs(), 0);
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

    private static Path libraries(final Path build)
    {
        return RigLoad.home(build).resolve("lib");
    }

    private void checkCores(final Row row)
    {
        try
        {
            ThreadPlacement.layout(CoreLayout.AUTO);
        }
        catch (final PlacementException exception)
        {
            throw invalid("--rows must leave out " + row.name() + ", because " + exception.getMessage());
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
    private static String build(final Stream<File> jars)
    {
        return Integer.toHexString(jars.map(File::length).toList().hashCode());
    }

    ParameterException invalid(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Gives each run a new rig, and prints its lines. */
    private final class RigRuns implements Comparison.Runs
    {
        private final JvmFlags baselineFlags;
        private final Set<Side> countedSides = new HashSet<>();

        RigRuns(final JvmFlags baselineFlags)
        {
            this.baselineFlags = baselineFlags;
        }

        @Override
        public LoadResult run(final Side side, final LoadSettings settings)
        {
            try (Rig rig = newRig(side))
            {
                return print(side, settings, rig.run(settings.with(LoadKey.SYSTEM_CALLS, isCounted(side, settings))));
            }
        }

        @Override
        public List<LoadResult> runInTurns(final List<Side> sides, final List<LoadSettings> loads, final int round)
        {
            final List<RunSeries> series = IntStream.range(0, sides.size()).mapToObj((i) -> new RunSeries(
                Rig.inTurns(loads.get(i), sides.get(i).title())
                .with(LoadKey.SYSTEM_CALLS, isCounted(sides.get(i), loads.get(i))), "")).toList();
            try (Rig first = newRig(sides.get(0)); Rig second = newRig(sides.get(1)))
            {
                final List<LoadResult> results = Rig.runInTurns(List.of(first, second), series, round);
                IntStream.range(0, sides.size()).forEach((i) -> print(sides.get(i), loads.get(i), results.get(i)));
                return results;
            }
        }

        /** Counting system calls takes a second, and no figure of a table needs it. So only a first run does it. */
        private boolean isCounted(final Side side, final LoadSettings settings)
        {
            return null == RateSearch.of(settings) && countedSides.add(side);
        }

        private Rig newRig(final Side side)
        {
            return new Rig(side.isBaseline() ? baselineFlags : new JvmFlags(""), dataParent, null);
        }

        private LoadResult print(final Side side, final LoadSettings settings, final LoadResult result)
        {
            final List<String> lines = null == RateSearch.of(settings) ?
                result.steps().stream().map(RunLine::of).toList() : List.of(RunLine.ofSearch(result));
            lines.forEach((line) -> spec.commandLine().getErr().printf("%-8s  %s%n", side.title(), line).flush());
            return result;
        }
    }
}
