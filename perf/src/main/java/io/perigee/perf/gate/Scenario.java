package io.perigee.perf.gate;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.perigee.process.Shell;
import io.perigee.server.input.HoconFile;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.settings.SettingWarnings;
import io.perigee.settings.TypedText;
import io.perigee.settings.Unit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A scenario file.
 *
 * @param name       of the file without its extension.
 * @param definition its keys and values without comments, as JSON.
 * @param build      shell command that runs once in the directory of each side; empty for none.
 * @param metrics    the kinds of those that decide.
 * @param budgets    unless an option changes them.
 * @param time       that the runs may take together; null for the usual number of pairs.
 * @param load       that both sides run.
 * @param control    null for none.
 */
public record Scenario(
    String name,
    String definition,
    String build,
    List<String> metrics,
    Budgets budgets,
    Duration time,
    Load load,
    Load control)
{
    private static final List<String> KEYS = Stream.concat(
        Stream.of("rig", "command", "build", "metrics", "control", "cpus", "timeout", "time", "steady",
            "broker", "maven", "budget"),
        Metric.KINDS.stream().map((kind) -> "budget." + kind)).toList();
    private static final List<String> LIST_KEYS = List.of("metrics", "cpus");
    private static final List<String> SHELL_KEYS = List.of("command", "build");
    private static final Map<String, String> DEFAULTS = Map.of(
        "metrics", "p50, p99",
        "control", "e2e --window 1 --warmup 400ms --duration 600ms --single-jvm --jvm-options=-XX:TieredStopAtLevel=1",
        "cpus", "",
        "steady", "false",
        "broker", "",
        "maven", "false",
        "timeout", "2m");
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
            throw new IllegalArgumentException("the scenario " + file + " is not a file that can be read: name " +
                "one with --scenario, or write one with 'perigee perf gate init'");
        }
        try
        {
            final Map<String, ConfigValue> given = new TreeMap<>();
            final HoconFile hocon = new HoconFile(KEYS, SettingWarnings.to(System.err));
            hocon.parse(TextFile.read(file)).forEach((key, value) ->
                require(null == given.put(key.toLowerCase(Locale.ROOT), value), "the key '" + key + "' is set twice"));
            return of(file.getFileName().toString().replaceFirst("\\.[^.]*$", ""), given, rigLoads);
        }
        catch (final ConfigException exception)
        {
            throw new IllegalArgumentException(
                "the scenario is not valid: " + exception.getMessage() + ".  " + HoconFile.hint(exception), exception);
        }
        catch (final CommandException exception)
        {
            throw new IllegalArgumentException(exception.getMessage(), exception);
        }
        catch (final IllegalArgumentException exception)
        {
            throw new IllegalArgumentException("in the scenario " + file + ", " + exception.getMessage(), exception);
        }
    }

    private static Scenario of(final String name, final Map<String, ConfigValue> given, final RigLoads rigLoads)
    {
        given.keySet().forEach(Scenario::checkKey);
        final boolean isRig = given.containsKey("rig");
        require(isRig != given.containsKey("command"), "exactly one of rig and command must be set");
        Stream.of("timeout", "steady", "broker", "maven").forEach((key) ->
            require(!isRig || !given.containsKey(key), key + " is only for a command: the rig has its own"));
        final Map<String, String> texts = new HashMap<>(DEFAULTS);
        given.forEach((key, value) -> texts.put(key, text(key, value)));
        final Duration timeout = duration("timeout", texts.get("timeout"));
        final String cpus = String.join(",", parts(texts.get("cpus").replaceAll("\\h*[-\u2013]\\h*", "-")));
        final String steadyCore = isOn("steady", texts) ? steadyCore(cpus) : null;
        final List<String> launcher = launcher(null == steadyCore ? cpus : steadyCore);
        Budgets budgets = Budgets.DEFAULT;
        for (final String key : KEYS.stream().filter((it) -> it.startsWith("budget") && given.containsKey(it)).toList())
        {
            budgets = budgets.with((key + "=" + texts.get(key)).replaceFirst("^budget[.=]", ""));
        }
        final String control = texts.get("control");

        return new Scenario(
            name,
            ConfigValueFactory.fromMap(given).render(ConfigRenderOptions.concise()),
            texts.getOrDefault("build", isRig ? PERIGEE_BUILD : ""),
            Metric.kinds(parts(texts.get("metrics").toLowerCase(Locale.ROOT))),
            budgets,
            given.containsKey("time") ? duration("time", texts.get("time")) : null,
            isRig ? rigLoads.of(texts.get("rig"), launcher, false) :
            new CommandLoad(
                texts.get("command"), launcher, timeout, steadyCore, texts.get("broker"), isOn("maven", texts)),
            "none".equalsIgnoreCase(control) ? null : rigLoads.of(control, launcher, true));
    }

    /** The quotes in a command belong to the shell. */
    private static String text(final String key, final ConfigValue value)
    {
        require(!(value instanceof ConfigList) || LIST_KEYS.contains(key), key + " must be one text, not a list");
        final String text = HoconFile.text(value);
        require(!text.isBlank() || !"command".equals(key), "command is empty");
        return SHELL_KEYS.contains(key) ? text : TypedText.unquote(text);
    }

    private static List<String> parts(final String list)
    {
        return Stream.of(list.replaceFirst("^\\[(.*)]$", "$1").split("[\\h,;]+")).map(TypedText::unquote)
            .filter((part) -> !part.isEmpty()).toList();
    }

    /** A number alone is milliseconds, as in HOCON. */
    private static Duration duration(final String key, final String text)
    {
        final String rule = key + " must be at least 1s and less than a day, with a unit as in 60s, not " + text;
        try
        {
            final Duration timeout = Duration.ofNanos(Unit.NANOSECOND.parse(text, "ms"));
            require(timeout.toSeconds() >= 1 && timeout.toDays() < 1, rule);
            return timeout;
        }
        catch (final ArithmeticException | NumberFormatException exception)
        {
            throw new IllegalArgumentException(rule, exception);
        }
    }

    private static boolean isOn(final String key, final Map<String, String> texts)
    {
        final String text = texts.get(key);
        require(text.matches("(?i)true|false|yes|no|on|off"), key + " must be true or false, not " + text);
        return text.matches("(?i)true|yes|on");
    }

    private static String steadyCore(final String cpus)
    {
        require(cpus.matches("[0-9]*"), "steady measures the speed of one core: name only one in cpus");
        require(Shell.has("taskset"), "steady needs the command taskset: install util-linux");
        return cpus.isEmpty() ? SpeedLog.lastCore() : cpus;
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
            (null == similar ? ": see docs/reference/perf.md" : ".  Did you mean '" + similar + "'?"));
    }

    private static void require(final boolean isValid, final String message)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(message);
        }
    }
}
