package io.perigee.server.input;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads HOCON whose meaning is all in its text: it has no includes or substitutions, and no value replaces another.
 */
public final class LiteralHocon
{
    private static final int MAX_KEYS = 10_000;
    private static final int KEYS_PER_PART = 250;
    private static final Pattern STRUCTURE = Pattern.compile(HoconText.QUOTED + "|" + HoconText.COMMENT +
        "|(?<open>[{\\[])|(?<close>[}\\]])|(?<key>\n(?=\\h*+[\\w-]++\\.[\\w.\"-]++\\h*+[={]))");
    private static final Pattern TOKEN = Pattern.compile(HoconText.QUOTED + "|" + HoconText.COMMENT +
        "|(?<indirect>\\$\\{|\\+=|(?<![\\w.-])include(?![\\w.-]))");

    private LiteralHocon()
    {
    }

    /** @throws ConfigException if the file is not valid. */
    public static ConfigObject parse(final TextFile file)
    {
        // The parser's errors quote the text.
        if (file.text().contains("-----BEGIN "))
        {
            throw new ConfigException.Generic(file.path() + " has a key or a certificate; name the right file");
        }
        new ParseBudget(MAX_KEYS).charge(file);
        try
        {
            final String text = HoconText.prepare(file, Set.of(), (warning) ->
            {
                throw new ConfigException.Generic(
                    warning.replaceFirst(", so the value in (line \\d+) is ignored$", "; merge it with $1"));
            });
            check(file.path(), text);
            return parseInParts(file.path(), text).root();
        }
        catch (final StackOverflowError ex)
        {
            throw new ConfigException.Generic(file.path() + " is nested too deeply");
        }
    }

    /** The parser copies all of {@code a} for each key {@code a.b}, so thousands of such keys are parsed in parts. */
    private static Config parseInParts(final Path path, final String text)
    {
        final Matcher token = STRUCTURE.matcher(text);
        Config config = null;
        int start = 0;
        int depth = 0;
        int keyCount = 0;
        while (token.find())
        {
            depth += (null == token.group("open") ? 0 : 1) - (null == token.group("close") ? 0 : 1);
            if (0 == depth && null != token.group("key") && 0 == ++keyCount % KEYS_PER_PART)
            {
                config = addPart(config, path, text.substring(0, token.end()), start);
                start = token.end();
            }
        }
        return addPart(config, path, text, start);
    }

    /** Empty lines take the place of the text before the start, so that errors name the right line. */
    private static Config addPart(final Config earlier, final Path path, final String text, final int start)
    {
        final Config part = ConfigFactory.parseString(
            "\n".repeat((int)text.substring(0, start).lines().count()) + text.substring(start),
            ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF).setOriginDescription(path.toString()));
        return null == earlier ? part : part.withFallback(earlier);
    }

    private static void check(final Path path, final String text)
    {
        final Matcher token = TOKEN.matcher(text);
        while (token.find())
        {
            if (null != token.group("indirect"))
            {
                throw new ConfigException.Generic("line " + text.substring(0, token.end()).lines().count() + " of " +
                    path + ": '" + token.group() + "' is not supported; write the values themselves, in double quotes");
            }
        }
    }
}
