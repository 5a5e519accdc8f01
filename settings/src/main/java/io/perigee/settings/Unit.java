package io.perigee.settings;

import java.util.Locale;
import java.util.Map;

/**
 * What a number counts, with the suffixes that it is written with. Settings and options share this parser.
 */
public enum Unit
{
    ONE("a number", Map.of("", 1L), Map.of()),
    BYTE("a size",
        Map.of("", 1L, "k", 1L << 10, "m", 1L << 20, "g", 1L << 30),
        Map.of(
            "b|bytes?", 1L, "ki?b|ki|kibibytes?", 1L << 10, "mi?b|mi|mebibytes?", 1L << 20,
            "gi?b|gi|gibibytes?", 1L << 30, "ti?b?|tebibytes?", 1L << 40)),
    NANOSECOND("a duration",
        Map.of("ns", 1L, "us", 1_000L, "ms", 1_000_000L, "s", 1_000_000_000L, "h", 3_600_000_000_000L),
        Map.of(
            "nano(s|seconds?)?", 1L, "micro(s|seconds?)?", 1_000L, "milli(s|seconds?)?", 1_000_000L,
            "sec(onds?)?", 1_000_000_000L, "m|min(utes?)?", 60_000_000_000L, "hours?", 3_600_000_000_000L,
            "d|days?", 86_400_000_000_000L));

    private static final String ZERO = "0";

    private final String quantity;
    private final Map<String, Long> factors;
    /** Patterns of suffixes that are read, but not printed. */
    private final Map<String, Long> synonyms;

    Unit(final String quantity, final Map<String, Long> factors, final Map<String, Long> synonyms)
    {
        this.quantity = quantity;
        this.factors = factors;
        this.synonyms = synonyms;
    }

    String quantity()
    {
        return quantity;
    }

    /** Throws an {@link ArithmeticException} or {@link NumberFormatException} if the text is no such quantity. */
    public long parse(final String text)
    {
        if (ZERO.equals(text))
        {
            return 0;
        }
        int end = text.length();
        while (end > 0 && Character.isLetter(text.charAt(end - 1)))
        {
            end--;
        }
        final String suffix = text.substring(end).toLowerCase(Locale.ROOT);
        final long factor = factors.containsKey(suffix) ? factors.get(suffix) : synonyms.entrySet().stream()
            .filter((synonym) -> suffix.matches(synonym.getKey())).findAny()
            .orElseThrow(() -> new NumberFormatException(text)).getValue();

        return Math.multiplyExact(Long.parseLong(text.substring(0, end).stripTrailing()), factor);
    }

    /** The value with the largest suffix that loses nothing. */
    String format(final long value)
    {
        return 0 == value ? ZERO : factors.entrySet().stream()
            .filter((suffix) -> 0 == value % suffix.getValue())
            .max(Map.Entry.comparingByValue())
            .map((suffix) -> value / suffix.getValue() + suffix.getKey())
            .orElseThrow();
    }
}
