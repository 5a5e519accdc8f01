package io.perigee.protocol.watch;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PatternTableTest
{
    private static final int SLOTS = 1024;

    private final SplittableRandom seeds = new SplittableRandom(1);

    @Test
    void shouldCallOnlyKeysWithTheSameMatchesAlike()
    {
        final SplittableRandom random = new SplittableRandom(1);
        int unequalCount = 0;
        for (int round = 0; round < 20_000; round++)
        {
            final String start = "a.bb.ccc.dddd.e.".substring(0, random.nextInt(17));
            final String one = start + "a.b".substring(random.nextInt(4));
            final String other = start + "b.a".substring(random.nextInt(4));
            final PatternTable<KeyPattern> table = new PatternTable<>(round);
            for (int i = random.nextInt(3); i >= 0; i--)
            {
                final String key = random.nextBoolean() ? one : other;
                table.put(0 == random.nextInt(5) ? KeyPattern.parse(key + "x".substring(key.isEmpty() ? 0 : 1)) :
                    KeyPattern.parse(key.substring(0, key.lastIndexOf('.', random.nextInt(20)) + 1) + ">"));
            }

            final UnsafeBuffer keys = new UnsafeBuffer(new byte[64]);
            keys.putStringWithoutLengthAscii(0, one + other);
            final boolean areAlike = table.areAlike(keys, 0, one.length(), one.length(), other.length());
            assertTrue(areAlike || !one.equals(other), "round " + round);
            if (areAlike)
            {
                assertEquals(matchesAt(table, keys, 0, one), matchesAt(table, keys, one.length(), other));
                unequalCount += one.equals(other) ? 0 : 1;
            }
        }
        assertTrue(unequalCount > 1_000, unequalCount + " unequal keys were alike");
    }

    private static List<KeyPattern> matchesAt(
        final PatternTable<KeyPattern> table, final UnsafeBuffer keys, final int offset, final String key)
    {
        return IntStream.range(0, table.match(keys, offset, key.length())).mapToObj(table::matched).toList();
    }

    @Test
    void shouldSpreadKeysThatCollideWithAnotherSeed()
    {
        final PatternTable<KeyPattern> known = new PatternTable<>(0);

        assertSpread(IntStream.iterate(0, (i) -> i + 1).mapToObj((i) -> new UnsafeBuffer(("k" + i).getBytes(UTF_8)))
            .filter((key) -> 0 == slot(known, key)).limit(128).toList());
    }

    /** The next word undoes what a flipped highest bit does to a product of 64 bits, whatever the factor is. */
    @Test
    void shouldSpreadKeysThatDifferInHighestBits()
    {
        assertSpread(IntStream.range(0, 128).mapToObj((bits) ->
        {
            final UnsafeBuffer key = new UnsafeBuffer(new byte[14 * Long.BYTES]);
            IntStream.range(0, 14).filter((word) -> 1 == (bits >> word / 2 & 1))
                .forEach((word) -> key.putLong(word * Long.BYTES, Long.MIN_VALUE | (long)(word % 2) << 31));
            return key;
        }).toList());
    }

    private void assertSpread(final List<UnsafeBuffer> keys)
    {
        for (int i = 0; i < 100; i++)
        {
            final PatternTable<KeyPattern> table = new PatternTable<>(seeds.nextLong());
            final long slots = keys.stream().mapToInt((key) -> slot(table, key)).distinct().count();
            assertTrue(slots > 3 * keys.size() / 4, slots + " slots");
        }
    }

    private static int slot(final PatternTable<KeyPattern> table, final UnsafeBuffer key)
    {
        return table.hash(key, 0, key.capacity()) & SLOTS - 1;
    }
}
