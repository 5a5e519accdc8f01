package io.perigee.settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Values that the parsers of 0.1 or 0.2 accepted.
 */
class FormerSpellingsTest
{
    private final Setting<Long> time = Setting.duration("time", "20ms", "0", "24h", "");

    @ParameterizedTest
    @ValueSource(strings = {"2e7", "2.0E7", "20000000.0", "20000000.5", "+20000000"})
    void shouldReadEveryFormOfPlainNanoseconds(final String text)
    {
        final List<String> warnings = new ArrayList<>();

        assertEquals(20_000_000L, time.parse(text, warnings::add));
        assertEquals(List.of("time has no unit, and is read as nanoseconds: write 20ms"), warnings);
    }

    @Test
    void shouldSayThatTheUnitIsMissing()
    {
        final String message = assertThrows(IllegalArgumentException.class, () -> time.parse("5000")).getMessage();

        assertTrue(message.startsWith("time is 5000, which has no unit: write 5us if it means nanoseconds"), message);
    }

    @Test
    void shouldReadSignsAndFractionsInAListOfDurations()
    {
        assertEquals(List.of(1_000_000_000L, 5_000_000_000L, 500_000_000L),
            Setting.durations("levels", "1s", "1ms", "1h", "").parse("1s +5s .5s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[::ffff:1.2.3.4]", "[64:ff9b::1.2.3.4]", "[fe80::1%eth0.5]"})
    void shouldKeepTheBracketsOfAnAddress(final String address)
    {
        assertEquals(address, Setting.list("addresses", "", "").parse(address));
    }
}
