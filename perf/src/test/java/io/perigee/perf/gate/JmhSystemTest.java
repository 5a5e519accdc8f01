package io.perigee.perf.gate;

import io.perigee.perf.process.TextFiles;
import io.perigee.process.JavaCommand;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the real JMH, with the lines that the scenario of {@code gate init} offers for it. */
@Tag("system")
class JmhSystemTest
{
    private static final String ALL_FIGURES = """
        package mine;
        import org.openjdk.jmh.annotations.*;
        @State(Scope.Group)
        public class Work
        {
            @Param({"1", "a,b"}) String size;
            @State(Scope.Thread) @AuxCounters(AuxCounters.Type.EVENTS) public static class Counts { public int misses; }
            @Benchmark @Group("pair") public Object read(Counts counts) { return new int[++counts.misses & 7]; }
            @Benchmark @Group("pair") public long write() { return System.nanoTime(); }
        }
        """;
    /** The operations wait for the clock, so that a slow machine does not change them. One in 25 is long. */
    private static final String PLANTED = """
        package mine;
        import org.openjdk.jmh.annotations.*;
        @State(Scope.Thread) @OutputTimeUnit(java.util.concurrent.TimeUnit.MICROSECONDS)
        public class Work
        {
            int count;
            @Benchmark public void run()
            {
                long endNs = System.nanoTime() + (0 == ++count %% 25 ? %d : %d);
                while (System.nanoTime() < endNs) { }
            }
        }
        """;

    private final StringWriter progress = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void shouldRunOnlyTheUsersBenchmarksAndReadEachFigure()
    {
        final Scenario scenario =
            scenario("-f 0 -bm all -wi 0 -i 1 -r 10ms -prof gc", " && cp $PERIGEE_GATE_JMH result.json");
        final Build build = build("candidate", ALL_FIGURES, scenario);

        final List<String> names = scenario.load().run(build.directory(), 0).metrics(scenario.metrics()).stream()
            .map(Metric::key).toList();

        assertTrue(names.stream().allMatch((name) -> name.startsWith("mine.Work.pair size=")), names.toString());
        final JsonNode result = JsonMapper.shared().readTree(build.directory().resolve("result.json"));
        assertEquals(8, result.size());
        for (final JsonNode benchmark : result)
        {
            final String name = "mine.Work.pair size=" + benchmark.at("/params/size").asString() + " " +
                benchmark.path("mode").asString();
            // The file has two more percentiles of the score than secondary results for them.
            assertTrue(names.stream().filter((it) -> it.equals(name) || it.startsWith(name + " ")).count() >=
                1 + benchmark.path("secondaryMetrics").size() + (name.endsWith("sample") ? 2 : 0), name + names);
        }
        Stream.of("thrpt", "avgt read", "ss allocated", "sample p99", "sample write p99.9", "thrpt misses")
            .forEach((name) -> assertTrue(names.contains("mine.Work.pair size=a,b " + name), name + names));
    }

    @Test
    @Tag("long")
    void shouldExplainABuildWithoutTheProcessorAndABenchmarkThatThrows()
    {
        final Scenario scenario = scenario("-f 0 -wi 0 -i 1 -r 10ms", "");
        assertTrue(assertThrows(RunException.class, () -> scenario.load().run(directory, 0)).getMessage()
            .startsWith("JMH finds no benchmark: compile with"));

        final Build build = build("candidate", PLANTED.formatted(1, 1).replace("% 25", "/ (count - count)"), scenario);
        assertTrue(assertThrows(RunException.class, () -> scenario.load().run(build.directory(), 0)).getMessage()
            .contains("JMH leaves out those that throw"));
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "avgt, 140000, 28000, 1, mine.Work.run avgt", "sample, 140000, 20000, 1, mine.Work.run sample p99",
        "'avgt,sample', 100000, 20000, 0, mine.Work.run sample p99"})
    void shouldFindAPlantedLossAndPassAnUnchangedBuild(
        final String modes, final int longNs, final int shortNs, final int exitCode, final String metric)
    {
        final Scenario scenario = scenario("-f 1 -wi 1 -w 100ms -i 1 -r 300ms -bm " + modes, "");

        final GateReport report = new LiveRuns(scenario,
            build("baseline", PLANTED.formatted(100_000, 20_000), scenario),
            build("candidate", PLANTED.formatted(longNs, shortNs), scenario), new PrintWriter(progress))
            .decide(scenario.budgets());

        assertEquals(exitCode, report.exitCode(), report.table());
        assertEquals(0 == exitCode ? "PASS" : "REGRESSION",
            report.json().path("metrics").path(metric).path("verdict").asString(), report.table());
    }

    @Test
    @Tag("long")
    void shouldRunTheBenchmarksOfPerigeeOnItsOwnClassPath()
    {
        final Path file = directory.resolve("own.json");
        final Shell.Result result = Shell.execute(JavaCommand.of(
            List.of("-Djmh.ignoreLock=true"), "org.openjdk.jmh.Main",
            List.of("-foe", "true", "-wi", "0", "-i", "1", "-rf", "json", "-rff", file.toString())),
            Duration.ofMinutes(3));

        assertEquals(0, result.exitCode(), result.output());
        assertEquals(4, new JmhFile(file, "own").addTo(new Sample(), 0).metrics(List.of(Metric.JMH)).size());
    }

    /** @param options of JMH, in place of those for failures, forks and iterations. */
    private Scenario scenario(final String options, final String afterwards)
    {
        final String lines = TextFiles.resource("gate-init/gate.conf").lines()
            .filter((line) -> line.matches("# (build|command|metrics) +=.*")).map((line) -> line.substring(2) + "\n")
            .collect(Collectors.joining());
        final Path file = directory.resolve("gate.conf");
        TextFiles.replace(file, lines.replaceFirst("-foe .* -rf ", options + " -rf ")
            .replace("\"javac ", "\"javac -J-XX:TieredStopAtLevel=1 ")
            .replace("\"java ", "\"java -XX:TieredStopAtLevel=1 -Djmh.ignoreLock=true ")
            .replace("_JMH\\\"", "_JMH\\\"" + afterwards) + "control = none\nbudget = 20%\ntime = 3m\n");
        return Scenario.read(file, null);
    }

    private Build build(final String role, final String source, final Scenario scenario)
    {
        TextFiles.replace(directory.resolve(role + "/perf/jmh/Work.java"), source);
        final Build build = new Build(role, role, directory.resolve(role));
        build.make(scenario, new PrintWriter(progress));
        return build;
    }
}
