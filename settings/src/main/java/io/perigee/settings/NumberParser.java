package io.perigee.settings;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads the value of a numeric setting, and warns of a text that may be meant otherwise.
 *
 * @param name         of the setting.
 * @param unit         of its values.
 * @param defaultValue of the setting.
 * @param lowest       value.
 * @param highest      value.
 */
record NumberParser(String name, Unit unit, long defaultValue, long lowest, long highest)
{
    private static final Pattern PLAIN = Pattern.compile("\\+?(?=[\\d.]*[1-9])\\d+(\\.\\d*)?([eE][+-]?\\d{1,2})?");
    private static final Pattern GROUP_OR_FRACTION = Pattern.compile("[1-9]\\d{0,2}\\.\\d{3}");
    private static final long MAX_BELOW_DEFAULT = 1_000;
    private static final Pattern SMALL_M = Pattern.compile("[\\d.]+\\h*m");
    /** A higher number is hardly meant as months. */
    private static final long MAX_MONTHS = 24;
    /** Takes the place of a default of 0, which gives no scale. */
    private static final long HIGHEST_PER_USUAL = 1_000_000;

    long parse(final String typed, final Consumer<String> warnings)
    {
        final String text = TypedText.unquote(typed);
        final long value = unit.parse(text);
        if (GROUP_OR_FRACTION.matcher(text).matches())
        {
            warnings.accept("is " + text + ", which is read as " + value + ": a point does not group digits");
        }
        checkScale(text, value, warnings);

        return value;
    }

    /** Warn of a valid value that was probably meant in a larger unit. */
    private void checkScale(final String text, final long value, final Consumer<String> warnings)
    {
        if (0 == value || value < lowest || value > highest)
        {
            return;
        }

        final long usual = 0 == defaultValue ? highest / HIGHEST_PER_USUAL : defaultValue;
        if (Unit.BYTE == unit && PLAIN.matcher(text).matches() && value < usual / MAX_BELOW_DEFAULT)
        {
            final String predicate = "read as " + value + " bytes: add one of the units " + unit.suffixes() +
                ", or b for bytes";
            // A bound that replaces "no bound", such as that of the log's length, would remove nearly everything.
            if (0 == defaultValue)
            {
                throw new Setting.Flaw("would be " + predicate);
            }
            warnings.accept("is " + text + ", which is " + predicate);
        }
        else if (Unit.NANOSECOND == unit && SMALL_M.matcher(text).matches() &&
            defaultValue >= TimeUnit.DAYS.toNanos(1) && value <= TimeUnit.MINUTES.toNanos(MAX_MONTHS))
        {
            warnings.accept(
                "is " + text + ", which is read as minutes, not months: write min for minutes, or days such as 90d");
        }
    }
}
