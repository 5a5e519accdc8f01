package io.perigee.settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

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
    @ValueSource(strings = {"", "10", "m", "1.5h", "1 0s", "3 weeks", "5MiB", "999999999d"})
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
