package io.perigee.perf.gate;

import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A result file of JMH in JSON. Each figure of each {@link JmhBenchmark} is a metric.
 */
public final class JmhFile
{
    private static final int MAX_LENGTH = 64 * 1024 * 1024;

    private final List<JmhBenchmark> benchmarks;

    /**
     * Read a file.
     *
     * @param title of the file in messages.
     * @throws IllegalArgumentException if the file is none.
     */
    JmhFile(final Path file, final String title)
    {
        final String sentence = title + " is not a result of JMH: write one with '-rf json -rff FILE'";
        final JsonNode json;
        try
        {
            json = JsonMapper.shared().readTree(TextFile.read(file, MAX_LENGTH).text());
        }
        catch (final JacksonException | CommandException ex)
        {
            throw new IllegalArgumentException(sentence, ex);
        }
        if (json.isArray() && json.isEmpty())
        {
            throw new IllegalArgumentException(
                title + " has no benchmark, because JMH leaves out those that throw: its option '-foe true' shows why");
        }
        if (!json.isArray() || !json.valueStream().allMatch((it) -> it.at("/primaryMetric/score").isNumber()))
        {
            throw new IllegalArgumentException(sentence);
        }
        final List<String> names = json.valueStream().map(JmhFile::name).toList();
        // A program that calls JMH can write several runs of a benchmark into one file.
        benchmarks = json.valueStream().map((it) -> new JmhBenchmark(it, name(it) +
            (names.indexOf(name(it)) == names.lastIndexOf(name(it)) ? "" : " threads=" + it.path("threads").asInt(1))))
            .toList();
    }

    /** Decide from two files. Their forks are the pairs, so nothing cancels a change of the machine between them. */
    public static GateReport compare(final Path baseline, final Path candidate, final Budgets budgets)
    {
        final JmhFile first = new JmhFile(baseline, baseline.toString());
        final JmhFile second = new JmhFile(candidate, candidate.toString());
        final List<String> unsampled = Stream.concat(first.unsampled(), second.unsampled()).distinct().toList();
        final List<String> kinds = Stream.of(Metric.ALLOCATED.kind(), Metric.JMH)
            .filter((kind) -> first.has(kind, unsampled) && second.has(kind, unsampled) || Metric.JMH.equals(kind))
            .toList();
        final Decision decision = new Gate(kinds, budgets, new SplittableRandom(0)).decide(new Runs()
        {
            private int fork;

            @Override
            public Pair nextPair(final boolean isBaselineFirst)
            {
                return Pair.inSameUnits(
                    first.sample(fork).without(unsampled), second.sample(fork++).without(unsampled));
            }

            @Override
            public boolean hasMore(final int pairCount)
            {
                return pairCount < Math.min(first.forks(), second.forks());
            }
        });
        return new GateReport(Metric.JMH, baseline.toString(), candidate.toString(), decision,
            "The pairs are the forks of two saved results of JMH, so a change of the machine between them counts as " +
            "one of the code.", unsampled);
    }

    /** @param fork whose figures are added, or {@link JmhBenchmark#ALL_FORKS}. */
    Sample addTo(final Sample sample, final int fork)
    {
        benchmarks.forEach((benchmark) -> benchmark.addTo(sample, fork));
        return sample;
    }

    private Sample sample(final int fork)
    {
        return addTo(new Sample(), fork);
    }

    private boolean has(final String kind, final List<String> unsampled)
    {
        return sample(JmhBenchmark.ALL_FORKS).without(unsampled).kinds().contains(kind);
    }

    /** The keys of the figures that the file has only for all forks together. A score is never left out. */
    private Stream<String> unsampled()
    {
        final List<Sample> forks = IntStream.range(0, Math.max(1, forks())).mapToObj(this::sample).toList();
        return sample(JmhBenchmark.ALL_FORKS).metrics(List.of(Metric.JMH)).stream()
            .filter((metric) -> !Metric.JMH.equals(metric.kind()) && forks.stream().noneMatch((it) -> it.has(metric)))
            .map(Metric::key);
    }

    private int forks()
    {
        return benchmarks.stream().mapToInt(JmhBenchmark::forks).min().orElse(1);
    }

    private static String name(final JsonNode benchmark)
    {
        final String parameters = benchmark.path("params").properties().stream()
            .map((it) -> " " + it.getKey() + "=" + it.getValue().asString("")).collect(Collectors.joining());
        return benchmark.path("benchmark").asString("") + parameters + " " + benchmark.path("mode").asString("");
    }
}
