package io.perigee.perf.scenario;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.perigee.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PeerPartTest
{
    @Test
    void shouldCallTheSettersOfItsOwnPart()
    {
        final MediaDriver.Context driver =
            apply("peer.archive.other=1\npeer.driver.mtuLength=4096\npeer.driver.threadingMode=INVOKER");

        assertEquals(4096, driver.mtuLength());
        assertEquals(ThreadingMode.INVOKER, driver.threadingMode());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        peer.driver.mtuLenght=1     | peer.driver.mtuLenght is unknown to the peer
        peer.driver.errorHandler=a  | peer.driver.errorHandler is unknown to the peer
        peer.driver.mtuLength=4k    | write a valid int, without a unit
        peer.driver.mtuLength=      | write a valid int, without a unit
        """)
    void shouldNameASettingThatWouldHaveNoEffect(final String line, final String sentence)
    {
        final String message = assertThrows(RunException.class, () -> apply(line)).getMessage();

        assertTrue(message.contains(sentence), message);
    }

    private static MediaDriver.Context apply(final String lines)
    {
        return PeerPart.DRIVER.applyTo(
            new MediaDriver.Context(), new LoadSettings().with(LoadKey.PEER_SETTINGS, lines));
    }
}
