package io.perigee.settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UnitTest
{
    @ParameterizedTest
    @CsvSource({"NANOSECOND, 7d, 168h", "NANOSECOND, 5m, 300s", "NANOSECOND, 2 Minutes, 120s", "NANOSECOND, 1 day, 24h",
        "NANOSECOND, 250 millis, 250ms", "BYTE, 10GB, 10g", "BYTE, 64 MiB, 64m", "BYTE, 2T, 2048g", "BYTE, 512b, 512"})
    void shouldReadTheUnitsOfHocon(final Unit unit, final String text, final String printed)
    {
        assertEquals(printed, unit.format(unit.parse(text)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"NANOSECOND|1.5h|5400s", "NANOSECOND|.5s|500ms", "NANOSECOND|3 hrs|3h",
        "NANOSECOND|7\u00b5s|7us", "NANOSECOND|2\u00a0ms|2ms", "BYTE|0.1k|102", "BYTE|1,048,576|1m",
        "ONE|10_000|10000", "ONE|1e4|10000", "ONE|8.0|8", "ONE|+5|5"})
    void shouldReadNumbersAsPeopleWriteThem(final Unit unit, final String text, final String printed)
    {
        assertEquals(printed, unit.format(unit.parse(text)));
    }

    @Test
    void shouldGiveOnlyAPlainNumberTheUnitOfItsCaller()
    {
        assertEquals(30_000_000_000L, Unit.NANOSECOND.parse("30", "s"));
        assertEquals(30_000_000L, Unit.NANOSECOND.parse("30ms", "s"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadEachSpellingOfADuration(final long seed)
    {
        final Random random = new Random(seed);
        final String[] blanks = {"", " ", "\t", "\u00a0"};
        final TimeUnit[] units = TimeUnit.values();
        final String[] suffixes = {"ns", "us", "ms", "s", "m", "h", "d"};
        for (int i = 0; i < 1_000; i++)
        {
            final int unit = 1 + random.nextInt(units.length - 1);
            final int tenths = random.nextInt(100_000);
            final String suffix = random.nextBoolean() ? suffixes[unit] : units[unit].name();
            final String text = blanks[random.nextInt(4)] + "0".repeat(random.nextInt(3)) + tenths / 10 + "." +
                tenths % 10 + blanks[random.nextInt(4)] + suffix + blanks[random.nextInt(4)];
            assertEquals(units[unit].toNanos(1) / 10 * tenths, Unit.NANOSECOND.parse(text), text + ", seed " + seed);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadOrRejectAnyText(final long seed)
    {
        final Random random = new Random(seed);
        final String alphabet = "0123456789019.,_+-eE smhdkgiB\u00a0\uff11";
        int readCount = 0;
        for (int i = 0; i < 5_000; i++)
        {
            final StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(7), 0, alphabet.length()).forEach((at) -> text.append(alphabet.charAt(at)));
            final Unit unit = Unit.values()[random.nextInt(Unit.values().length)];
            final long value;
            try
            {
                value = unit.parse(text.toString());
            }
            catch (final ArithmeticException | NumberFormatException ignore)
            {
                continue;
            }
            assertEquals(value, unit.parse(unit.format(value)), text + ", seed " + seed);
            readCount++;
        }
        assertTrue(readCount > 100, "seed " + seed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10", "m", "1,5h", "1,500s", "0.5ns", "1e999s", "1 0s",
        "3 weeks", "5MiB", "999999999d"})
    void shouldRejectWhatIsNoDuration(final String text)
    {
        assertThrows(RuntimeException.class, () -> Unit.NANOSECOND.parse(text));
    }

    @Test
    void shouldReadDurationsWithBlanksOrCommas()
    {
        final Setting<?> levels = Setting.durations("levels", "1s", "1ms", "24h", "");

        assertEquals(levels.parse("1s 60s 2h"), levels.parse("1 second,1m, 2 hours"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReadWhatItPrints(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 1_000; i++)
        {
            final Unit unit = Unit.values()[random.nextInt(Unit.values().length)];
            final long factor = (long)Math.pow(random.nextBoolean() ? 10 : 2, random.nextInt(16));
            final long value = random.nextInt(1_000) * factor;
            assertEquals(value, unit.parse(unit.format(value)), "seed " + seed);
        }
    }
}
