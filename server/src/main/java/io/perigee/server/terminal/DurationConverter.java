package io.perigee.server.terminal;

import picocli.CommandLine;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations such as 500ms, 10s or 2m, and prints them.
 */
public final class DurationConverter implements CommandLine.ITypeConverter<Duration>
{
    private static final Pattern PATTERN = Pattern.compile("(\\d{1,9}(?!d)|\\d{1,5})(us|ms|s|m|h|d)");
    private static final long NANOS_PER_MICRO = 1_000;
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
        final Matcher matcher = PATTERN.matcher(text.trim().toLowerCase(Locale.ROOT));
        if (!matcher.matches())
        {
            throw new CommandLine.TypeConversionException(
                "'" + text + "' is not a duration; write it like 500ms, 10s or 2m");
        }

        final long amount = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2))
        {
            case "us" -> Duration.ofNanos(amount * NANOS_PER_MICRO);
            case "ms" -> Duration.ofMillis(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            case "d" -> Duration.ofDays(amount);
            default -> Duration.ofSeconds(amount);
        };
    }
}
