package io.perigee.server.command.console;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import picocli.CommandLine.TypeConversionException;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The parameters of a request. An empty one counts as absent, because forms send all their fields.
 */
final class Query
{
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private final Map<String, String> values = new HashMap<>();

    /** The text is the raw query of a URL, or null. */
    Query(final String text)
    {
        for (final String pair : (null == text ? "" : text).split("&"))
        {
            final String[] parts = pair.split("=", 2);
            if (2 == parts.length && !parts[1].isEmpty())
            {
                values.put(parts[0], decode(parts[0], parts[1]));
            }
        }
    }

    static CommandException invalid(final String sentence)
    {
        return new CommandException(ErrorCode.REQUEST_INVALID, sentence, "");
    }

    boolean has(final String name)
    {
        return values.containsKey(name);
    }

    String text(final String name)
    {
        if (!has(name))
        {
            throw invalid("the parameter '" + name + "' is missing");
        }

        return values.get(name);
    }

    String text(final String name, final String absent)
    {
        return values.getOrDefault(name, absent);
    }

    long number(final String name, final long absent, final long min, final long max)
    {
        if (!has(name))
        {
            return absent;
        }

        final long number = NUMBER.matcher(text(name)).matches() ? Long.parseLong(text(name)) : -1;
        if (number < min || number > max)
        {
            final String range = number < min && max >= Integer.MAX_VALUE ? "at least " + min : min + " to " + max;
            throw invalid(name + " is " + range + ", not '" + text(name) + "'");
        }

        return number;
    }

    /** Parse a parameter as the command line does. */
    <T> T parse(final String name, final Function<String, T> converter)
    {
        try
        {
            return converter.apply(text(name));
        }
        catch (final TypeConversionException ex)
        {
            throw invalid(ex.getMessage());
        }
    }

    private static String decode(final String name, final String value)
    {
        try
        {
            return URLDecoder.decode(value, UTF_8);
        }
        catch (final IllegalArgumentException ignore)
        {
            throw invalid("the parameter '" + name + "' is not URL-encoded: write % as %25");
        }
    }
}
