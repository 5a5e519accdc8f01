package io.perigee.journal.log;

import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WindowReadersTest
{
    private static final int LENGTH = 64 * 1024;
    private static final int STEP = 4096;
    private static final long MAX_WAIT_NS = LENGTH * WindowReaders.WAIT_NS_PER_BYTE;
    private static final long TICK_NS = 1024;

    private final TailWindow window;
    private long nowNs;
    private long readerPosition = LENGTH;
    private long reserved = LENGTH;

    WindowReadersTest()
    {
        final SimulatedStorageIo storageIo = new SimulatedStorageIo();
        storageIo.createDirectories(LogFixture.DIRECTORY, true);
        window = TailWindow.create(storageIo, LogFixture.DIRECTORY.resolve("window"), LENGTH, 1, LENGTH);
        window.readers(new WindowReaders(window, () -> nowNs, () -> readerPosition));
        nowNs = TimeUnit.HOURS.toNanos(1);
    }

    @Test
    void shouldWaitOnceForAStuckReaderAndThenCacheForIt()
    {
        assertEquals(0, append(LENGTH));
        assertFalse(window.isCached(reserved));

        assertEquals(MAX_WAIT_NS, append(3 * LENGTH));
        assertTrue(window.isCached(reserved));

        assertEquals(0, append(20 * LENGTH));
        assertFalse(window.isCached(reserved));
    }

    @Test
    void shouldIgnoreAReaderThatRebuilds()
    {
        readerPosition = LENGTH - 8;

        assertEquals(0, append(3 * LENGTH));
        assertFalse(window.isCached(reserved));
    }

    @Test
    void shouldGiveASlowReaderAThirdOfTheTime()
    {
        append(LENGTH);
        final long startNs = nowNs;
        long waitedNs = 0;
        for (int i = 0; i < 1000; i++)
        {
            readerPosition = reserved - LENGTH;
            waitedNs += append(STEP);
        }

        assertEquals((nowNs - startNs) / 3.0, waitedNs, MAX_WAIT_NS);
    }

    /** Returns the time waited. */
    private long append(final int length)
    {
        long waitedNs = 0;
        for (final long end = reserved + length; reserved < end; reserved += STEP)
        {
            window.written(reserved);
            while (0 == window.reserve(reserved + STEP, reserved + STEP))
            {
                nowNs += TICK_NS;
                waitedNs += TICK_NS;
            }
            nowNs += 10 * TICK_NS;
        }
        return waitedNs;
    }
}
