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

/**
 * A result file of JMH in JSON. Each benchmark with its parameters is a metric, and so is its allocation if the
 * profiler {@code gc} was on.
 */
public final class JmhFile
{
    private static final int MAX_LENGTH = 64 * 1024 * 1024;

    private final JsonNode benchmarks;

    /** @throws IllegalArgumentException if the file is none. */
    JmhFile(final Path file)
    {
        final String sentence = file + " is not a result of JMH: write one with '-rf json -rff FILE'";
        try
        {
            benchmarks = JsonMapper.shared().readTree(TextFile.read(file, MAX_LENGTH).text());
        }
        catch (final JacksonException | CommandException ex)
        {
            throw new IllegalArgumentException(sentence, ex);
        }
        if (benchmarks.isEmpty() ||
            !benchmarks.valueStream().allMatch((it) -> it.at("/primaryMetric/score").isNumber()))
        {
            throw new IllegalArgumentException(sentence);
        }
    }

    /** Decide from two files. Their forks are the pairs, so nothing cancels a change of the machine between them. */
    public static GateReport compare(final Path baseline, final Path candidate, final Budgets budgets)
    {
        final JmhFile first = new JmhFile(baseline);
        final JmhFile second = new JmhFile(candidate);
        final List<String> kinds = first.addTo(new Sample(), -1).kinds().stream()
            .filter(second.addTo(new Sample(), -1).kinds()::contains).toList();
        final Decision decision = new Gate(kinds, budgets, new SplittableRandom(0)).decide(new Runs()
        {
            private int fork;

            @Override
            public Pair nextPair(final boolean isBaselineFirst)
            {
                return new Pair(first.addTo(new Sample(), fork), second.addTo(new Sample(), fork++));
            }

            @Override
            public boolean hasMore(final int pairCount)
            {
                return pairCount < Math.min(first.forks(), second.forks());
            }
        });
        return new GateReport(Metric.JMH, baseline.toString(), candidate.toString(), decision);
    }

    /** @param fork whose figures are added; -1 for those of all forks together. */
    Sample addTo(final Sample sample, final int fork)
    {
        for (final JsonNode benchmark : benchmarks)
        {
            final String mode = benchmark.path("mode").asString("");
            final String parameters = benchmark.path("params").properties().stream()
                .map((it) -> " " + it.getKey() + "=" + it.getValue().asString("")).collect(Collectors.joining());
            final String name = benchmark.path("benchmark").asString("") + parameters + " " + mode;
            final JsonNode primary = benchmark.path("primaryMetric");
            sample.with(new Metric(name, Metric.JMH, name, " " + primary.path("scoreUnit").asString(""),
                "thrpt".equals(mode), 0), score(primary, fork));
            benchmark.path("secondaryMetrics").properties().stream()
                .filter((it) -> it.getKey().endsWith("gc.alloc.rate.norm")).forEach((it) -> sample.with(
                    new Metric(name + " allocated", Metric.ALLOCATED.kind(), name + " allocated", " B", false,
                    Metric.ALLOCATED.floor()), score(it.getValue(), fork)));
        }
        return sample;
    }

    private int forks()
    {
        return benchmarks.valueStream().map((it) -> it.path("primaryMetric"))
            .mapToInt((it) -> Math.max(it.path("rawData").size(), it.path("rawDataHistogram").size())).min().orElse(1);
    }

    private static double score(final JsonNode metric, final int fork)
    {
        double sum = 0;
        double count = 0;
        for (final JsonNode iteration : metric.path("rawData").path(fork))
        {
            sum += iteration.asDouble(Double.NaN);
            count++;
        }
        // In the mode "sample", an iteration is a list of values with their counts.
        for (final JsonNode iteration : metric.path("rawDataHistogram").path(fork))
        {
            for (final JsonNode bucket : iteration)
            {
                sum += bucket.path(0).asDouble(Double.NaN) * bucket.path(1).asDouble(0);
                count += bucket.path(1).asDouble(0);
            }
        }
        return 0 == count ? metric.path("score").asDouble(Double.NaN) : sum / count;
    }
}
