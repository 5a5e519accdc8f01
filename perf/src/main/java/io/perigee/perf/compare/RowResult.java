package io.perigee.perf.compare;

import io.perigee.perf.process.TextFiles;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Spread;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.process.RunException;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * The pairs of runs of a row, and their files.
 */
final class RowResult
{
    private static final int MAX_FILE_LENGTH = 16 * 1024 * 1024;
    private static final int MIN_RUNS = 3;
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private final Row row;
    private final Method method;
    /** The run of the subject, then that of the reference if there is one. */
    private final List<List<LoadResult>> pairs = new ArrayList<>();
    private String failure = "";

    RowResult(final Row row, final Method method)
    {
        this.row = row;
        this.method = method;
    }

    /** Null if the directory does not have the row. */
    static RowResult read(final Row row, final Path directory)
    {
        final Path file = file(row, directory);
        if (!Files.exists(file))
        {
            return null;
        }

        try
        {
            final JsonNode json = MAPPER.readTree(TextFile.read(file, MAX_FILE_LENGTH).text());
            final RowResult result = new RowResult(row, new Method(
                new WarmUpTime(json.required("warmupNs").asLong(), json.path("warmupAuto").asBoolean(false)),
                json.required("durationNs").asLong(), "turns".equals(json.path("method").asString("")),
                json.required("build").asString(), json.path("baselineBuild").asString("")));
            for (final JsonNode pair : json.required("pairs"))
            {
                result.pairs.add(row.sides().stream()
                    .map((side) -> new LoadResult(pair.required(side.title()).asObject())).toList());
            }
            // The load of the idle row names the silence, and that of a sweep its search.
            return row.load().equals(json.required("load").asString()) ? result : null;
        }
        catch (final JacksonException | CommandException exception)
        {
            throw new RunException(file + " is not a result of this command: delete it", exception);
        }
    }

    void write(final Path directory)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode()
            .put("load", row.load())
            .put("figure", row.figure().title())
            .put("warmupNs", method.warmUp().timeNs())
            .put("warmupAuto", method.warmUp().isAuto())
            .put("method", method.isInTurns() ? "turns" : "separate")
            .put("baselineBuild", method.baseline())
            .put("durationNs", method.durationNs())
            .put("build", method.build());
        json.putArray("pairs");
        for (final List<LoadResult> pair : pairs)
        {
            final ObjectNode runs = json.withArray("/pairs").addObject();
            for (int i = 0; i < pair.size(); i++)
            {
                runs.set(row.sides().get(i).title(), pair.get(i).json());
            }
        }
        TextFiles.replace(file(row, directory), json.toPrettyString() + "\n");
        if (row.figure().isPercentile() && !pairs.isEmpty())
        {
            TextFiles.replace(directory.resolve(row.id() + ".svg"), PercentilePlot.svg(row.name() + ": " + row.load(),
                row.sides().stream().map(Side::title).toList(), row.sides().stream().map(this::runs).toList()));
        }
    }

    /** A run that has only missed its rate counts: its latencies include the lateness, and hide no slow side. */
    void add(final List<LoadResult> pair)
    {
        for (int i = 0; i < pair.size(); i++)
        {
            if (pair.get(i).isBroken())
            {
                final String reason = String.join(" ", pair.get(i).failure().lines().limit(2).toList());
                // A side that ends a pair in turns is named in both results.
                final boolean isNamed = row.sides().stream().anyMatch((side) -> reason.startsWith(side.title() + ": "));
                failure = isNamed ? reason : row.sides().get(i).title() + ": " + reason;
                return;
            }
        }
        pairs.add(pair);
    }

    Row row()
    {
        return row;
    }

    Method method()
    {
        return method;
    }

    int pairCount()
    {
        return pairs.size();
    }

    boolean isFailed()
    {
        return !failure.isEmpty();
    }

    String failure()
    {
        return failure;
    }

    Spread subject()
    {
        return Spread.of(values((pair) -> figure(pair, 0)));
    }

    Spread reference()
    {
        return Spread.of(values((pair) -> figure(pair, 1)));
    }

    List<LoadResult> runs(final Side side)
    {
        return pairs.stream().map((pair) -> pair.get(row.sides().indexOf(side))).toList();
    }

    /** Of a sweep, in messages per second. */
    Spread highestRate(final Side side)
    {
        return Spread.of(runs(side).stream().mapToDouble(LoadResult::highestRate).toArray());
    }

    /**
     * A pair in which both figures are 0 has no ratio. Three or four pairs of separate runs have an interval only if
     * each run is compared with all runs of the other side.
     */
    MedianInterval ratio()
    {
        final double[] ratios = DoubleStream.of(values((pair) -> figure(pair, 0) / figure(pair, 1)))
            .filter((ratio) -> !Double.isNaN(ratio)).toArray();
        if (method.isInTurns())
        {
            return MedianInterval.ofTurns(ratios);
        }
        final MedianInterval paired = MedianInterval.of(ratios);
        return paired.hasInterval() || Double.isNaN(paired.median()) || pairs.size() < MIN_RUNS ? paired :
            MedianInterval.ofRatio(values((pair) -> figure(pair, 0)), values((pair) -> figure(pair, 1)));
    }

    private double figure(final List<LoadResult> pair, final int side)
    {
        return row.figure().of(pair.get(side));
    }

    private double[] values(final ToDoubleFunction<List<LoadResult>> value)
    {
        return pairs.stream().mapToDouble(value).toArray();
    }

    private static Path file(final Row row, final Path directory)
    {
        return directory.resolve(row.id() + ".json");
    }
}
