package io.perigee.perf;

import io.perigee.perf.load.Hosts;
import io.perigee.perf.load.LoadProcess;
import io.perigee.perf.load.RunWatch;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.process.ChildProcess;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.transport.aeron.driver.DriverDirectories;
import org.agrona.collections.MutableInteger;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Starts the JVMs that take their settings from a file, above all the load.
 */
final class LoadLauncher
{
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final long SPARE_NS = TimeUnit.SECONDS.toNanos(300);
    /** Lower bound of a closed loop, which limits the time of a fixed number of messages. */
    private static final long MIN_THROUGHPUT = 10_000;

    private final JvmFlags jvmFlags;

    LoadLauncher(final JvmFlags jvmFlags)
    {
        this.jvmFlags = jvmFlags;
    }

    /** Run the load to its end, against servers that must outlive it. */
    LoadResult runLoad(final LoadSettings settings, final List<ChildProcess> servers)
    {
        settings.with(LoadKey.SERVER_PIDS, servers.stream().map(ChildProcess::pid).toList());
        final boolean isEpsilon = settings.has(LoadKey.SINGLE_JVM) && settings.has(LoadKey.EPSILON);
        try (ChildProcess load = start("the load", LoadProcess.class, isEpsilon, settings, "load"))
        {
            final MutableInteger shown = new MutableInteger();
            final int exitCode = load.awaitExit(Duration.ofNanos(timeoutNs(settings)), () ->
            {
                load.lines().stream().filter((line) -> line.startsWith(RunWatch.PROGRESS)).skip(shown.get())
                    .forEach((line) ->
                    {
                        shown.increment();
                        System.err.println("  " + line.substring(RunWatch.PROGRESS.length()));
                    });
                // Ctrl-C ends the servers too.
                Shutdown.check();
                servers.forEach(ChildProcess::checkAlive);
            });
            if (0 != exitCode)
            {
                // The media driver of a killed load would keep its shared memory until the next one starts.
                DriverDirectories.sweep(DriverDirectories.newDirectory((ignored) -> {}));
                throw new RunException("the load failed with exit code " + exitCode + load.tail());
            }

            return new LoadResult(MAPPER.readTree(
                settings.get(LoadKey.RESULT_DIRECTORY).resolve(LoadProcess.RESULT_FILE).toFile()));
        }
    }

    ChildProcess start(
        final String name,
        final Class<?> mainClass,
        final boolean isEpsilon,
        final LoadSettings settings,
        final String fileName)
    {
        final Path settingsFile = settings.get(LoadKey.RESULT_DIRECTORY).resolve(fileName + ".properties");
        settings.write(settingsFile);
        // A running broker may need the token or the credentials that this command has got.
        final List<String> clientSettings = System.getProperties().stringPropertyNames().stream()
            .filter((key) -> key.startsWith("perigee.client.")).map((key) -> "-D" + key + "=" + System.getProperty(key))
            .toList();
        return new ChildProcess(
            name,
            jvmFlags.command(isEpsilon, clientSettings, mainClass.getName(), List.of(settingsFile.toString())),
            settings.get(LoadKey.RESULT_DIRECTORY).resolve(fileName + ".log"));
    }

    private static long timeoutNs(final LoadSettings settings)
    {
        if (settings.has(LoadKey.TURNS))
        {
            // The length depends on the other side, and each turn has a limit of its own.
            return TimeUnit.DAYS.toNanos(365);
        }
        final long backlogPasses = 2L + settings.get(LoadKey.WARMUP_REPLAYS);
        final long messagesNs = (settings.get(LoadKey.MESSAGES) + backlogPasses * settings.get(LoadKey.BACKLOG)) *
            (TimeUnit.SECONDS.toNanos(1) / MIN_THROUGHPUT);
        final int steps = LoadStep.maxCount(settings);
        // A closed or late loop may exceed its duration; only a hanging one is ended.
        return 3 * (steps * (settings.get(LoadKey.DURATION_NS) + LoadStep.FURTHER_WARMUP_NS) +
            settings.get(LoadKey.WARMUP_NS) * (settings.has(LoadKey.AUTO_WARMUP) ? steps : 1)) +
            settings.get(LoadKey.SILENCE_NS) + messagesNs + SPARE_NS +
            (settings.hasSeveralHosts() ? Hosts.JOIN_TIMEOUT.toNanos() : 0);
    }
}
