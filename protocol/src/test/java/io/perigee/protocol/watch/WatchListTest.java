package io.perigee.protocol.watch;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

class WatchListTest
{
    private static final List<String> PARTS = List.of("a", "b.", ".", " ", "株", "EURUSD.", "\uD83D\uDCC8");

    private final SplittableRandom random = new SplittableRandom(54);

    @Test
    void shouldAcceptExactlyTheTextsOfTheSyntax()
    {
        for (int i = 0; i < 3000; i++)
        {
            final String text = text(List.of("a", ".", ">", "*", " ", "株"));
            assertEquals(
                text.matches("(([^>*.]*|\\*)\\.)*([^>*.]*\\*?|>)") && !text.isEmpty(),
                null == KeyPattern.defect(text), text);
        }

        List.of("**", "*x", "a*b", "a*.b", "a*.>", "fx.**", "*>", "*.".repeat(8) + "a")
            .forEach((text) -> assertNotNull(KeyPattern.defect(text), text));
        assertNull(KeyPattern.defect("*.".repeat(8) + ">"));
        assertNull(KeyPattern.defect("株".repeat(85)));
        assertNotNull(KeyPattern.defect("株".repeat(85) + "a"));
        assertNotNull(KeyPattern.defect("\uD83D"));
        assertThrows(IllegalArgumentException.class, () -> KeyPattern.parse(null));
    }

    @Test
    void shouldMatchLikeAComparisonWithEachPatternWhileItGrowsAndShrinks()
    {
        final WatchList<WatchedPattern> list = new WatchList<>();
        final Map<String, Integer> expected = new LinkedHashMap<>();
        for (int number = 1; number < 2500; number++)
        {
            final String stem = text(PARTS);
            final String text = stem.isEmpty() || stem.endsWith(".") && random.nextBoolean() ? stem + ">" : stem;
            if (expected.isEmpty() || random.nextInt(10) < (number % 1000 < 600 ? 9 : 1))
            {
                assertEquals(null == expected.putIfAbsent(text, Math.min(number, since(expected, text))),
                    list.add(new WatchedPattern(KeyPattern.parse(text), number)));
            }
            else
            {
                final String removed = List.copyOf(expected.keySet()).get(random.nextInt(expected.size()));
                assertEquals(expected.remove(removed), list.remove(KeyPattern.parse(removed)).since());
            }

            final String key = text(PARTS);
            final byte[] bytes = ("." + key + ".".repeat(number % 9)).getBytes(UTF_8);
            assertEquals(since(expected, key), list.since(new UnsafeBuffer(bytes), 1, key.getBytes(UTF_8).length), key);
        }

        assertEquals(List.copyOf(expected.keySet()),
            Stream.iterate(list.after(null), Objects::nonNull, list::after).map(KeyPattern::toString).toList());
    }

    @Test
    void shouldMatchStarsLikeRegularExpressionsWhileItGrowsAndShrinks()
    {
        final WatchList<WatchedPattern> list = new WatchList<>();
        final Map<String, Pattern> expected = new LinkedHashMap<>();
        final List<String> literals = List.of("a", "ab", "", "株", "EURUSD-forward", "EURUSD");
        final List<String> parts = List.of("a", "ab", "", "株", "EURUSD-forward", "*", "*", "*");
        final List<String> ends = List.of("a", "ab", "*", ">", "a*", "EUR*", "EURUSD-f*", "株*");
        for (int round = 0; round < 4_000; round++)
        {
            final String text = dotted(parts) + ends.get(random.nextInt(ends.size()));
            if (expected.isEmpty() || random.nextInt(10) < (round % 400 < 150 ? 9 : 1))
            {
                assertEquals(null == expected.putIfAbsent(text, regexOf(text)),
                    list.add(new WatchedPattern(KeyPattern.parse(text), 1)));
            }
            else
            {
                final String removed = List.copyOf(expected.keySet()).get(random.nextInt(expected.size()));
                expected.remove(removed);
                assertEquals(removed, list.remove(KeyPattern.parse(removed)).toString());
                assertNull(list.remove(KeyPattern.parse(removed)));
            }

            final String key = dotted(literals) + literals.get(random.nextInt(literals.size())) +
                (0 == round % 50 ? "x".repeat(300) : "");
            final List<String> matched = new ArrayList<>();
            list.anyMatch(new UnsafeBuffer(("." + key + ".".repeat(round % 9)).getBytes(UTF_8)), 1,
                key.getBytes(UTF_8).length, (pattern) -> !matched.add(pattern.toString()));
            assertEquals(expected.keySet().stream().filter((it) -> expected.get(it).matcher(key).matches()).sorted()
                .toList(), matched.stream().sorted().toList(), key);
            assertEquals(expected.size(), list.size());
        }
    }

    @ParameterizedTest
    @CsvSource({"fx.*.USD, fx.EUR.USD, true", "fx.>, fx.*.USD, true", "*.*, fx.E*, true", "fx.E*, fx.EUR*, true",
        "*.>, fx.*.>, true", "fx.*.USD, fx.EUR.*, false", "fx.*, fx.>, false", "fx.EUR*, fx.*, false",
        "fx.a.>, fx.*.>, false", "fx.*., fx.EUR.>, false"})
    void shouldCoverOnlyPatternsWithFewerKeys(final String wider, final String narrower, final boolean covers)
    {
        final WatchList<WatchedPattern> list = new WatchList<>();
        list.add(new WatchedPattern(KeyPattern.parse(wider), 1));

        assertEquals(covers ? 1 : WatchList.NEVER, list.coveredSince(KeyPattern.parse(narrower)));
    }

    private static Pattern regexOf(final String pattern)
    {
        return Pattern.compile(
            pattern.replace(".", "[.]").replaceAll("(^|])\\*", "$1[^.]+").replace("*", "[^.]*").replace(">", ".*"));
    }

    private String dotted(final List<String> parts)
    {
        return random.ints(random.nextInt(4), 0, parts.size()).mapToObj((i) -> parts.get(i) + ".")
            .collect(Collectors.joining());
    }

    private static int since(final Map<String, Integer> patterns, final String key)
    {
        return patterns.keySet().stream()
            .filter((text) -> text.endsWith(">") ? key.regionMatches(0, text, 0, text.length() - 1) : key.equals(text))
            .mapToInt(patterns::get).min().orElse(WatchList.NEVER);
    }

    private String text(final List<String> parts)
    {
        final int count = 0 == random.nextInt(300) ? 0 : 1 + random.nextInt(4);
        return random.ints(count, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
    }
}
