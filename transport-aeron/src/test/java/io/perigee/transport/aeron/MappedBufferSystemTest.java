package io.perigee.transport.aeron;

import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Interrupts, and handlers that are still in a frame when their stream or transport ends.
 */
@Tag("system")
@Timeout(60)
class MappedBufferSystemTest
{
    private static final long CONTENT = 0x1234_5678_9abcL;

    private final CompletableFuture<Long> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Long> read = new CompletableFuture<>();

    @ParameterizedTest
    @EnumSource(value = ChannelPreference.class, names = {"IPC", "UDP"})
    void shouldConnectAndCloseOnAnInterruptedThread(final ChannelPreference preference)
    {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (TransportPair pair = new TransportPair(preference).launch())
        {
            Thread.currentThread().interrupt();
            assertTrue(pair.connect(Lane.REQUEST).isConnected());
        }

        assertTrue(Thread.interrupted());
        assertEquals(Set.of(), Thread.getAllStackTraces().keySet().stream()
            .filter((thread) -> !before.contains(thread) && !"perigee-transport".equals(thread.getName()))
            .filter((thread) -> !thread.isDaemon()).collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @EnumSource(value = ChannelPreference.class, names = {"IPC", "UDP"})
    void shouldKeepAFrameReadableWhenTheTransportIsClosed(final ChannelPreference preference)
    {
        try (TransportPair pair = new TransportPair(preference).launch())
        {
            final long address = blockHandler(pair, pair.connect(Lane.REQUEST));
            pair.client.close();

            assertStillReadable(address);
        }
    }

    @Test
    void shouldKeepAFrameReadableWhenItsLinkIsClosed()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.IPC).launch())
        {
            final ClientLink bystander = pair.connect(Lane.DELIVERY);
            final ClientLink link = pair.connect(Lane.REQUEST);
            final long address = blockHandler(pair, link);
            link.close();
            pair.await("the connection is given up", () ->
            {
                pair.pollServer();
                return bystander.isClosed();
            });

            assertFalse(pair.connect(Lane.DELIVERY).isClosed());
            assertStillReadable(address);
        }
    }

    /** Returns the address of the frame. */
    private long blockHandler(final TransportPair pair, final ClientLink link)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[Long.BYTES]);
        frame.putLong(0, CONTENT);
        pair.recorder.isEcho = true;
        pair.await("sent", () -> link.offer(frame, 0, Long.BYTES, frame, 0, 0) > 0);
        pair.awaitFrames();

        final Thread reader = new Thread(() -> pair.await("received", () -> link.poll((from, buffer, offset, length) ->
        {
            entered.complete(buffer.addressOffset() + offset);
            released.join();
            read.complete(buffer.getLong(offset));
            return FrameAction.CONTINUE;
        }, 1) > 0));
        reader.setDaemon(true);
        reader.start();
        return entered.join();
    }

    /** The handler continues only if that cannot end the JVM. */
    private void assertStillReadable(final long address)
    {
        assertTrue(isMapped(address));
        released.complete(null);
        assertEquals(CONTENT, read.join());
    }

    private static boolean isMapped(final long address)
    {
        try
        {
            return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter((line) -> line.contains(".logbuffer")).map((line) -> line.split("[- ]"))
                .anyMatch((range) -> Long.parseLong(range[0], 16) <= address && address < Long.parseLong(range[1], 16));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
