package io.perigee.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.LineReader;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.settings.Setting;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Loads settings from a file, in HOCON or as Java properties, into system properties, which the contexts read. Existing
 * system properties win. Unknown names are errors.
 */
public final class ConfigFile
{
    private static final String PREFIX = "perigee.";
    /** Properties by which the launcher and its tools pass on what they know. */
    private static final Set<String> INTERNAL = Set.of("perigee.home", "perigee.command", "perigee.stack.traces");
    private static final String PROPERTIES_SUFFIX = ".properties";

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
        checkSystemProperties();
    }

    static void load(final Path file)
    {
        new LineReader(LineReader.open(file), 0).close();
        final Config config;
        try
        {
            final boolean isProperties = file.toString().endsWith(PROPERTIES_SUFFIX);
            config = ConfigFactory.parseFile(file.toFile(), ConfigParseOptions.defaults()
                .setAllowMissing(false)
                .setSyntax(isProperties ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF)).resolve();
        }
        catch (final ConfigException ex)
        {
            throw new CommandException(
                ErrorCode.CONFIGURATION_INVALID, "the file " + file + " cannot be parsed: " + ex.getMessage(),
                "Write HOCON or, in a file named *.properties, Java properties.", ex);
        }

        for (final Map.Entry<String, ConfigValue> entry : config.entrySet())
        {
            final String value = text(entry.getValue().unwrapped());
            check(entry.getKey(), value, " in " + file);
            if (null == System.getProperty(entry.getKey()))
            {
                System.setProperty(entry.getKey(), value);
            }
        }
    }

    /** Each setting that takes several values reads them with commas. */
    private static String text(final Object value)
    {
        return value instanceof List<?> list ?
            list.stream().map(String::valueOf).collect(Collectors.joining(",")) : String.valueOf(value);
    }

    private static void checkSystemProperties()
    {
        for (final String key : System.getProperties().stringPropertyNames())
        {
            if (key.startsWith(PREFIX) && !INTERNAL.contains(key))
            {
                check(key, System.getProperty(key), "");
            }
        }
    }

    private static void check(final String key, final String value, final String where)
    {
        final Setting<?> setting = KnownSettings.find(key);
        if (null == setting)
        {
            final String similar = SimilarNames.closest(key, KnownSettings.names());
            throw new CommandException(
                ErrorCode.CONFIGURATION_INVALID, "there is no setting '" + key + "'" + where + "." +
                (null == similar ? "" : "  Did you mean '" + similar + "'?"),
                "All settings are in docs/configuration.md.");
        }

        try
        {
            setting.parse(value);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new CommandException(
                ErrorCode.CONFIGURATION_INVALID, (where.isEmpty() ? "" : where.strip() + ": ") + ex.getMessage(), ex);
        }
    }
}
