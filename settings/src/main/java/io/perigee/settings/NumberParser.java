package io.perigee.settings;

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
    private static final long MAX_BELOW_DEFAULT = 1_000;
    /** Takes the place of a default of 0, which gives no scale. */
    private static final long HIGHEST_PER_USUAL = 1_000_000;

    long parse(final String typed, final Consumer<String> warnings)
    {
        final String text = TypedText.unquote(typed);
        final long value = unit.parse(text);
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
    }
}
