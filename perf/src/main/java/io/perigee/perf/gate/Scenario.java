package io.perigee.perf.gate;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import io.perigee.perf.process.Shell;
import io.perigee.server.terminal.SimilarNames;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A scenario file.
 *
 * @param name       of the file without its extension.
 * @param definition its keys and values without comments, as JSON.
 * @param build      shell command that runs once in the directory of each side; empty for none.
 * @param metrics    that decide.
 * @param load       that both sides run.
 * @param control    null for none.
 */
public record Scenario(String name, String definition, String build, List<Metric> metrics, Load load, Load control)
{
    private static final List<String> KEYS =
        List.of("rig", "command", "build", "metrics", "control", "cpus", "timeout");
    private static final Config DEFAULTS = ConfigFactory.parseString("""
        metrics = [p50, p99]
        control = "e2e --window 1 --warmup 400ms --duration 600ms --single-jvm --jvm-options=-XX:TieredStopAtLevel=1"
        cpus = ""
        timeout = 2m
        """);
    /** A checkout of Perigee builds itself if its sources have changed; a distribution has no such script. */
    private static final String PERIGEE_BUILD = "test ! -x scripts/perigee || scripts/perigee perf --version";

    /** Makes loads of Perigee's own rig. */
    @FunctionalInterface
    public interface RigLoads
    {
        /**
         * Make a load.
         *
         * @param arguments as for {@code perf run}.
         * @param launcher  words before the command of each process.
         * @param isControl whether a raw Aeron echo replaces Perigee; the load then ignores its directory.
         * @throws IllegalArgumentException if the arguments are not valid.
         */
        Load of(String arguments, List<String> launcher, boolean isControl);
    }

    /**
     * Read a file.
     *
     * @throws IllegalArgumentException if it is not valid.
     */
    public static Scenario read(final Path file, final RigLoads rigLoads)
    {
        if (!Files.isRegularFile(file) || !Files.isReadable(file))
        {
            throw new IllegalArgumentException("the scenario " + file + " is not a file that can be read");
        }
        try
        {
            final ConfigParseOptions options = ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF);
            return of(file.getFileName().toString().replaceFirst("\\.[^.]*$", ""),
                ConfigFactory.parseFile(file.toFile(), options).resolve(), rigLoads);
        }
        catch (final ConfigException exception)
        {
            throw new IllegalArgumentException("the scenario is not valid: " + exception.getMessage(), exception);
        }
        catch (final IllegalArgumentException exception)
        {
            throw new IllegalArgumentException("in the scenario " + file + ", " + exception.getMessage(), exception);
        }
    }

    private static Scenario of(final String name, final Config given, final RigLoads rigLoads)
    {
        given.root().keySet().forEach(Scenario::checkKey);
        final boolean isRig = given.hasPath("rig");
        require(isRig != given.hasPath("command"), "exactly one of rig and command must be set");
        require(!isRig || !given.hasPath("timeout"), "timeout is only for a command: the rig ends its runs itself");
        final Config config = given.withFallback(DEFAULTS);
        final Duration timeout = config.getDuration("timeout");
        require(timeout.toSeconds() >= 1 && timeout.toDays() < 1,
            "timeout must be at least 1s and less than a day, with a unit as in 60s");
        final List<String> launcher = launcher(config.getString("cpus"));
        final String control = config.getString("control");

        return new Scenario(
            name,
            given.root().render(ConfigRenderOptions.concise()),
            given.hasPath("build") ? given.getString("build") : isRig ? PERIGEE_BUILD : "",
            Metric.of(config.getStringList("metrics")),
            isRig ? rigLoads.of(given.getString("rig"), launcher, false) :
            new CommandLoad(given.getString("command"), launcher, timeout),
            "none".equals(control) ? null : rigLoads.of(control, launcher, true));
    }

    private static List<String> launcher(final String cpus)
    {
        if (cpus.isEmpty())
        {
            return List.of();
        }
        require(cpus.matches("[0-9]+([,-][0-9]+)*"), "cpus must be a list such as \"1\" or \"2-5,7\", not " + cpus);
        require(Shell.has("taskset"), "cpus needs the command taskset: install util-linux");
        return List.of(Shell.path("taskset"), "-c", cpus);
    }

    private static void checkKey(final String key)
    {
        final String similar = SimilarNames.closest(key, KEYS);
        require(KEYS.contains(key), "the key '" + key + "' is unknown" +
            (null == similar ? ": use " + String.join(", ", KEYS) : ".  Did you mean '" + similar + "'?"));
    }

    private static void require(final boolean isValid, final String message)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(message);
        }
    }
}
