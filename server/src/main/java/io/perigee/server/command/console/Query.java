package io.perigee.server.command.console;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;
import picocli.CommandLine.TypeConversionException;

import java.net.URLDecoder;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The parameters of a request. A blank one counts as absent, because forms send all their fields. Texts lose the
 * blanks at their ends, which come with pasting.
 */
final class Query
{
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    /** The page shows times in UTC. */
    private static final PlaceParser PLACES = new PlaceParser(Clock.systemUTC());
    private static final Pattern OUTER_BLANKS = Pattern.compile("^[\\h\\v]+|(?<![\\h\\v])[\\h\\v]++$");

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
        return !text(name, "").isEmpty();
    }

    String text(final String name)
    {
        if (!has(name))
        {
            throw invalid("the parameter '" + name + "' is missing");
        }

        return text(name, "");
    }

    String text(final String name, final String absent)
    {
        final String text = OUTER_BLANKS.matcher(exact(name)).replaceAll("");
        return text.isEmpty() ? absent : text;
    }

    /** With its blanks; empty if it is absent. */
    String exact(final String name)
    {
        return values.getOrDefault(name, "");
    }

    /** Reject a request that has a parameter together with any of some others. */
    void checkApart(final String name, final String... others)
    {
        Stream.of(others).filter((other) -> has(name) && has(other)).findFirst().ifPresent((other) ->
        {
            throw new CommandException(ErrorCode.REQUEST_INVALID,
                "the fields '" + name + "' and '" + other + "' do not go together", "Leave one of them empty.");
        });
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

    Place place(final String name)
    {
        return parse(name, PLACES::place);
    }

    Instant time(final String name)
    {
        return parse(name, PLACES::time);
    }

    long offset(final String name)
    {
        return parse(name, PLACES::offset);
    }

    private <T> T parse(final String name, final Function<String, T> converter)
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

    static String decode(final String name, final String value)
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
