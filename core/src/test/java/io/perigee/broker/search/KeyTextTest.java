package io.perigee.broker.search;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Random;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KeyTextTest
{
    /** Pairs that differ in one bit, of which only the first are letters of ASCII. */
    private static final String ALPHABET = "aA@`[{\u00e4\u00c4";

    private final Random random = new Random(1);

    @Test
    void shouldAgreeWithASearchInStrings()
    {
        for (int i = 0; i < 10_000; i++)
        {
            final String text = text(random.nextInt(4));
            final String key = text(random.nextInt(30));

            assertEquals(key.replace('A', 'a').contains(text.replace('A', 'a')), isIn(text, key), text + " in " + key);
        }
    }

    @Test
    void shouldFindTheLongestText()
    {
        assertTrue(isIn("a".repeat(63) + "z", "A".repeat(100) + "Z"));
        assertFalse(isIn("a".repeat(64), "a".repeat(63)));
    }

    private String text(final int length)
    {
        return random.ints(length, 0, ALPHABET.length()).mapToObj((i) -> ALPHABET.substring(i, i + 1))
            .collect(Collectors.joining());
    }

    private static boolean isIn(final String text, final String key)
    {
        final UnsafeBuffer textBytes = new UnsafeBuffer(text.getBytes(UTF_8));
        final UnsafeBuffer keyBytes = new UnsafeBuffer(key.getBytes(UTF_8));

        return new KeyText(textBytes, textBytes.capacity()).isIn(keyBytes, 0, keyBytes.capacity());
    }
}
