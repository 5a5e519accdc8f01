package io.perigee.transport.aeron.driver;

import io.aeron.driver.CongestionControl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReceiverWindowsTest
{
    private static final int LENGTH = 1024 * 1024;
    private static final int QUIET_LENGTH = LENGTH / ReceiverWindows.QUIET_DIVISOR;
    private static final int TERM_LENGTH = 16 * 1024 * 1024;
    private static final int MTU_LENGTH = 1408;

    private final ReceiverWindows windows = new ReceiverWindows(LENGTH);
    private long nowNs;

    @Test
    void shouldGiveTheWholeWindowToTheOnlyBusyStreamUntilItIsQuiet()
    {
        final List<Sender> senders = open(4);
        final Sender busy = senders.get(0);
        assertEquals(QUIET_LENGTH, busy.limit);

        senders.get(1).send(100);
        assertEquals(LENGTH / 2, busy.sendAll());
        assertEquals(LENGTH, busy.sendAll());
        assertEquals(QUIET_LENGTH, senders.get(1).send(100));

        for (int i = 0; i < 6; i++)
        {
            nowNs += ReceiverWindows.HALF_LIFE_NS;
            busy.send(0);
        }
        assertEquals(QUIET_LENGTH, busy.send(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 9, 33, 200})
    void shouldBoundWhatManyStreamsHaveOnTheirWay(final int count)
    {
        final List<Sender> senders = open(count);
        for (int round = 0; round < 50; round++)
        {
            // Linux allows twice the buffer, which is four windows, and counts more than the bytes of a datagram.
            final long onTheWay = senders.stream().mapToLong((sender) -> sender.limit - sender.position).sum();
            assertTrue(onTheWay <= 3.5 * LENGTH, "round " + round + ": " + onTheWay);
            nowNs += ReceiverWindows.HALF_LIFE_NS / 4;
            senders.forEach(Sender::sendAll);
        }

        senders.forEach((sender) -> assertTrue(sender.sendAll() > LENGTH / count / 2));
        assertTrue(senders.stream().mapToLong(Sender::sendAll).sum() <= 2L * LENGTH);
    }

    @Test
    void shouldKeepAWindowBetweenOneDatagramAndHalfATerm()
    {
        final Sender shortTerms = new Sender(windows.open(0, "other", 128 * 1024, MTU_LENGTH, () -> true, nowNs));
        assertEquals(64 * 1024, shortTerms.sendAll());

        final List<Sender> senders = open(1000);
        assertEquals(MTU_LENGTH, senders.get(0).send(0));
        assertEquals(MTU_LENGTH, windows.shortestLength());

        senders.stream().skip(1).forEach((sender) -> sender.window.close());
        assertEquals(LENGTH, senders.get(0).sendAll());
        assertEquals(QUIET_LENGTH, windows.shortestLength());
    }

    @Test
    void shouldFitSixteenLoopbackStreamsIntoADefaultBufferWithoutStallingThem()
    {
        final int mtuLength = 8 * 1024;
        final ReceiverWindows small = new ReceiverWindows(104 * 1024);
        final List<Sender> senders =
            Stream.generate(() -> new Sender(small.open(0, "socket", TERM_LENGTH, mtuLength, () -> true, nowNs)))
                .limit(16).toList();
        assertTrue(senders.stream().mapToLong((sender) -> sender.send(0)).sum() <= 208 * 1024);

        final CongestionControl window = senders.get(0).window;
        assertTrue(CongestionControl.shouldForceStatusMessage(window.onTrackRebuild(nowNs, 64, 0, 64, 0, 64, false)));
        assertFalse(CongestionControl.shouldForceStatusMessage(window.onTrackRebuild(nowNs, 64, 64, 64, 0, 64, false)));
    }

    @Test
    void shouldReportASmallPartOfTheWindowUnlessTheSenderIsNear()
    {
        assertTrue(reportsEarly(true));
        assertFalse(reportsEarly(false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAskForTheConductorOnceWhenAReportIsDue(final boolean isFar)
    {
        windows.open(7, "socket", TERM_LENGTH, MTU_LENGTH, () -> isFar, 0);
        final ReceiverWindows.Window window = windows.find(7);
        window.onTrackRebuild(0, 0, 0, 0, 0, 0, false);
        windows.takeStatus();

        final long position = LongStream.iterate(0, (it) -> it + MTU_LENGTH).filter(window::takeDue).findFirst()
            .orElseThrow();
        assertFalse(window.takeDue(position + MTU_LENGTH));
        assertTrue(position > QUIET_LENGTH / 8 && position <= QUIET_LENGTH / 4 + MTU_LENGTH, "at " + position);
        window.onTrackRebuild(10_000_000, position, 0, position, 0, position, false);
        assertTrue(windows.takeStatus());
        assertFalse(window.takeDue(position + MTU_LENGTH));
        assertTrue(window.takeDue(position + LENGTH / 2));

        window.close();
        assertNull(windows.find(7));
    }

    private boolean reportsEarly(final boolean isFar)
    {
        final long position = LENGTH / 16;
        final CongestionControl window = windows.open(0, "to " + isFar, TERM_LENGTH, MTU_LENGTH, () -> isFar, 0);
        return CongestionControl.shouldForceStatusMessage(
            window.onTrackRebuild(10_000_000, position, 0, position, 0, position, false));
    }

    private List<Sender> open(final int count)
    {
        return Stream.generate(() -> new Sender(windows.open(0, "socket", TERM_LENGTH, MTU_LENGTH, () -> true, nowNs)))
            .limit(count).toList();
    }

    private final class Sender
    {
        private final CongestionControl window;
        private long position;
        private long limit;

        Sender(final CongestionControl window)
        {
            this.window = window;
            limit = window.initialWindowLength();
        }

        int sendAll()
        {
            return send(limit - position);
        }

        /** Returns the window after these bytes were consumed. */
        int send(final long length)
        {
            final long start = position;
            position += length;
            final int windowLength = CongestionControl.receiverWindowLength(
                window.onTrackRebuild(nowNs, start, start, position, start, position, false));
            limit = Math.max(limit, position + windowLength);
            return windowLength;
        }
    }
}
