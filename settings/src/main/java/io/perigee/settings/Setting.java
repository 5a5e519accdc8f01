package io.perigee.settings;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A setting, declared once as a public constant of the context that it belongs to: name, default, bounds and meaning.
 * Defaults and bounds of sizes and durations are given as an operator writes them: {@code 64k}, {@code 200ms}.
 *
 * @param <T> of its values: sizes are in bytes, durations in nanoseconds.
 */
public final class Setting<T>
{
    private final String name;
    private final T defaultValue;
    private final String meaning;
    private final String expected;
    private final Predicate<T> isValid;
    private final Function<String, T> parser;
    private final Function<T, String> printer;

    private Setting(
        final String name,
        final T defaultValue,
        final String meaning,
        final String expected,
        final Predicate<T> isValid,
        final Function<String, T> parser,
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
            size.isValid.and((value) -> 1 == Integer.bitCount(value)), size.parser, size.printer);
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
        final Function<String, List<Long>> parser =
            (text) -> Arrays.stream(text.trim().split("[ ,]+(?=\\d)")).map(one.parser).toList();
        return new Setting<>(name, parser.apply(defaultText), meaning,
            "durations from " + min + " to " + max + ", separated by blanks",
            (values) -> !values.isEmpty() && values.stream().allMatch(one.isValid), parser,
            (values) -> values.stream().map(one.printer).collect(Collectors.joining(" ")));
    }

    /** A constant of an enum, written in lower case. */
    public static <E extends Enum<E>> Setting<E> choice(
        final String name, final E defaultValue, final String meaning)
    {
        final Class<E> type = defaultValue.getDeclaringClass();
        final String names = Arrays.stream(type.getEnumConstants()).map(Enum::name).collect(Collectors.joining(", "));
        return new Setting<>(name, defaultValue, meaning, "one of " + names.toLowerCase(Locale.ROOT), (value) -> true,
            (text) -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT)),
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
        return new Setting<>(name, defaultValue, meaning, expected, isValid, (text) -> text, (value) -> value);
    }

    /** A text that is not printed; an empty one if it is not set. */
    public static Setting<String> secret(final String name, final String meaning)
    {
        return new Setting<>(name, "", meaning, "a text", (value) -> true, (text) -> text,
            (value) -> value.isEmpty() ? "" : "***");
    }

    /** A file or directory. */
    public static Setting<Path> path(final String name, final String defaultText, final String meaning)
    {
        return new Setting<>(name, Path.of(defaultText), meaning, "a path", (value) -> !value.toString().isEmpty(),
            Path::of, Path::toString);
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
        return new Setting<>(name, type.apply(unit.parse(defaultText)), meaning,
            unit.quantity() + " from " + min + " to " + max,
            (value) -> value.longValue() >= lowest && value.longValue() <= highest,
            (text) -> type.apply(unit.parse(text)),
            (value) -> unit.format(value.longValue()));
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
        final T value;
        try
        {
            value = parser.apply(text);
        }
        catch (final ArithmeticException | IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(objection(text), ex);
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

    /** The value of the system property, else the default. */
    T configuredValue()
    {
        final String text = null == name ? null : System.getProperty(name);
        return null == text ? defaultValue : parse(text);
    }

    private String objection(final String text)
    {
        return name + " is " + (text.isEmpty() ? "empty" : text) + ", but must be " + expected +
            "; the default is " + defaultText();
    }

    @Override
    public String toString()
    {
        return name;
    }
}
