package io.perigee.client;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TraceParentTest
{
    private static final String IDS = "-f123456789abcdef0000000000000002-00000000000000a3-";

    private final TraceParent parent = new TraceParent();

    @ParameterizedTest
    @ValueSource(strings = {"00" + IDS + "01", "01" + IDS + "01", "cc" + IDS + "01-later"})
    void shouldParseTheFieldsOfAnyVersion(final String header)
    {
        assertTrue(parent.parse(header));

        assertEquals(0xF123_4567_89AB_CDEFL, parent.traceIdHigh());
        assertEquals(2, parent.traceIdLow());
        assertEquals(0xA3, parent.parentId());
        assertEquals(TraceParent.SAMPLED, parent.flags());
        assertEquals("00" + IDS + "01", parent.toString());
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {
        "ff" + IDS + "01", "00" + IDS + "01-later", "01" + IDS + "012", "00" + IDS + "0A", "00" + IDS + "1",
        "00-00000000000000000000000000000000-00000000000000a3-01",
        "00-f123456789abcdef0000000000000002-0000000000000000-01",
        "00-f123456789abcdef0000000000000002_00000000000000a3-01"})
    void shouldKeepItsFieldsAfterAHeaderThatIsNotValid(final String header)
    {
        final String before = parent.set(4, 5, 6, 0).toString();

        assertFalse(parent.parse(header));
        assertEquals(before, parent.toString());
    }

    @Test
    void shouldRefuseIdsOfZero()
    {
        assertThrows(IllegalArgumentException.class, () -> parent.set(0, 0, 1, 0));
        assertThrows(IllegalStateException.class, () -> parent.writeTo(new OutgoingMessage()));
    }
}
