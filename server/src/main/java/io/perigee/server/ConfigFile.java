package io.perigee.server;

import com.typesafe.config.ConfigException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.input.HoconFile;
import io.perigee.server.input.PropertiesFile;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.settings.Setting;
import io.perigee.settings.SettingWarnings;
import io.perigee.settings.TypedText;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Loads settings from a file, in HOCON or as Java properties, into system properties, which the contexts read. Existing
 * system properties win. Unknown names are errors.
 */
public final class ConfigFile
{
    private static final String PREFIX = "perigee.";
    /** Properties by which the launcher and its tools pass on what they know. */
    private static final Set<String> INTERNAL = Set.of(
        "perigee.home", "perigee.command", "perigee.stack.traces", "perigee.memory.limit", "perigee.memory.heap");
    private static final String REFERENCE =
        "All settings are in docs/reference/configuration.md; CHANGELOG.md names those that were removed or renamed.";
    private static final int MAX_REPORTED = 20;

    private ConfigFile()
    {
    }

    /**
     * Load the settings of a file, and check those that were given as system properties.
     *
     * @param file null if there is none.
     */
    public static void apply(final Path file)
    {
        if (null != file)
        {
            load(file);
        }
        final Map<String, String> properties = new TreeMap<>();
        System.getProperties().stringPropertyNames().stream()
            .filter((key) -> key.startsWith(PREFIX) && !INTERNAL.contains(key))
            .forEach((key) -> properties.put(key, System.getProperty(key)));
        check(properties);
    }

    /**
     * Check settings that come from no file.
     *
     * @throws CommandException if a name or a value is not valid.
     */
    public static void check(final Map<String, String> values)
    {
        check(values, "", SettingWarnings.to(System.err));
    }

    static void load(final Path file)
    {
        read(file, SettingWarnings.to(System.err)).forEach(System.getProperties()::putIfAbsent);
    }

    /** The settings of a file, checked. */
    static Map<String, String> read(final Path path, final Consumer<String> warnings)
    {
        final TextFile file = TextFile.read(path);
        final boolean isProperties = PropertiesFile.hasSuffix(path);
        final Map<String, String> values = new LinkedHashMap<>();
        parse(file, warnings).forEach((typed, value) ->
        {
            final String lower = TypedText.strip(typed).toLowerCase(Locale.ROOT);
            final String key = null == KnownSettings.find(lower) ? typed : lower;
            if (null != values.put(key, isProperties ? withoutRest(key, value, warnings) : value))
            {
                throw new CommandException(
                    ErrorCode.CONFIGURATION_INVALID, path + " sets " + key + " twice, in two spellings", "Remove one.");
            }
        });
        if (file.text().isBlank())
        {
            warnings.accept("the file " + path + " is empty");
        }
        check(values, " in " + path, warnings);
        return values;
    }

    private static Map<String, String> parse(final TextFile file, final Consumer<String> warnings)
    {
        final Map<String, String> values = new LinkedHashMap<>();
        try
        {
            HoconFile.checkLimits(file);
            refuseRocketMq(file);
            if (PropertiesFile.hasSuffix(file.path()))
            {
                return PropertiesFile.parse(file, warnings);
            }

            new HoconFile(KnownSettings.names(), warnings).parse(file)
                .forEach((key, value) -> values.put(key, HoconFile.text(value)));
            return values;
        }
        catch (final ConfigException ex)
        {
            final boolean isSentence = ex.getMessage().startsWith(file.path() + " ");
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                "the file " + (isSentence ? "" : file.path() + " cannot be parsed: ") + ex.getMessage(),
                HoconFile.hint(ex) + " A file named *.properties has Java properties.", ex);
        }
    }

    /** Java properties count blanks and a comment after a value as a part of it. A directory may have such a name. */
    private static String withoutRest(final String key, final String value, final Consumer<String> warnings)
    {
        final Setting<?> setting = KnownSettings.find(key);
        final String bare = PropertiesFile.withoutComment(value);
        if (null != setting && setting.isSecret())
        {
            if (!bare.equals(value))
            {
                warnings.accept(key + " has a # after a blank, which counts as a part of it");
            }
            return TypedText.strip(value);
        }
        return new File(value).exists() ? value : TypedText.strip(bare);
    }

    private static void refuseRocketMq(final TextFile file)
    {
        final Map<String, String> values = PropertiesFile.parse(file, (warning) -> {});
        if (values.keySet().stream().anyMatch(RocketMqSettings.keys()::contains))
        {
            values.keySet().removeIf((key) -> !key.matches("[A-Za-z]\\w*") || "perigee".equals(key));
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID,
                file.path() + " has settings of RocketMQ, which have other names in Perigee; write these instead",
                RocketMqSettings.translate(values) + "\n# " + REFERENCE);
        }
    }

    /** Reports all mistakes at once. */
    private static void check(final Map<String, String> values, final String where, final Consumer<String> warnings)
    {
        final List<String> mistakes = new ArrayList<>();
        values.forEach((key, value) ->
        {
            final Setting<?> setting = KnownSettings.find(key);
            if (null != setting)
            {
                try
                {
                    setting.parse(value, warnings);
                }
                catch (final IllegalArgumentException ex)
                {
                    mistakes.add((where.isEmpty() ? "" : where.strip() + ": ") + ex.getMessage());
                }
            }
            else if (mistakes.size() < MAX_REPORTED)
            {
                mistakes.add("there is no setting '" + key + "'" + where + "." + suggestion(key));
            }
        });
        if (!mistakes.isEmpty())
        {
            mistakes.add(mistakes.size() < MAX_REPORTED ? REFERENCE : "There may be more mistakes. " + REFERENCE);
            throw new CommandException(
                ErrorCode.CONFIGURATION_INVALID, mistakes.remove(0), String.join("\n", mistakes));
        }
    }

    private static String suggestion(final String key)
    {
        final String lower = key.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
        final List<String> names = KnownSettings.names();
        final List<String> parts = names.stream()
            .filter((name) -> name.endsWith("." + lower) || name.startsWith(lower + ".")).limit(3).toList();
        final String similar = parts.isEmpty() ? SimilarNames.closest(lower, names) : String.join("' or '", parts);
        return null == similar ? "  Remove it, or correct its name." : "  Did you mean '" + similar + "'?";
    }
}
