package io.perigee.server.input;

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
    /** The parser's time grows with the square of the number of keys. */
    private static final int MAX_KEYS = 10_000;
    private static final Pattern TOKEN = Pattern.compile(HoconText.QUOTED + "|" + HoconText.COMMENT +
        "|(?<indirect>\\$\\{|\\+=|(?<![\\w.-])include(?![\\w.-]))|(?<key>[=:]\\s*+\\{?|\\{)");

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
        try
        {
            final String text = HoconText.prepare(file, Set.of(), (warning) ->
            {
                throw new ConfigException.Generic(
                    warning.replaceFirst(", so the value in (line \\d+) is ignored$", "; merge it with $1"));
            });
            check(file.path(), text);
            return ConfigFactory.parseString(text, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF)
                .setOriginDescription(file.path().toString())).root();
        }
        catch (final StackOverflowError ex)
        {
            throw new ConfigException.Generic(file.path() + " is nested too deeply");
        }
    }

    private static void check(final Path path, final String text)
    {
        final Matcher token = TOKEN.matcher(text);
        int keyCount = 0;
        while (token.find())
        {
            if (null != token.group("indirect"))
            {
                throw new ConfigException.Generic("line " + text.substring(0, token.end()).lines().count() + " of " +
                    path + ": '" + token.group() + "' is not supported; write the values themselves, in double quotes");
            }
            if (null != token.group("key") && ++keyCount > MAX_KEYS)
            {
                throw new ConfigException.Generic(path + " has more than " + MAX_KEYS + " keys");
            }
        }
    }
}
