package io.perigee.server.input;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.perigee.settings.TypedText;

import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a file in HOCON, and the files that it includes. Each include is required: settings that are silently missing
 * would fall back to their defaults.
 */
public final class HoconFile
{
    private static final String HINT = "Check this line and the one before it. Write KEY = VALUE on each line, " +
        "put an empty value or one with signs in double quotes, and start a comment with #.";

    private static final List<String> SUFFIXES = List.of(".conf", ".json", ".properties");
    private static final int MAX_KEYS = 1000;

    private final Set<String> prefixEnds;
    private final Consumer<String> warnings;

    /**
     * Create for files of one kind.
     *
     * @param keys that are valid; one may be the start of another.
     */
    public HoconFile(final Collection<String> keys, final Consumer<String> warnings)
    {
        this.warnings = warnings;
        prefixEnds = keys.stream().filter((key) -> keys.stream().anyMatch((other) -> other.startsWith(key + ".")))
            .map((key) -> key.substring(key.lastIndexOf('.') + 1)).collect(Collectors.toSet());
    }

    /**
     * The values by their whole keys, in the order of their lines.
     *
     * @throws ConfigException if the file is not valid.
     */
    public Map<String, ConfigValue> parse(final TextFile file)
    {
        final Map<String, ConfigValue> values = new LinkedHashMap<>();
        resolve(file).entrySet().stream()
            .sorted(Comparator.comparingInt((entry) -> entry.getValue().origin().lineNumber()))
            .forEach((entry) ->
            {
                final String key = String.join(".", ConfigUtil.splitPath(entry.getKey()).stream()
                    .filter((part) -> !HoconText.LEAF.equals(part)).toList());
                if (null != values.put(key, entry.getValue()))
                {
                    throw new ConfigException.BadValue(entry.getValue().origin(), key, "it is set twice");
                }
            });
        return values;
    }

    /**
     * A value as it is written, also if it looks like a number. A list has commas between its elements.
     *
     * @throws ConfigException if a list has an object or null.
     */
    public static String text(final ConfigValue value)
    {
        return value instanceof ConfigList list ?
            list.stream().map(HoconFile::text).map(TypedText::unquote).collect(Collectors.joining(",")) :
            value.atKey("element").getString("element");
    }

    /**
     * Check the limits of {@link #parse(TextFile)} alone, which also suit Java properties.
     *
     * @throws ConfigException if the file exceeds one.
     */
    public static void checkLimits(final TextFile file)
    {
        new ParseBudget(MAX_KEYS).charge(file);
    }

    /** The fix for a file that cannot be parsed. */
    public static String hint(final ConfigException failure)
    {
        if (failure instanceof Missing)
        {
            return "Restore that file, or remove the include.";
        }
        return failure instanceof ParseBudget.Exceeded ? "Name the right file, or shorten it." : HINT;
    }

    private Config resolve(final TextFile file)
    {
        try
        {
            final Config config = parse(file, List.of(), new ParseBudget(MAX_KEYS));
            SubstitutionBudget.check(file, config.root());
            return config.resolve();
        }
        catch (final StackOverflowError ex)
        {
            // The depths of keys, brackets, includes and substitutions add up.
            throw new ParseBudget.Exceeded(file, "is nested too deeply");
        }
    }

    /** @param outer the files that include this one. */
    private Config parse(final TextFile file, final List<Path> outer, final ParseBudget budget)
    {
        final Path path = file.path().toAbsolutePath().normalize();
        if (outer.contains(path))
        {
            throw new ConfigException.Generic(file.path() + " includes itself, directly or through other files");
        }
        budget.charge(file);

        final ConfigParseOptions options = ConfigParseOptions.defaults().setOriginDescription(file.path().toString());
        if (!outer.isEmpty() && PropertiesFile.hasSuffix(file.path()))
        {
            final Properties properties = new Properties();
            PropertiesFile.parse(file, warnings)
                .forEach((key, value) -> properties.put(HoconText.extend(key, prefixEnds), value));
            return ConfigFactory.parseProperties(properties, options);
        }
        final List<Path> chain = Stream.concat(outer.stream(), Stream.of(path)).toList();
        return ConfigFactory.parseString(HoconText.prepare(file, prefixEnds, warnings),
            options.setSyntax(ConfigSyntax.CONF).setIncluder(new Includer(file.path(), chain, budget, null)));
    }

    /** An included file is not there. */
    private static final class Missing extends ConfigException.Generic
    {
        private static final long serialVersionUID = 1L;

        Missing(final String sentence)
        {
            super(sentence);
        }
    }

    /** Reads included files as the including one is read. */
    private final class Includer implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL,
        ConfigIncluderClasspath
    {
        private final Path including;
        private final List<Path> chain;
        private final ParseBudget budget;
        private final ConfigIncluder fallback;

        Includer(final Path including, final List<Path> chain, final ParseBudget budget, final ConfigIncluder fallback)
        {
            this.including = including;
            this.chain = chain;
            this.budget = budget;
            this.fallback = fallback;
        }

        @Override
        public ConfigIncluder withFallback(final ConfigIncluder includer)
        {
            return new Includer(including, chain, budget, includer);
        }

        @Override
        public ConfigObject include(final ConfigIncludeContext context, final String name)
        {
            if (name.startsWith("file:"))
            {
                return include(pathOf(name));
            }
            return name.matches("(jar|ftp|https?):.*") ? fallback.include(required(context), name) :
                include(including.resolveSibling(TypedText.expandHome(name)));
        }

        @Override
        public ConfigObject includeFile(final ConfigIncludeContext context, final File file)
        {
            return include(TypedText.expandHome(file.getPath()));
        }

        @Override
        public ConfigObject includeURL(final ConfigIncludeContext context, final URL url)
        {
            return "file".equals(url.getProtocol()) ? include(pathOf(url.toString())) :
                ((ConfigIncluderURL)fallback).includeURL(required(context), url);
        }

        @Override
        public ConfigObject includeResources(final ConfigIncludeContext context, final String name)
        {
            return ((ConfigIncluderClasspath)fallback).includeResources(required(context), name);
        }

        private ConfigIncludeContext required(final ConfigIncludeContext context)
        {
            return context.setParseOptions(context.parseOptions().setAllowMissing(false));
        }

        private Path pathOf(final String fileUrl)
        {
            try
            {
                return Path.of(URI.create(fileUrl));
            }
            catch (final IllegalArgumentException ignore)
            {
                // The path is relative or has blanks, or the URL has a host.
                return Path.of(fileUrl.replaceFirst("file:(//[^/]*)?", ""));
            }
        }

        private ConfigObject include(final Path path)
        {
            final List<Path> files = find(path);
            if (files.isEmpty())
            {
                throw new Missing(including + " includes " + path +
                    (Files.exists(path) ? ", which is not a regular file" : ", which does not exist"));
            }
            return files.stream().map((file) -> parse(TextFile.read(file), chain, budget))
                .reduce(Config::withFallback).orElseThrow().root();
        }

        /** HOCON completes a name without one of its suffixes with each of them. */
        private List<Path> find(final Path path)
        {
            final List<Path> completed = SUFFIXES.stream().anyMatch(path.toString()::endsWith) ? List.of() :
                SUFFIXES.stream().map((suffix) -> Path.of(path + suffix)).filter(Files::exists).toList();
            return completed.isEmpty() ? Stream.of(path).filter(Files::isRegularFile).toList() : completed;
        }
    }
}
