package io.perigee.server.terminal;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.regex.Pattern;

/**
 * Parses times such as 2026-11-22T18:31:16.956Z, with any zone; in milliseconds since 1970; or relative to now, such as
 * -10m and +30s.
 */
public final class TimeConverter implements ITypeConverter<Instant>
{
    /** For the end of an error message. */
    public static final String EXAMPLES = "a time like 2026-11-22T18:31:16Z or -10m";

    private static final Pattern MILLISECONDS = Pattern.compile("\\d{1,15}");

    @Override
    public Instant convert(final String text)
    {
        if (MILLISECONDS.matcher(text).matches())
        {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        try
        {
            if (text.startsWith("-") || text.startsWith("+"))
            {
                final Duration distance = DurationConverter.parse(text.substring(1), "");
                return Instant.now().plus(text.startsWith("-") ? distance.negated() : distance);
            }
            return OffsetDateTime.parse(text).toInstant();
        }
        catch (final DateTimeException | TypeConversionException ex)
        {
            throw new TypeConversionException("'" + text + "' is not milliseconds since 1970, or " + EXAMPLES);
        }
    }
}
