package io.perigee.perf;

import io.perigee.perf.scenario.LoadDescription;
import io.perigee.server.terminal.BuildVersion;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * The machine and the build, as part of every report.
 */
final class Environment
{
    private static final String UNKNOWN = "unknown";
    private static final String MODIFIED = "-modified";

    private Environment()
    {
    }

    /**
     * Describe this machine and this build.
     *
     * @param jvmFlags      of the measured processes.
     * @param dataDirectory whose file system is named; null for the temporary one.
     */
    static ObjectNode describe(final List<String> jvmFlags, final Path dataDirectory)
    {
        final ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("jdk", System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"));
        node.put("jvmFlags", LoadDescription.withoutSecrets(String.join("\n", jvmFlags)).replace('\n', ' '));
        node.put("cpu", firstValue(Path.of("/proc/cpuinfo"), "model name"));
        node.put("cores", Runtime.getRuntime().availableProcessors());
        node.put("kernel", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        node.put("clock", firstLine(Path.of("/sys/devices/system/clocksource/clocksource0/current_clocksource")));
        node.put("governor", firstLine(Path.of("/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor")));
        node.put("loadAverage", firstLine(Path.of("/proc/loadavg")));
        node.put("fileSystem", fileSystem(dataPlace(dataDirectory)));
        node.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        node.put("version", BuildVersion.current());
        final String commit = BuildVersion.commit();
        node.putObject("git").put("sha", commit.replace(MODIFIED, "")).put("dirty", commit.endsWith(MODIFIED));
        return node;
    }

    /** The nearest directory that exists. */
    static Path dataPlace(final Path dataDirectory)
    {
        Path place = (null == dataDirectory ? Path.of(System.getProperty("java.io.tmpdir")) : dataDirectory)
            .toAbsolutePath();
        while (!Files.exists(place))
        {
            place = place.getParent();
        }
        return place;
    }

    private static String fileSystem(final Path directory)
    {
        try
        {
            final FileStore store = Files.getFileStore(directory);
            return store.type() + " on " + store.name();
        }
        catch (final IOException ignored)
        {
            return UNKNOWN;
        }
    }

    private static String firstValue(final Path file, final String key)
    {
        return readLines(file).stream()
            .filter((line) -> line.startsWith(key))
            .map((line) -> line.substring(line.indexOf(':') + 1).trim())
            .findFirst().orElse(UNKNOWN);
    }

    private static String firstLine(final Path file)
    {
        return readLines(file).stream().findFirst().orElse(UNKNOWN);
    }

    private static List<String> readLines(final Path file)
    {
        try
        {
            return Files.readAllLines(file);
        }
        catch (final IOException ignored)
        {
            return List.of();
        }
    }
}
