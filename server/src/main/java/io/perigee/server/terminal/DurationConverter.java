package io.perigee.server.terminal;

import io.perigee.settings.Unit;
import picocli.CommandLine;

import java.time.Duration;
import java.util.Locale;

/**
 * Parses durations such as 500ms, 10s or 2m, and prints them. A number alone is seconds.
 */
public final class DurationConverter implements CommandLine.ITypeConverter<Duration>
{
    private static final String[] UNITS = {"ms", "s", "m", "h", "d"};
    /** How many of a unit the next one has. */
    private static final int[] STEPS = {1_000, 60, 60, 24};

    /** Prints a time, rounded to a decimal: 350ms, 1.2s or 3h. */
    public static String text(final long milliseconds)
    {
        double amount = milliseconds;
        int unit = 0;
        while (unit < STEPS.length && amount >= STEPS[unit])
        {
            amount /= STEPS[unit++];
        }

        final double rounded = Math.rint(amount * 10) / 10;
        return String.format(Locale.ROOT, rounded == Math.rint(rounded) ? "%.0f%s" : "%.1f%s", rounded, UNITS[unit]);
    }

    @Override
    public Duration convert(final String text)
    {
        return parse(text, "s");
    }

    /**
     * @param plainSuffix the unit of a number alone; empty if a unit is required.
     */
    static Duration parse(final String text, final String plainSuffix)
    {
        try
        {
            final long durationNs = Unit.NANOSECOND.parse(text, plainSuffix);
            if (durationNs >= 0)
            {
                return Duration.ofNanos(durationNs);
            }
        }
        catch (final Unit.Ambiguous ex)
        {
            throw new CommandLine.TypeConversionException("'" + text + "' " + ex.getMessage());
        }
        catch (final ArithmeticException | NumberFormatException ignore)
        {
            // Reported as a negative one is.
        }
        throw new CommandLine.TypeConversionException(
            "'" + text + "' is not a duration; write it like 500ms, 10s or 2m");
    }
}
