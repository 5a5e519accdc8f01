package io.perigee.perf.gate;

import io.perigee.perf.process.TextFiles;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.settings.TypedText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Runs of one build, with and without a planted delay, in a file of JSON lines: a header, then a line for each run.
 */
public final class Recording
{
    /** The kinds of runs. */
    enum Kind
    {
        IDENTICAL, DELAYED, CONTROL
    }

    private record Run(Kind kind, Sample sample)
    {
    }

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final int VERSION = 1;
    /** Neighbours give pairs in both orders, and pairs of identical runs. */
    private static final List<Kind> ORDER = List.of(Kind.IDENTICAL, Kind.DELAYED, Kind.DELAYED, Kind.IDENTICAL);
    /** A control follows the first of two delayed runs, where it separates no pair, once in so many runs. */
    private static final int CONTROL_PERIOD = 12;
    /** The delay is a share of the median of so many recent runs, so that it follows a machine that drifts. */
    private static final int REFERENCE_RUNS = 9;
    private static final double NANOS_PER_MICRO = 1_000.0;

    private final List<Run> runs = new ArrayList<>();
    private final List<String> metrics;
    private final JsonNode header;
    private final Path file;

    /**
     * Read a recording.
     *
     * @throws IllegalArgumentException if the file is not one.
     */
    public Recording(final Path file)
    {
        this.file = file;
        int number = 1;
        try
        {
            final List<String> lines = TextFile.read(file).text().lines().map(TypedText::strip).toList();
            header = MAPPER.readTree(lines.isEmpty() ? "{}" : lines.get(0));
            if (VERSION != header.path("version").asInt(0) || !(budget() > 0 && budget() < 1))
            {
                throw new IllegalArgumentException("no header");
            }
            metrics = Metric.kinds(header.path("metrics").valueStream().map(JsonNode::asString).toList());
            while (number < lines.size())
            {
                final JsonNode line = MAPPER.readTree(lines.get(number++));
                if (!line.isMissingNode())
                {
                    final Kind kind = Kind.valueOf(line.path("kind").asString().toUpperCase(Locale.ROOT));
                    runs.add(new Run(kind, Sample.of(line)));
                }
            }
        }
        catch (final CommandException exception)
        {
            throw new IllegalArgumentException(
                exception.getMessage() + "; --scenario makes a new recording", exception);
        }
        catch (final JacksonException | IllegalArgumentException exception)
        {
            throw new IllegalArgumentException("line " + number + " of " + file + " is not a line of a recording: " +
                "delete it, or name another file", exception);
        }
    }

    /**
     * Start a recording, or continue one.
     *
     * @param budget such as 0.1; the delay is this share of p50.
     * @throws IllegalArgumentException if the file has runs of another scenario or budget.
     */
    public static Recording open(
        final Path file, final Scenario scenario, final double budget, final ObjectNode environment)
    {
        if (!scenario.metrics().contains(Metric.P50.kind()))
        {
            throw new IllegalArgumentException("the planted delay is a share of p50: use a scenario with that metric");
        }
        final JsonNode definition = MAPPER.readTree(scenario.definition());
        if (!Files.exists(file))
        {
            final ObjectNode header = MAPPER.createObjectNode()
                .put("version", VERSION).put("scenario", scenario.name()).put("budget", budget);
            final ArrayNode labels = header.putArray("metrics");
            scenario.metrics().forEach(labels::add);
            header.set("definition", definition);
            header.set("environment", environment);
            TextFiles.append(file, header + "\n");
        }

        final Recording recording = new Recording(file);
        if (budget != recording.budget() || !definition.equals(recording.header.path("definition")))
        {
            throw new IllegalArgumentException(file + " has runs of another scenario or budget: name a new file");
        }
        return recording;
    }

    /** Append runs until there are so many identical ones, and as many delayed ones. */
    public void record(final Scenario scenario, final Build build, final int count, final PrintWriter progress)
    {
        for (int done = runs.size() - samples(Kind.CONTROL).size(); done < 2 * count; done++)
        {
            if (2 == done % CONTROL_PERIOD && null != scenario.control() &&
                Kind.CONTROL != runs.get(runs.size() - 1).kind())
            {
                append(Kind.CONTROL, 0, scenario.control().run(null, 0));
            }
            final Kind kind = ORDER.get(done % ORDER.size());
            final long delayNs = Kind.DELAYED == kind ? delayNs() : 0;
            final Sample sample = scenario.load().run(build.directory(), delayNs);
            progress.printf("run %d/%d  delay %d ns  %s%n", done + 1, 2 * count, delayNs, sample.format(metrics));
            append(kind, delayNs, sample);
        }
    }

    double budget()
    {
        return header.path("budget").asDouble(0);
    }

    List<String> metrics()
    {
        return metrics;
    }

    List<Sample> samples(final Kind kind)
    {
        return runs.stream().filter((run) -> kind == run.kind()).map(Run::sample).toList();
    }

    /** All pairs of neighbouring runs of these kinds, in one order of time. */
    List<Pair> pairs(final Kind baseline, final Kind candidate, final boolean isBaselineFirst)
    {
        final List<Pair> pairs = new ArrayList<>();
        for (int i = 1; i < runs.size(); i++)
        {
            final Run baselineRun = runs.get(isBaselineFirst ? i - 1 : i);
            final Run candidateRun = runs.get(isBaselineFirst ? i : i - 1);
            if (baseline == baselineRun.kind() && candidate == candidateRun.kind())
            {
                pairs.add(new Pair(baselineRun.sample(), candidateRun.sample()));
            }
        }
        return pairs;
    }

    private long delayNs()
    {
        final List<Sample> identical = samples(Kind.IDENTICAL);
        final double p50Us = Estimate.median(identical.stream().skip(Math.max(0, identical.size() - REFERENCE_RUNS))
            .mapToDouble((sample) -> sample.value(Metric.P50)));
        return Math.round(budget() * p50Us * NANOS_PER_MICRO);
    }

    private void append(final Kind kind, final long delayNs, final Sample sample)
    {
        final ObjectNode line = MAPPER.createObjectNode()
            .put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
            .put("kind", kind.name().toLowerCase(Locale.ROOT)).put("delayNs", delayNs);
        sample.addTo(line);
        TextFiles.append(file, line + "\n");
        runs.add(new Run(kind, sample));
    }
}
