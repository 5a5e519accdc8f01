package io.perigee.settings;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a number counts, with the suffixes that it is written with. Settings, options and scenarios share this parser.
 */
public enum Unit
{
    ONE("a number", "", Map.of("", 1L), Map.of()),
    BYTE("a size", "k, m, g and t",
        Map.of("", 1L, "k", 1L << 10, "m", 1L << 20, "g", 1L << 30),
        Map.of(
            "b|bytes?", 1L, "ki?b|ki|ki(bi|lo)bytes?", 1L << 10, "mi?b|mi|me(bi|ga)bytes?", 1L << 20,
            "gi?b|gi|gi(bi|ga)bytes?", 1L << 30, "ti?b?|te(bi|ra)bytes?", 1L << 40)),
    NANOSECOND("a duration", "ns, us, ms, s, m, h and d",
        Map.of("ns", 1L, "us", 1_000L, "ms", 1_000_000L, "s", 1_000_000_000L, "h", 3_600_000_000_000L),
        Map.of(
            "nano(s|seconds?)?", 1L, "[\u00b5\u03bc]s|micro(s|seconds?)?", 1_000L,
            "msecs?|milli(s|seconds?)?", 1_000_000L, "sec(ond)?s?", 1_000_000_000L,
            "m|min(ute)?s?", 60_000_000_000L, "h(ou)?rs?", 3_600_000_000_000L, "d|days?", 86_400_000_000_000L));

    /** A text with two plausible readings. The message is a predicate that lacks its subject. */
    public static final class Ambiguous extends NumberFormatException
    {
        private static final long serialVersionUID = 1L;

        private Ambiguous(final String predicate)
        {
            super(predicate);
        }
    }

    private static final String ZERO = "0";
    private static final String MONTHS = "may mean minutes or months: write min for minutes, or days such as 90d";
    private static final String THOUSANDS =
        "may mean thousands or a fraction: leave out the point, or write a fraction with fewer digits";
    private static final Pattern GROUP_OR_FRACTION = Pattern.compile("\\+?[1-9]\\d{0,2}\\.\\d{3}");
    /** Commas group digits only where no suffix follows: 1,500s may be one and a half seconds. */
    private static final Pattern FORM = Pattern.compile(
        "([+-]?(?:[1-9]\\d{0,2}(?:,\\d{3}){1,6}$|(?:\\p{Nd}[\\p{Nd}_]*(?:\\.\\d*)?|\\.\\d+)(?:[eE][+-]?\\d{1,2})?))" +
        "\\h*(\\p{L}*)");

    private final String quantity;
    private final String suffixes;
    private final Map<String, Long> factors;
    /** Patterns of suffixes that are read, but not printed. */
    private final Map<String, Long> synonyms;

    Unit(
        final String quantity, final String suffixes, final Map<String, Long> factors, final Map<String, Long> synonyms)
    {
        this.quantity = quantity;
        this.suffixes = suffixes;
        this.factors = factors;
        this.synonyms = synonyms;
    }

    String quantity()
    {
        return quantity;
    }

    /** The usual suffixes, for a message. */
    String suffixes()
    {
        return suffixes;
    }

    /** Throws an {@link ArithmeticException} or {@link NumberFormatException} if the text is no such quantity. */
    public long parse(final String text)
    {
        return parse(text, "");
    }

    /**
     * The same where a number alone has a unit.
     *
     * @param plainSuffix of a number that has none, such as {@code s}.
     */
    public long parse(final String text, final String plainSuffix)
    {
        final Matcher parts = FORM.matcher(TypedText.strip(text));
        if (!parts.matches())
        {
            throw new NumberFormatException(text);
        }
        if (NANOSECOND == this && "M".equals(parts.group(2)))
        {
            throw new Ambiguous(MONTHS);
        }
        if (parts.group(2).isEmpty() && plainSuffix.isEmpty() && GROUP_OR_FRACTION.matcher(parts.group(1)).matches())
        {
            throw new Ambiguous(THOUSANDS);
        }
        final BigDecimal number = new BigDecimal(parts.group(1).replaceAll("[_,]", ""));
        if (0 == number.signum() && parts.group(2).isEmpty())
        {
            return 0;
        }
        final long factor = factor(parts.group(2).isEmpty() ? plainSuffix : parts.group(2).toLowerCase(Locale.ROOT));
        final BigDecimal value = number.multiply(BigDecimal.valueOf(factor));

        // Few fractions of a power of two are whole: 0.1g is rounded.
        final boolean isRounded = BYTE == this && factor > 1 && value.compareTo(BigDecimal.ONE) > 0;
        return (isRounded ? value.setScale(0, RoundingMode.DOWN) : value).longValueExact();
    }

    /**
     * Reject a text whose reading may be far too small, such as {@code 3m} or {@code 1.000g}. For values that decide
     * which messages are removed.
     *
     * @throws Ambiguous for such a text.
     */
    public void checkUnambiguous(final String text)
    {
        final Matcher parts = FORM.matcher(TypedText.strip(text));
        if (parts.matches() && GROUP_OR_FRACTION.matcher(parts.group(1)).matches())
        {
            throw new Ambiguous(THOUSANDS);
        }
        if (parts.matches() && NANOSECOND == this && "m".equals(parts.group(2)) && 0 != parse(text))
        {
            throw new Ambiguous(MONTHS);
        }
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

    private long factor(final String suffix)
    {
        return factors.containsKey(suffix) ? factors.get(suffix) : synonyms.entrySet().stream()
            .filter((synonym) -> suffix.matches(synonym.getKey())).findAny()
            .orElseThrow(() -> new NumberFormatException(suffix)).getValue();
    }
}
