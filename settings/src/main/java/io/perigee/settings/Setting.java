package io.perigee.settings;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A setting, declared once as a public constant of the context that it belongs to: name, default, bounds and meaning.
 * Defaults and bounds of sizes and durations are given as an operator writes them: {@code 64k}, {@code 200ms}.
 *
 * @param <T> of its values: sizes are in bytes, durations in nanoseconds.
 */
public final class Setting<T>
{
    /**
     * Reads a text. A warning is a predicate, whose subject is the name of the setting.
     *
     * @param <T> of the value.
     */
    private interface Parser<T>
    {
        T parse(String text, Consumer<String> warnings);
    }

    /** Why a text is no value, as such a predicate. */
    static final class Flaw extends IllegalArgumentException
    {
        private static final long serialVersionUID = 1L;

        Flaw(final String predicate)
        {
            super(predicate);
        }
    }

    private static final Parser<String> SECRET = TypedText::secret;

    private final String name;
    private final T defaultValue;
    private final String meaning;
    private final String expected;
    private final Predicate<T> isValid;
    private final Parser<T> parser;
    private final Function<T, String> printer;
    private Unit unit = Unit.ONE;
    private Setting<T> fallback;
    private Supplier<String> inheritedText = () -> null;

    private Setting(
        final String name,
        final T defaultValue,
        final String meaning,
        final String expected,
        final Predicate<T> isValid,
        final Parser<T> parser,
        final Function<T, String> printer)
    {
        this.name = name;
        this.defaultValue = defaultValue;
        this.meaning = meaning;
        this.expected = expected;
        this.isValid = isValid;
        this.parser = parser;
        this.printer = printer;
    }

    /** How many of something. */
    public static Setting<Integer> count(
        final String name, final int defaultValue, final int min, final int max, final String meaning)
    {
        return number(name, Unit.ONE, Math::toIntExact,
            Integer.toString(defaultValue), Integer.toString(min), Integer.toString(max), meaning);
    }

    /** A share from 1 to 100, with or without its sign. */
    public static Setting<Integer> percent(final String name, final int defaultValue, final String meaning)
    {
        final Setting<Integer> count = count(name, defaultValue, 1, 100, meaning);
        return new Setting<>(name, defaultValue, meaning, "a percentage from 1 to 100", count.isValid,
            (text, warnings) -> count.parser.parse(TypedText.unquote(text).replaceFirst("%$", ""), warnings),
            count.printer);
    }

    /** Bytes, less than 2 GiB. */
    public static Setting<Integer> size(
        final String name, final String defaultText, final String min, final String max, final String meaning)
    {
        return number(name, Unit.BYTE, Math::toIntExact, defaultText, min, max, meaning);
    }

    /** Bytes, of which there may be many. */
    public static Setting<Long> longSize(
        final String name, final String defaultText, final String min, final String max, final String meaning)
    {
        return number(name, Unit.BYTE, Long::valueOf, defaultText, min, max, meaning);
    }

    /** Bytes or entries of something that is addressed with a mask. */
    public static Setting<Integer> powerOfTwo(
        final String name, final String defaultText, final String min, final String max, final String meaning)
    {
        final Setting<Integer> size = size(name, defaultText, min, max, meaning);
        return new Setting<>(name, size.defaultValue, meaning, "a power of two from " + min + " to " + max,
            size.isValid.and((value) -> 1 == Integer.bitCount(value)), size.parser, size.printer).in(Unit.BYTE);
    }

    /** A time in nanoseconds. */
    public static Setting<Long> duration(
        final String name, final String defaultText, final String min, final String max, final String meaning)
    {
        return number(name, Unit.NANOSECOND, Long::valueOf, defaultText, min, max, meaning);
    }

    /** Times in nanoseconds, separated by blanks. */
    public static Setting<List<Long>> durations(
        final String name, final String defaultText, final String min, final String max, final String meaning)
    {
        final Setting<Long> one = duration(name, min, min, max, meaning);
        final Function<String, List<Long>> parser = (text) ->
            Arrays.stream(TypedText.unquote(text).split("[\\s\\h,;]+(?=[+.\\d]|$)"))
                .map(Unit.NANOSECOND::parse).toList();
        return new Setting<>(name, parser.apply(defaultText), meaning,
            "durations from " + min + " to " + max + ", separated by blanks",
            (values) -> !values.isEmpty() && values.stream().allMatch(one.isValid),
            (text, warnings) -> parser.apply(text),
            (values) -> values.stream().map(one.printer).collect(Collectors.joining(" "))).in(Unit.NANOSECOND);
    }

    /** A constant of an enum, written in lower case. */
    public static <E extends Enum<E>> Setting<E> choice(
        final String name, final E defaultValue, final String meaning)
    {
        final Class<E> type = defaultValue.getDeclaringClass();
        final String names = Arrays.stream(type.getEnumConstants()).map(Enum::name).collect(Collectors.joining(", "));
        return new Setting<>(name, defaultValue, meaning, "one of " + names.toLowerCase(Locale.ROOT), (value) -> true,
            (text, warnings) -> Enum.valueOf(type, TypedText.unquote(text).toUpperCase(Locale.ROOT)),
            (value) -> value.name().toLowerCase(Locale.ROOT));
    }

    /** Any text; an empty one if it is not set. */
    public static Setting<String> text(final String name, final String defaultValue, final String meaning)
    {
        return text(name, defaultValue, (value) -> true, "a text", meaning);
    }

    /**
     * A text that not every value is valid for.
     *
     * @param expected what the value must be, for error messages.
     */
    public static Setting<String> text(
        final String name,
        final String defaultValue,
        final Predicate<String> isValid,
        final String expected,
        final String meaning)
    {
        return new Setting<>(name, defaultValue, meaning, expected, isValid, TypedText::text, (value) -> value);
    }

    /** Texts with commas between them; semicolons and blanks separate them, too. */
    public static Setting<String> list(final String name, final String defaultValue, final String meaning)
    {
        return new Setting<>(name, defaultValue, meaning, "a list", (value) -> true,
            (text, warnings) -> TypedText.list(TypedText.text(text, warnings)), (value) -> value);
    }

    /** A text that is not printed; an empty one if it is not set. */
    public static Setting<String> secret(final String name, final String meaning)
    {
        return new Setting<>(name, "", meaning, "a text", (value) -> true, SECRET,
            (value) -> value.isEmpty() ? "" : "***");
    }

    /** A file or directory. */
    public static Setting<Path> path(final String name, final String defaultText, final String meaning)
    {
        return new Setting<>(name, Path.of(defaultText), meaning, "a path", (value) -> !value.toString().isEmpty(),
            TypedText::path, Path::toString);
    }

    /** A file or directory as a text; an empty one if it is not set. */
    public static Setting<String> optionalPath(final String name, final String meaning)
    {
        return new Setting<>(name, "", meaning, "a path", (value) -> true,
            (text, warnings) -> TypedText.path(text, warnings).toString(), (value) -> value);
    }

    /** A value that programs and tests may set and operators cannot: it has no name. */
    public static <T> Setting<T> internal(final T defaultValue)
    {
        return new Setting<>(null, defaultValue, null, null, (value) -> true, null, String::valueOf);
    }

    private static <N extends Number> Setting<N> number(
        final String name,
        final Unit unit,
        final LongFunction<N> type,
        final String defaultText,
        final String min,
        final String max,
        final String meaning)
    {
        final long lowest = unit.parse(min);
        final long highest = unit.parse(max);
        final NumberParser numbers = new NumberParser(name, unit, unit.parse(defaultText), lowest, highest);
        return new Setting<N>(name, type.apply(numbers.defaultValue()), meaning,
            unit.quantity() + " from " + min + " to " + max,
            (value) -> value.longValue() >= lowest && value.longValue() <= highest,
            (text, warnings) -> type.apply(numbers.parse(text, warnings)),
            (value) -> unit.format(value.longValue())).in(unit);
    }

    private Setting<T> in(final Unit valueUnit)
    {
        unit = valueUnit;
        return this;
    }

    /** The same setting, which rejects each {@linkplain Unit#checkUnambiguous ambiguous text}. */
    public Setting<T> unambiguous()
    {
        final Parser<T> checking = (text, warnings) ->
        {
            unit.checkUnambiguous(TypedText.unquote(text));
            return parser.parse(text, warnings);
        };
        return new Setting<>(name, defaultValue, meaning, expected, isValid, checking, printer).in(unit);
    }

    /** The same setting, which reads the system property of a more general one unless its own is set. */
    public Setting<T> orElse(final Setting<T> general)
    {
        final Setting<T> special = new Setting<>(name, defaultValue, meaning, expected, isValid, parser, printer);
        special.fallback = general;
        return special.in(unit);
    }

    /** The same setting, whose default is a text from elsewhere, such as a variable, unless that is null or blank. */
    public Setting<T> inheriting(final Supplier<String> text)
    {
        final Setting<T> heir = new Setting<>(name, defaultValue, meaning, expected, isValid, parser, printer);
        heir.inheritedText = text;
        return heir.in(unit);
    }

    /** Whether its value is not to be shown, and each of its characters counts. */
    public boolean isSecret()
    {
        return SECRET == parser;
    }

    /** Whether a system property has a value for it. */
    public boolean isConfigured()
    {
        return null != name && null != System.getProperty(name) || null != fallback && fallback.isConfigured();
    }

    /** Name of the system property, and of the key in a file; null if operators cannot set it. */
    public String name()
    {
        return name;
    }

    /** One or more sentences for the documentation. */
    public String meaning()
    {
        return meaning;
    }

    /** The default as an operator would write it. */
    public String defaultText()
    {
        return format(defaultValue);
    }

    /** A value as an operator would write it. */
    public String format(final T value)
    {
        return printer.apply(value);
    }

    /**
     * The value that an operator has written.
     *
     * @throws IllegalArgumentException if it is not valid, with a message for the operator.
     */
    public T parse(final String text)
    {
        return parse(text, SettingWarnings::log);
    }

    /**
     * The same with a receiver of warnings: sentences about a text that may not be read as it was meant.
     *
     * @throws IllegalArgumentException if it is not valid, with a message for the operator.
     */
    public T parse(final String text, final Consumer<String> warnings)
    {
        final T value;
        try
        {
            value = parser.parse(text, (predicate) -> warnings.accept(name + " " + predicate));
        }
        catch (final Flaw | Unit.Ambiguous flaw)
        {
            throw new IllegalArgumentException(name + " is " + text + ", which " + flaw.getMessage(), flaw);
        }
        catch (final ArithmeticException | IllegalArgumentException ex)
        {
            final boolean isForm = Unit.ONE != unit && ex instanceof NumberFormatException;
            throw new IllegalArgumentException(
                objection(TypedText.strip(text)) + (isForm ? ".  The units are " + unit.suffixes() : ""), ex);
        }
        check(value);

        return value;
    }

    void check(final T value)
    {
        if (!isValid.test(value))
        {
            throw new IllegalArgumentException(objection(format(value)));
        }
    }

    T defaultValue()
    {
        return defaultValue;
    }

    /** The value of the system property, else the default. */
    T configuredValue()
    {
        final String text = null == name ? null : System.getProperty(name);
        if (isConfigured())
        {
            return null != text ? parse(text) : fallback.configuredValue();
        }
        final String inherited = inheritedText.get();
        return null == inherited || inherited.isBlank() ? defaultValue : parse(inherited);
    }

    private String objection(final String text)
    {
        // Commands have their own default directories.
        return name + " is " + (text.isEmpty() ? "empty" : text) + ", but must be " + expected +
            (defaultValue instanceof Path || defaultText().isEmpty() ? "" : "; the default is " + defaultText());
    }

    @Override
    public String toString()
    {
        return name;
    }
}
