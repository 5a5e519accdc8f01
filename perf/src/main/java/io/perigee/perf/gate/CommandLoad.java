package io.perigee.perf.gate;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.ShellSession;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's shell command. It writes its latencies in nanoseconds to an interval log of HdrHistogram, figures of its own
 * to a JSON file, or a result file of JMH.
 * <p>
 * A steady load has the means against noise: one core for command and broker, only the first JIT compiler, and times
 * that are scaled by the speed of that core.
 */
final class CommandLoad implements Load
{
    private static final String LOG_VARIABLE = "PERIGEE_GATE_HLOG";
    private static final String FIGURES_VARIABLE = "PERIGEE_GATE_FIGURES";
    private static final String JMH_VARIABLE = "PERIGEE_GATE_JMH";
    private static final String DELAY_VARIABLE = "PERIGEE_GATE_DELAY_NS";
    /** On one core the JVM chooses the serial collector by itself. */
    private static final String STEADY_FLAGS = "-XX:TieredStopAtLevel=1";
    private static final double MILLIS_PER_SECOND = 1_000.0;

    private final String command;
    private final List<String> launcher;
    private final Duration timeout;
    private final String steadyCore;
    private final GateBroker broker;
    private final boolean usesMaven;
    private final Map<Path, ProjectJars> jarsBySide = new HashMap<>();

    /**
     * Describe a load.
     *
     * @param launcher   words before the shell and the broker.
     * @param timeout    of one run.
     * @param steadyCore that the launcher names; null unless the load is steady.
     * @param broker     as in {@link GateBroker}; empty for none.
     * @param usesMaven  whether each side gets its {@link ProjectJars}.
     */
    CommandLoad(
        final String command,
        final List<String> launcher,
        final Duration timeout,
        final String steadyCore,
        final String broker,
        final boolean usesMaven)
    {
        this.usesMaven = usesMaven;
        this.command = command;
        this.launcher = launcher;
        this.timeout = timeout;
        this.steadyCore = steadyCore;
        this.broker = broker.isEmpty() ? null :
            new GateBroker(broker, new JvmFlags(null == steadyCore ? "" : STEADY_FLAGS).within(launcher, List.of()));
    }

    /**
     * Words before a user's command that give it the jars of this Perigee, which include HdrHistogram, and JMH with its
     * annotation processor. The jar of the rig is left out, because JMH would run the benchmarks in it.
     *
     * @param first class path of the side, which hides those jars; empty for none.
     */
    static List<String> environment(final String first)
    {
        final Path own = Path.of(URI.create(
            CommandLoad.class.getProtectionDomain().getCodeSource().getLocation().toString()));
        final String start = first.isEmpty() ? "" : first + File.pathSeparator;
        return List.of("env", "PERIGEE_CLASSPATH=" + start + Stream.of(System.getProperty("java.class.path")
            .split(File.pathSeparator)).map((entry) -> Path.of(entry).toAbsolutePath())
            .filter((entry) -> !isSameFile(own, entry)).map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator)));
    }

    @Override
    public String prepare(final Path directory, final PrintWriter progress)
    {
        jarsBySide.put(directory, usesMaven ? ProjectJars.of(directory, progress) : ProjectJars.NONE);
        return jarsBySide.get(directory).classPath();
    }

    @Override
    public Sample run(final Path directory, final long delayNs)
    {
        final ProjectJars jars = jarsBySide.getOrDefault(directory, ProjectJars.NONE);
        try (TemporaryDirectory temporary = new TemporaryDirectory("gate"))
        {
            final Path files = temporary.path().toAbsolutePath();
            final List<String> prefix = new ArrayList<>(launcher);
            prefix.addAll(environment(jars.classPath()));
            prefix.add(DELAY_VARIABLE + "=" + delayNs);
            Stream.of(LOG_VARIABLE, FIGURES_VARIABLE, JMH_VARIABLE)
                .forEach((variable) -> prefix.add(variable + "=" + files.resolve(variable)));
            if (null != steadyCore)
            {
                prefix.add("JAVA_TOOL_OPTIONS=" + STEADY_FLAGS + " " +
                    System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", ""));
            }
            if (null != broker)
            {
                prefix.add("NAMESRV_ADDR=" + broker.prepare(directory, serverJars(jars)));
            }
            try (SpeedLog speeds = null == steadyCore ? null : new SpeedLog(steadyCore))
            {
                final long cpuUs = runCommand(prefix, directory);
                final Sample sample = read(files, cpuUs, (from, to) -> null == speeds ? 1 : speeds.mean(from, to));
                if (null != broker)
                {
                    broker.addTo(sample);
                }
                return sample;
            }
        }
    }

    @Override
    public boolean needsFirstRun()
    {
        return null != broker || null != steadyCore;
    }

    @Override
    public String description()
    {
        return ((null == broker ? "" : broker.description()) + (null == steadyCore ? "" :
            " All processes shared one core and used only the first JIT compiler. Times are scaled by the speed of " +
            "that core, so they compare the builds and are not those of production.")).strip();
    }

    @Override
    public void close()
    {
        CloseHelper.close(broker);
    }

    /** The broker of another version lacks the launcher's flags, so the gate's own one must lack them beside it. */
    private String serverJars(final ProjectJars side)
    {
        final boolean hasOtherVersion = jarsBySide.values().stream().anyMatch((jars) -> !jars.server().isEmpty());
        return hasOtherVersion && side.server().isEmpty() ? System.getProperty("java.class.path") : side.server();
    }

    private long runCommand(final List<String> prefix, final Path directory)
    {
        try
        {
            return ShellSession.run("the scenario's command", prefix, command, directory, timeout, needsFirstRun());
        }
        catch (final RunException ex)
        {
            throw !ex.getMessage().contains("/META-INF/BenchmarkList") ? ex : new RunException("JMH finds no " +
                "benchmark: compile with '-processor org.openjdk.jmh.generators.BenchmarkProcessor' instead of " +
                "'-proc:none', and put the classes on the command's class path");
        }
        finally
        {
            if (null != broker && !Shutdown.isRequested())
            {
                broker.checkAlive();
            }
        }
    }

    private static boolean isSameFile(final Path first, final Path second)
    {
        try
        {
            return Files.isSameFile(first, second);
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }

    /** @param speeds the mean speed of the core between two wall-clock times. */
    private static Sample read(final Path files, final long cpuUs, final ToDoubleBiFunction<Long, Long> speeds)
    {
        if (Stream.of(LOG_VARIABLE, FIGURES_VARIABLE, JMH_VARIABLE).map(files::resolve).noneMatch(Files::exists))
        {
            throw new RunException("the scenario's command did not write the file $" + LOG_VARIABLE + ", $" +
                FIGURES_VARIABLE + " or $" + JMH_VARIABLE);
        }
        final Sample sample = new Sample();
        double speed = speeds.applyAsDouble(0L, Long.MAX_VALUE);
        if (Files.exists(files.resolve(LOG_VARIABLE)))
        {
            final Histogram total = readLog(files.resolve(LOG_VARIABLE), speeds);
            final LatencySummary latency = LatencySummary.of(total);
            final double count = total.getTotalCount();
            speed = speeds.applyAsDouble(total.getStartTimeStamp(), total.getEndTimeStamp());
            sample.with(Metric.P50, latency.micros("p50")).with(Metric.P99, latency.micros("p99"))
                .with(Metric.P999, latency.micros("p999")).with(Metric.CPU, cpuUs / count)
                .with(Metric.THROUGHPUT,
                    count * MILLIS_PER_SECOND / (total.getEndTimeStamp() - total.getStartTimeStamp()));
        }
        final boolean areLatenciesScaled = sample.has(Metric.P50);
        try
        {
            if (Files.exists(files.resolve(FIGURES_VARIABLE)))
            {
                sample.with(JsonMapper.shared().readTree(TextFile.read(files.resolve(FIGURES_VARIABLE)).text()));
            }
            if (Files.exists(files.resolve(JMH_VARIABLE)))
            {
                new JmhFile(files.resolve(JMH_VARIABLE), "$" + JMH_VARIABLE).addTo(sample, JmhBenchmark.ALL_FORKS);
            }
        }
        catch (final JacksonException | CommandException ex)
        {
            throw new RunException("$" + FIGURES_VARIABLE + " must be JSON such as {\"cpuUs\": 1.5}", ex);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new RunException(ex.getMessage());
        }
        return sample.scaled(speed, (metric) -> Metric.Origin.RUN != metric.origin() ? metric.isSpeedOfJmh() :
            List.of("throughput", "cpu").contains(metric.kind()) ||
            !areLatenciesScaled && metric.kind().startsWith("p"));
    }

    /** Each interval is scaled by the speed at its own time. */
    private static Histogram readLog(final Path log, final ToDoubleBiFunction<Long, Long> speeds)
    {
        final Histogram total = LatencyRecorder.newHistogram();
        Throwable cause = null;
        try
        {
            IntervalLog.forEach(log, (interval) ->
            {
                final double speed = speeds.applyAsDouble(interval.getStartTimeStamp(), interval.getEndTimeStamp());
                interval.recordedValues().forEach((value) -> total.recordValueWithCount(
                    Math.round(speed * value.getValueIteratedTo()), value.getCountAtValueIteratedTo()));
                total.setStartTimeStamp(Math.min(total.getStartTimeStamp(), interval.getStartTimeStamp()));
                total.setEndTimeStamp(Math.max(total.getEndTimeStamp(), interval.getEndTimeStamp()));
            });
        }
        catch (final RuntimeException | OutOfMemoryError failure)
        {
            // The reader allocates as much as a damaged header demands.
            cause = failure;
        }
        if (null != cause || 0 == total.getTotalCount())
        {
            throw new RunException("$" + LOG_VARIABLE + " is not an interval log of HdrHistogram with whole " +
                "nanoseconds of up to 10 minutes, or is empty", cause);
        }
        return total;
    }
}
