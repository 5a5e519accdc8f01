package io.perigee.settings;

import java.math.BigDecimal;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads the value of a numeric setting, also in the forms and bounds of version 0.1.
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
    private static final long MIN_PLAIN_NS = 100_000;
    private static final long MAX_BELOW_DEFAULT = 1_000;
    private static final Pattern SMALL_M = Pattern.compile("[\\d.]+\\h*m");
    /** A higher number is hardly meant as months. */
    private static final long MAX_MONTHS = 24;
    /** Takes the place of a default of 0, which gives no scale. */
    private static final long HIGHEST_PER_USUAL = 1_000_000;

    long parse(final String typed, final Consumer<String> warnings)
    {
        final String text = TypedText.unquote(typed);
        final boolean isPlainTime = Unit.NANOSECOND == unit && PLAIN.matcher(text).matches();
        final long value = isPlainTime ? plainTime(text, warnings) : unit.parse(text);
        if (GROUP_OR_FRACTION.matcher(text).matches())
        {
            warnings.accept("is " + text + ", which is read as " + value + ": a point does not group digits");
        }
        checkScale(text, value, warnings);

        final long nearest = Math.max(lowest, Math.min(value, highest));
        if (nearest == value || !FormerSettings.wasValid(name, value))
        {
            return value;
        }
        warnings.accept("is " + text + ", which only version 0.1 allowed; " + unit.format(nearest) + " is used");
        return nearest;
    }

    /** Warn of a valid value that was probably meant in a larger unit. */
    private void checkScale(final String text, final long value, final Consumer<String> warnings)
    {
        if (0 == value || value < lowest || value > highest)
        {
            return;
        }

        unit.checkSuffix(text, warnings);
        final long usual = 0 == defaultValue ? highest / HIGHEST_PER_USUAL : defaultValue;
        if (Unit.BYTE == unit && PLAIN.matcher(text).matches() && value < usual / MAX_BELOW_DEFAULT)
        {
            warnings.accept("is " + text + ", which is read as " + value + " bytes: add one of the units " +
                unit.suffixes() + ", or b for bytes");
        }
        else if (Unit.NANOSECOND == unit && SMALL_M.matcher(text).matches() &&
            defaultValue >= TimeUnit.DAYS.toNanos(1) && value <= TimeUnit.MINUTES.toNanos(MAX_MONTHS))
        {
            warnings.accept(Unit.readAsMinutes(text));
        }
    }

    /** Version 0.1 read nanoseconds. A number far below the default was meant in another unit, and is refused. */
    private long plainTime(final String text, final Consumer<String> warnings)
    {
        final long valueNs = new BigDecimal(text).toBigInteger().longValueExact();
        if (valueNs < Math.max(MIN_PLAIN_NS, defaultValue / MAX_BELOW_DEFAULT))
        {
            throw new Setting.Flaw("has no unit: " + (valueNs < Math.max(1, lowest) ? "add one" :
                "write " + unit.format(valueNs) + " if it means nanoseconds") + ".  The units are " + unit.suffixes());
        }
        warnings.accept("has no unit, and is read as nanoseconds: write " + unit.format(valueNs));
        return valueNs;
    }
}
