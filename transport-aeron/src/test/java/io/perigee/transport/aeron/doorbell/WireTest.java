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

@Timeout(30)
class WireTest
{
    private static final long FOREVER_MS = 60_000;

    private final SelectorDoorbell doorbell = new SelectorDoorbell(() -> false);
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
            broker.ring();
        }
        assertTrue(broker.isOpen());

        client.announceSleep(true);
        client.close();
        broker.ring();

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
        client.ring();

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
