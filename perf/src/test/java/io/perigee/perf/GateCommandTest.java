package io.perigee.perf;

import io.perigee.perf.gate.Build;
import io.perigee.perf.gate.Load;
import io.perigee.perf.gate.Metric;
import io.perigee.perf.gate.Sample;
import io.perigee.perf.gate.Scenario;
import io.perigee.perf.process.TextFiles;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class GateCommandTest
{
    /** The "application" is a prepared log, which its build puts in place. */
    private static final String COPYING = """
        build = "cp source.hlog built.hlog"
        command = "cp built.hlog $PERIGEE_GATE_HLOG"
        control = none
        """;
    /** Starts an orphan and a child that ignores SIGTERM. */
    private static final String ENDLESS = """
        command = "(sleep 600 & echo $! > orphan); (trap '' TERM; exec sleep 600) & echo $! > child; wait"
        control = none
        """;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    @Tag("system")
    void shouldCompareWithARevisionAndWriteReports() throws IOException
    {
        assumeTrue(Shell.has("git"));
        writeLog(10_000);
        git("init");
        git("add", "source.hlog");
        git("-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false", "commit", "-m", "a");
        final Path history = directory.resolve("history.jsonl");
        final String[] files = {"--out", directory.resolve("out").toString(), "--history", history.toString()};

        assertEquals(0, gate(COPYING, "git:HEAD", files), err.toString());
        writeLog(12_000);
        assertEquals(1, gate(COPYING, "git:HEAD", files), err.toString());

        final JsonMapper mapper = JsonMapper.shared();
        final JsonNode json = mapper.readTree(directory.resolve("out/load.json").toFile());
        assertEquals(1.2, json.at("/metrics/p50Us/ratio").asDouble(), 0.002);
        assertEquals(List.of("PASS", "REGRESSION"), Files.readAllLines(history).stream()
            .map((line) -> mapper.readTree(line).get("verdict").asString()).toList());
        assertTrue(Files.readString(directory.resolve("out/load.md")).contains("load: REGRESSION"));
        assertTrue(out.toString().contains("REGRESSION: the candidate is worse in p50"), out.toString());
    }

    @Test
    @Tag("system")
    void shouldGiveAnOlderRevisionOfAProjectTheFilesOfANewScenario() throws IOException
    {
        assumeTrue(Shell.has("git"));
        final Path project = directory.resolve("app");
        TextFiles.replace(project.resolve("README"), "");
        git("init");
        git("add", "app");
        git("-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false", "commit", "-m", "a");
        TextFiles.replace(project.resolve(GateInitCommand.SCENARIO), "new");

        try (Workspace workspace = new Workspace())
        {
            final Build baseline = Build.of("candidate", project)
                .baseline("git:HEAD", project.resolve(GateInitCommand.SCENARIO), workspace);

            assertEquals("new", Files.readString(baseline.directory().resolve(GateInitCommand.SCENARIO)));
        }
    }

    @Test
    @Tag("system")
    void shouldGiveEachSideTheJarsOfItsOwnProject() throws IOException
    {
        for (final String version : List.of("1.0", "2.0"))
        {
            writeLog("1.0".equals(version) ? 10_000 : 12_000);
            final Path jar = directory.resolve("perigee-client/" + version + "/perigee-client-" + version + ".jar");
            Files.createDirectories(jar.getParent());
            Files.move(directory.resolve("source.hlog"), jar);
            final Path side = "1.0".equals(version) ? directory.resolve("old") : directory;
            TextFiles.replace(side.resolve("pom.xml"), jar.toString());
            // This Maven has one module with one dependency, and finds no server.
            TextFiles.replace(side.resolve("mvnw"), """
                case "$3" in test-compile) mkdir -p a/target; cp pom.xml "a/${5#*=}" ;; *) exit 1 ;; esac
                """);
        }

        assertEquals(1, gate("""
            maven = true
            command = "cp $(echo $PERIGEE_CLASSPATH | cut -d: -f2) $PERIGEE_GATE_HLOG"
            control = none
            """, directory.resolve("old").toString()), err.toString());
        assertTrue(err.toString().contains("Maven did not get io.perigee:perigee-server:1.0"), err.toString());
    }

    @ParameterizedTest
    @Tag("system")
    @CsvSource(delimiter = '|', textBlock = """
        build = "echo broken; exit 3", command = x    | the build of the baseline
        command = "exit 1"                            | failed: the scenario's command ended with exit code 1
        command = "true"                              | did not write the file $PERIGEE_GATE_HLOG
        command = "echo 1,2,3,x > $PERIGEE_GATE_HLOG" | is not an interval log
        rig = e2e                                     | is neither a built checkout nor a distribution
        """)
    void shouldGiveNoVerdictAfterAFailure(final String scenario, final String sentence) throws IOException
    {
        assertEquals(GateOptions.FAILED, gate(scenario + "\ncontrol = none", directory.toString()), err.toString());
        assertTrue(err.toString().contains("error PG-0009: ") && err.toString().contains(sentence), err.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        comand = x                    | .          | 10%  | Did you mean 'command'?
        rig = e2e, command = x        | .          | 10%  | exactly one of rig and command
        rig = "e2e --rate fast"       | .          | 10%  | is not a count such as
        rig = "e2e --runs 3"          | .          | 10%  | --runs is not an option of a gate
        rig = soak                    | .          | 10%  | must be e2e, ack or throughput
        rig = e2e, metrics = [p98]    | .          | 10%  | metrics must be
        rig = e2e, broker = sync      | .          | 10%  | broker is only for a command
        rig = e2e, budget.p98 = 5%    | .          | 10%  | Did you mean 'budget.p9
        rig = e2e, budget.cpu = 0.1   | .          | 10%  | is not a percentage
        command = x, steady = maybe   | .          | 10%  | steady must be true or false
        rig = e2e, cpus = all         | .          | 10%  | cpus must be
        command = x, timeout = soon   | .          | 10%  | timeout must be
        rig = {                       | .          | 10%  | the scenario is not valid
        rig = e2e                     | missing    | 10%  | the baseline missing is not a directory
        rig = e2e                     | git:--help | 10%  | git finds no commit '--help'
        rig = e2e                     | .          | 0.1  | is not a percentage
        """)
    void shouldRejectBadInput(final String scenario, final String baseline, final String budget, final String sentence)
        throws IOException
    {
        assertEquals(GateOptions.USAGE, gate(scenario, baseline, "--budget", budget), err.toString());
        assertTrue(err.toString().startsWith("error PG-0003: ") && err.toString().contains(sentence), err.toString());
    }

    @Test
    @Tag("system")
    void shouldEndAllProcessesOfAScenarioThatNeverEnds() throws IOException
    {
        assertEquals(GateOptions.FAILED, gate(ENDLESS + "timeout = 1s", directory.toString()), err.toString());

        assertTrue(err.toString().contains("the scenario's command was not finished after 1 s"), err.toString());
        assertFalse(isRunning("orphan") || isRunning("child"));
    }

    @Test
    @Tag("system")
    void shouldEndAllProcessesAfterASignal() throws IOException
    {
        final List<String> command = JavaCommand.of(List.of("-XX:TieredStopAtLevel=1"), PerfCommand.class.getName(),
            arguments(ENDLESS.replace("trap '' TERM; ", ""), directory.toString()));
        try (ChildProcess gate = new ChildProcess("the gate", command, directory.resolve("gate.log")))
        {
            final Duration timeout = Duration.ofSeconds(30);
            assertTrue(Deadline.after(timeout).await(() -> directory.resolve("child").toFile().length() > 0));
            assertTrue(isRunning("orphan") && isRunning("child"));
            gate.terminate();

            assertEquals(130, gate.awaitExit(timeout), gate.tail());
            assertFalse(isRunning("orphan") || isRunning("child"));
        }
    }

    @Test
    @Tag("system")
    @Tag("long")
    void shouldRunTheRigWithTheJarsOfABuildAndPlantADelay() throws IOException
    {
        final Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map((entry) -> Path.of(entry).toUri().toString()).collect(Collectors.joining(" ")));
        Files.createDirectory(directory.resolve("perf"));
        Files.createDirectory(directory.resolve("lib"));
        new JarOutputStream(Files.newOutputStream(directory.resolve("lib/all.jar")), manifest).close();

        // The delay is longer than the spacing, so the run also misses its rate, and must count nevertheless.
        final RigLoad load = new RigLoad("e2e --rate 100 --warmup 0 --duration 50ms --size 1MiB", List.of(), false);

        assertTrue(load.run(directory, 20_000_000).value(Metric.P50) >= 20_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ack-ipc", "e2e-ipc", "throughput-ipc", "throughput-classic"})
    void shouldReadTheReadyScenarios(final String name)
    {
        assertEquals(name, Scenario.read(Path.of("gate", name + ".conf"), RigLoad::new).name());
    }

    @Test
    void shouldJudgeTheForksOfTwoResultFilesOfJmh() throws IOException
    {
        final String before = jmh("before", 10, 100, 0);

        assertEquals(0, perf("gate", "--baseline", before, "--candidate", jmh("same", 10, 99, 0.001)), out.toString());
        assertEquals(1, perf("gate", "--baseline", before, "--candidate", jmh("slow", 10, 80, 0)), out.toString());
        assertEquals(1, perf("gate", "--baseline", before, "--candidate", jmh("wasteful", 10, 100, 24)));
        assertEquals(2, perf("gate", "--baseline", before, "--candidate", jmh("few", 3, 100, 0)));
        final String both = Files.readString(Path.of(before)).replaceAll("^.(.*).$", "[$1, $1]");
        Files.writeString(directory.resolve("two.json"), both.replaceFirst("parse", "print"));
        assertEquals(2, perf("gate", "--baseline", directory.resolve("two.json").toString(), "--candidate", before));
        assertEquals(0, perf("gate", "--baseline", before, "--candidate", directory.resolve("two.json").toString()));
        assertEquals(GateOptions.USAGE, perf("gate", "--baseline", "pom.xml", "--candidate", before));
        assertTrue(out.toString().contains("worse in a.B.parse size=1 thrpt allocated"), out.toString());
        assertTrue(out.toString().contains("has only 3 pairs"), out.toString());
    }

    @Test
    @Tag("system")
    void shouldWriteABenchmarkThatMeasuresEveryMetricAndKeepOwnFiles() throws IOException
    {
        Files.createDirectory(directory.resolve(".git"));
        final Path workflow = Files.createDirectories(directory.resolve(".github/workflows")).resolve("perf-gate.yml");
        Files.writeString(workflow, "own");

        assertEquals(0, perf("gate", "init", directory.toString()), err.toString());

        assertEquals("own", Files.readString(workflow));
        final Scenario scenario = Scenario.read(directory.resolve(GateInitCommand.SCENARIO), RigLoad::new);
        final Path source = directory.resolve("perf/GateBenchmark.java");
        Files.writeString(source, Files.readString(source).replaceAll("_ORDERS = \\d_000", "_ORDERS = 10"));
        Build.of("candidate", directory).make(scenario, new PrintWriter(err));
        try (Load load = scenario.load())
        {
            final Sample sample = load.run(directory, 0);
            Stream.of(Metric.P50, Metric.P999, Metric.CPU, Metric.ALLOCATED, Metric.FORCES)
                .forEach((metric) -> assertTrue(sample.value(metric) > 0));
            assertEquals(170, sample.value(Metric.BYTES), 40);
        }
    }

    private String jmh(final String name, final int forks, final double score, final double bytes) throws IOException
    {
        final DoubleFunction<String> metric = (value) -> "{'score': " + value + ", 'scoreUnit': 'ops/s', 'rawData': " +
            Collections.nCopies(forks, List.of(value, value)) + "}";
        return Files.writeString(directory.resolve(name + ".json"), ("[{'benchmark': 'a.B.parse', 'mode': 'thrpt', " +
            "'params': {'size': '1'}, 'primaryMetric': " + metric.apply(score) + ", 'secondaryMetrics': " +
            "{'gc.alloc.rate.norm': " + metric.apply(bytes) + "}}]").replace('\'', '"')).toString();
    }

    private int perf(final String... arguments)
    {
        return PerfCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
            .execute(arguments);
    }

    private int gate(final String scenario, final String baseline, final String... options) throws IOException
    {
        return perf(arguments(scenario, baseline, options).toArray(String[]::new));
    }

    private List<String> arguments(final String scenario, final String baseline, final String... options)
        throws IOException
    {
        final List<String> words = new ArrayList<>(List.of(
            "gate", "--baseline", baseline, "--candidate", directory.toString(),
            "--scenario", Files.writeString(directory.resolve("load.conf"), scenario).toString()));
        words.addAll(List.of(options));
        return words;
    }

    private void git(final String... arguments)
    {
        Shell.run(Stream.concat(Stream.of("git", "-C", directory.toString()), Stream.of(arguments)).toList());
    }

    private void writeLog(final long latencyNs)
    {
        final Histogram histogram = LatencyRecorder.newHistogram();
        histogram.recordValueWithCount(latencyNs, 100);
        histogram.setStartTimeStamp(System.currentTimeMillis());
        histogram.setEndTimeStamp(histogram.getStartTimeStamp() + 1_000);
        try (IntervalLog log = new IntervalLog(directory.resolve("source.hlog"), "synthetic"))
        {
            log.add(histogram);
        }
    }

    /** A process that has ended has no command, even before it is reaped. */
    private boolean isRunning(final String pidFile) throws IOException
    {
        return ProcessHandle.of(Long.parseLong(Files.readString(directory.resolve(pidFile)).trim()))
            .flatMap((process) -> process.info().command()).isPresent();
    }
}
