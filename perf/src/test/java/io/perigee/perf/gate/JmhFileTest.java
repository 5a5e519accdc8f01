package io.perigee.perf.gate;

import io.perigee.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The files here are synthetic. {@link JmhSystemTest} checks their form against JMH. */
class JmhFileTest
{
    private static final int FORKS = 20;

    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "thrpt, ops/s, ops/s, 60, 1", "thrpt, ops/s, ops/s, 140, 0", "avgt, ns/op, ns/op, 140, 1",
        "avgt, ns/op, ns/op, 60, 0", "ss, ms/op, ms/op, 140, 1", "avgt, ns/op, us/op, 0.1, 0",
        "avgt, ns/op, us/op, 0.14, 1", "thrpt, ops/ms, ops/s, 100000, 0", "thrpt, ops/ms, ops/s, 60000, 1"})
    void shouldJudgeEachModeInTheUnitOfTheBaseline(
        final String mode, final String unit, final String otherUnit, final double score, final int exitCode)
        throws IOException
    {
        final GateReport report = compare(benchmark(mode, unit, 100), benchmark(mode, otherUnit, score));

        assertEquals(exitCode, report.exitCode(), report.table());
        assertEquals(100, report.json().at("/metrics/a.B.run " + mode + "/baseline").asDouble());
    }

    @Test
    void shouldFailALossOfTheTailAloneUnlessItsBudgetAllowsIt() throws IOException
    {
        final ObjectNode before = sample(100, (fork) -> 1_000);
        final ObjectNode after = sample(140, (fork) -> 1_000);
        final GateReport report = compare(before, after);

        assertEquals(List.of("PASS", "PASS", "REGRESSION"), verdicts(report, "sample", "sample p50", "sample p99"));
        assertEquals(0, compare(before, after, Budgets.DEFAULT.with("jmh=50%")).exitCode());
        assertEquals(1, compare(before, after, Budgets.DEFAULT.with("jmh=50%").with("p99=20%")).exitCode());
    }

    @Test
    void shouldPassANoisyMaximumButNotAClearLossOfIt() throws IOException
    {
        final IntToDoubleFunction noisy = (fork) -> 200 * Math.exp(3 * random.nextDouble());
        final GateReport same = compare(sample(100, noisy), sample(100, noisy));

        assertEquals(0, same.exitCode(), same.table());
        assertEquals(List.of("INCONCLUSIVE"), verdicts(same, "sample p100"));
        assertTrue(same.table().contains("p100: too noisy to decide"), same.table());
        assertEquals(1, compare(sample(100, (fork) -> 200), sample(100, (fork) -> 900)).exitCode());
    }

    @Test
    void shouldRarelyStopAnUnchangedBuildForManyNoisyFigures()
    {
        final List<Metric> further = Stream.iterate(0, (i) -> i + 1).limit(20).map((i) ->
            new Metric("f" + i, Metric.SECONDARY, "f" + i, "", false, 0, Metric.Origin.JMH_FURTHER, null)).toList();
        final Metric score = new Metric("s", Metric.JMH, "s", "", false, 0, Metric.Origin.JMH_MAIN, null);
        final Gate gate = new Gate(List.of(Metric.JMH), Budgets.DEFAULT, random);
        final Runs runs = (isBaselineFirst) ->
        {
            final Pair pair = new Pair(new Sample().with(score, 1), new Sample().with(score, 1));
            Stream.of(pair.baseline(), pair.candidate()).forEach((sample) ->
                further.forEach((metric) -> sample.with(metric, Math.exp(random.nextGaussian()))));
            return pair;
        };

        assertTrue(Stream.generate(() -> gate.decide(runs).verdict()).limit(300)
            .filter((verdict) -> Verdict.PASS != verdict).count() <= 6);
    }

    @ParameterizedTest
    @CsvSource({
        "read, ops/s, 100, 50, 100, REGRESSION", "read, ops/s, 100, 0, 100, REGRESSION",
        "read, ops/s, 100, 150, 100, PASS", "misses, #, 0, 5, 100, REGRESSION", "misses, #, 0, 0, 100, PASS",
        "gc.alloc.rate, MB/sec, 100, 200, 200, PASS", "gc.alloc.rate, MB/sec, 100, 300, 200, REGRESSION",
        "gc.count, counts, 1, 2, 100, PASS", "gc.count, counts, 20, 40, 100, REGRESSION",
        "IPC, insns/clk, 2, 3, 100, PASS", "cycles, #/op, 100, 150, 200, REGRESSION"})
    void shouldJudgeSecondaryFigures(
        final String name, final String unit, final double before, final double after, final double score,
        final String verdict) throws IOException
    {
        final GateReport report = compare(with(benchmark("thrpt", "ops/s", 100), name, unit, before),
            with(benchmark("thrpt", "ops/s", score), name, unit, after));

        assertEquals(verdict, report.json().path("metrics").path("a.B.run thrpt " + name).path("verdict").asString());
        assertEquals("PASS".equals(verdict) ? 0 : 1, report.exitCode());
    }

    @Test
    void shouldReadTheLabelsOfOlderVersions() throws IOException
    {
        final ObjectNode benchmark = sample(100, (fork) -> 200);
        Stream.of("run\u00b7p0.99", "read:read\u00b7p0.99").forEach((name) -> with(benchmark, name, "ns/op", 100));
        with(benchmark, "\u00b7gc.alloc.rate.norm", "B/op", 24);

        assertEquals(List.of("p0", "p50", "p99", "p100", "read p99", "allocated"),
            compare(benchmark, benchmark).json().path("metrics").propertyNames().stream().skip(1)
            .map((key) -> key.replace("a.B.run sample ", "")).toList());
    }

    @Test
    void shouldNameAFigureThatOnlySomeRunsHave() throws IOException
    {
        final ObjectNode after = with(benchmark("avgt", "ns/op", 100), "misses", "#", 1);
        ((ArrayNode)after.at("/secondaryMetrics/misses/rawData/3")).removeAll();
        final GateReport report = compare(with(benchmark("avgt", "ns/op", 100), "misses", "#", 1), after);

        assertEquals(0, report.exitCode());
        assertTrue(report.table().contains("missing in some runs, and not judged: a.B.run avgt misses"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void shouldNotJudgeAFigureWithoutSamples(final boolean isBaselineOld, final boolean isCandidateOld)
        throws IOException
    {
        final GateReport report = compare(withTail(100, isBaselineOld), withTail(200, isCandidateOld));

        assertEquals(0, report.exitCode(), report.table());
        assertEquals(List.of("a.B.run sample", "a.B.run sample gc.count", "a.B.run sample gc.time"),
            List.copyOf(report.json().path("metrics").propertyNames()));
        assertTrue(report.table().replaceAll("\\s+", " ").matches(".*only once for all forks, and not judged: .*p99.*"),
            report.table());
    }

    @Test
    void shouldExplainAFileWithoutBenchmarks() throws IOException
    {
        final Path file = Files.writeString(directory.resolve("a.json"), "[\n]\n");

        assertTrue(assertThrows(IllegalArgumentException.class, () -> new JmhFile(file, "a")).getMessage()
            .contains("JMH leaves out those that throw"));
    }

    @Test
    void shouldJudgeOrRejectAnyDamagedFile() throws IOException
    {
        final List<String> values = List.of("null", "\"NaN\"", "\"+INF\"", "-1", "0", "[]", "{}", "[[]]", "[[[1]]]");
        final ObjectNode good = with(sample(100, (fork) -> 200), "gc.count", "counts", 3);
        ((ArrayNode)good.at("/primaryMetric/rawDataHistogram")).removeIf((fork) -> random.nextInt(8) > 0);
        int judged = 0;
        for (int i = 0; i < 100; i++)
        {
            final ObjectNode damaged = good.deepCopy();
            JsonNode node = damaged;
            String key = null;
            while (null == key || node.path(key).isObject() && !node.path(key).isEmpty() && random.nextInt(4) > 0)
            {
                node = null == key ? node : node.path(key);
                key = List.copyOf(node.propertyNames()).get(random.nextInt(node.size()));
            }
            ((ObjectNode)node).set(key, JsonMapper.shared().readTree(values.get(random.nextInt(values.size()))));
            try
            {
                judged += compare(good, damaged).markdown(null).contains("NaN") && !"scoreUnit".equals(key) ? -99 : 1;
            }
            catch (final IllegalArgumentException | RunException ex)
            {
                assertTrue(ex.getMessage().matches(".*(is not a result of JMH|in common|has not measured).*"), "" + ex);
            }
        }
        assertTrue(judged > 20, "judged " + judged);
    }

    private static List<String> verdicts(final GateReport report, final String... names)
    {
        return Stream.of(names).map((name) -> report.json().at("/metrics/a.B.run " + name + "/verdict").asString())
            .toList();
    }

    private static ObjectNode benchmark(final String mode, final String unit, final double score)
    {
        final ObjectNode benchmark =
            JsonMapper.shared().createObjectNode().put("benchmark", "a.B.run").put("mode", mode);
        fill(benchmark.putObject("primaryMetric"), unit, score);
        return benchmark;
    }

    /** Most operations take 50 ns. */
    private static ObjectNode sample(final double p99, final IntToDoubleFunction max)
    {
        final ObjectNode benchmark = benchmark("sample", "ns/op", 51);
        final ObjectNode primary = benchmark.withObject("/primaryMetric").without("rawData");
        primary.putObject("scorePercentiles").put("0.0", 50).put("50.0", 50).put("99.0", p99).put("100.0", 200);
        for (int fork = 0; fork < FORKS; fork++)
        {
            final ArrayNode iteration = primary.withArray("/rawDataHistogram").addArray().addArray();
            iteration.addArray().add(50).add(9_800);
            iteration.addArray().add(p99).add(199);
            iteration.addArray().add(max.applyAsDouble(fork)).add(1);
        }
        return benchmark;
    }

    /** An old version of JMH has percentiles and allocation only for the whole run. */
    private static ObjectNode withTail(final double value, final boolean isOld)
    {
        final ObjectNode benchmark = with(sample(value, (fork) -> 200), "gc.alloc.rate.norm", "B/op", value);
        if (isOld)
        {
            fill(benchmark.withObject("/primaryMetric").without("rawDataHistogram"), "ns/op", 52);
            benchmark.withObject("/secondaryMetrics/gc.alloc.rate.norm").remove("rawData");
        }
        return with(benchmark, "gc.count", "counts", 3);
    }

    private static ObjectNode with(final ObjectNode benchmark, final String name, final String unit, final double value)
    {
        fill(benchmark.withObject("/secondaryMetrics").putObject(name), unit, value);
        return benchmark;
    }

    private static void fill(final ObjectNode figure, final String unit, final double value)
    {
        figure.put("score", value).put("scoreUnit", unit);
        for (int fork = 0; fork < FORKS; fork++)
        {
            figure.withArray("/rawData").addArray().add(value);
        }
    }

    private GateReport compare(final ObjectNode baseline, final ObjectNode candidate) throws IOException
    {
        return compare(baseline, candidate, Budgets.DEFAULT);
    }

    private GateReport compare(final ObjectNode baseline, final ObjectNode candidate, final Budgets budgets)
        throws IOException
    {
        return JmhFile.compare(Files.writeString(directory.resolve("a.json"), "[" + baseline + "]"),
            Files.writeString(directory.resolve("b.json"), "[" + candidate + "]"), budgets);
    }
}
