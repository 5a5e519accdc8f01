package io.perigee.transport.aeron.doorbell;

import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WireTest
{
    private static final long FOREVER_MS = 60_000;
    private static final int PIPE_CAPACITY = 64 * 1024;

    private final FifoDoorbell doorbell = new FifoDoorbell(() -> false);
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(doorbell));
    @TempDir
    private Path directory;
    private WireListener listener;

    @BeforeEach
    void listen()
    {
        listener = WireListener.tryListen(directory.toString(), 1, doorbell);
        opened.add(listener);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(opened);
    }

    @Test
    void shouldNotBlockOnAClientThatNeverReadsOrHasEnded()
    {
        final Wire client = connect();
        final Wire broker = listener.find(client.token());
        assertTrue(client.tryComplete());
        for (int i = 0; i < 5_000; i++)
        {
            client.announceSleep(true);
            broker.ring(1);
        }
        assertTrue(broker.isOpen());

        client.announceSleep(true);
        client.close();
        broker.ring(1);

        assertFalse(broker.isOpen());
    }

    @Test
    void shouldRefuseAWireBeyondTheLimitAndReuseTheSlotOfAnEndedOne()
    {
        final Wire first = connect();
        assertTrue(first.tryComplete());
        final Wire second = connect();
        assertFalse(second.tryComplete());
        assertNull(listener.find(second.token()));

        first.close();

        assertTrue(connect().tryComplete());
    }

    @Test
    void shouldRingFromAnInterruptedThread()
    {
        final Wire client = connect();
        assertTrue(client.tryComplete() && doorbell.tryArm());

        Thread.currentThread().interrupt();
        client.ring(1);

        assertTrue(Thread.interrupted());
        assertTrue(doorbell.await(FOREVER_MS));
        assertTrue(client.isOpen());
    }

    @Test
    void shouldKeepARingOfThisProcessThatComesBeforeTheWait()
    {
        assertTrue(doorbell.tryArm());

        doorbell.ring();

        assertFalse(doorbell.await(FOREVER_MS));
    }

    @Test
    void shouldEndEachWaitAtItsTimeoutEvenAfterALongerOne()
    {
        final Wire client = connect();
        assertTrue(client.tryComplete());
        for (int i = 0; i < 50; i++)
        {
            assertTrue(doorbell.tryArm());
            client.ring(1);
            assertTrue(doorbell.await(FOREVER_MS));
            assertFalse(doorbell.await(1));
        }
    }

    @Test
    void shouldNotRingForARehearsal()
    {
        final Wire client = connect();
        assertTrue(client.tryComplete());

        for (int frame = 0; frame < 5_000; frame++)
        {
            client.ring(frame);
        }

        assertFalse(doorbell.await(1));
    }

    @Test
    void shouldNotFillThePipeWithRingsThatNoWaitFollows()
    {
        final Wire client = connect();
        assertTrue(client.tryComplete());
        for (int i = 0; i < PIPE_CAPACITY / 2 + 1; i++)
        {
            assertTrue(doorbell.tryArm());
            client.ring(1);
            client.ring(1);
            doorbell.ring();
            doorbell.ring();
            doorbell.disarm();
        }

        assertTrue(doorbell.tryArm());
        assertFalse(doorbell.await(1));
    }

    @Test
    void shouldEndAWaitWhenItIsClosed() throws InterruptedException
    {
        assertTrue(doorbell.tryArm());
        final Thread sleeper = new Thread(() -> doorbell.await(FOREVER_MS));
        sleeper.start();

        doorbell.close();

        sleeper.join();
        assertFalse(doorbell.tryArm());
    }

    @Test
    void shouldSleepAndWakeWithoutAPipe()
    {
        try (FifoDoorbell alone = new FifoDoorbell(() -> false))
        {
            assertTrue(alone.tryArm());

            alone.ring();

            assertFalse(alone.await(FOREVER_MS));
        }
    }

    @Test
    void shouldNotConnectIfThePipeIsAPlainFile() throws IOException
    {
        Files.delete(directory.resolve(Wire.FIFO_FILE));
        Files.createFile(directory.resolve(Wire.FIFO_FILE));

        assertNull(Wire.tryConnect(directory.toString()));
    }

    @Test
    void shouldDoWithoutASocketInALongPath() throws IOException
    {
        final String path = Files.createDirectory(directory.resolve("d".repeat(120))).toString();

        assertNull(WireListener.tryListen(path, 1, doorbell));
        assertFalse(Wire.isOffered(path));
    }

    private Wire connect()
    {
        final Wire wire = Wire.tryConnect(directory.toString());
        assertNotNull(wire);
        opened.add(wire);
        listener.accept();
        return wire;
    }
}
