package io.perigee.transport.aeron;

import com.sun.management.ThreadMXBean;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class AllocationSystemTest
{
    private static final int ROUNDS = 50_000;
    /** What the measurement itself and a late compilation may take. */
    private static final long TOLERATED_BYTES = 20_000;

    private final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
    private final UnsafeBuffer empty = new UnsafeBuffer(new byte[0]);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[100]);
    private long received;

    @ParameterizedTest
    @EnumSource(value = ChannelPreference.class, names = {"IPC", "UDP"})
    void shouldEchoWithoutGarbage(final ChannelPreference preference)
    {
        assertNoGarbage(new TransportPair(preference));
    }

    @Test
    void shouldBundleEthernetsDatagramsWithoutGarbage()
    {
        final TransportPair pair = new TransportPair(ChannelPreference.UDP);
        pair.clientContext.set(AeronClientContext.UDP_MTU_LENGTH, 1408);
        assertNoGarbage(pair);
    }

    @Test
    void shouldEncryptWithoutGarbage(@TempDir final Path directory)
    {
        assertNoGarbage(new TransportPair(ChannelPreference.UDP).secure(directory));
    }

    @Test
    void shouldPollSocketsWithoutGarbageBeforeC2HasCompiledThem()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP))
        {
            pair.clientContext.set(AeronClientContext.UDP_THREADING, UdpThreading.INVOKER);
            final ClientLink link = pair.launch().connect(Lane.REQUEST);
            long least = Long.MAX_VALUE;
            for (int run = 0; run < 50; run++)
            {
                final long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < 10; i++)
                {
                    link.offer(frame, 0, 1, empty, 0, 0);
                    link.poll(TransportPair.IGNORE, 1);
                }
                least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            }

            assertEquals(0, least);
        }
    }

    private void assertNoGarbage(final TransportPair unlaunched)
    {
        try (TransportPair pair = unlaunched.launch())
        {
            final ClientLink link = pair.connect(Lane.REQUEST);
            pair.recorder.delegate = (from, buffer, offset, length) ->
            {
                if (from.tryClaim(length) < 0)
                {
                    return FrameAction.ABORT;
                }

                from.claimedBuffer().putBytes(from.claimedOffset(), buffer, offset, length);
                from.commit();
                return FrameAction.CONTINUE;
            };
            final FrameHandler count = (from, buffer, offset, length) ->
            {
                received++;
                return FrameAction.CONTINUE;
            };

            // Another kind of link makes the JVM compile the shared code again.
            long allocated = Long.MAX_VALUE;
            for (int run = 0; run < 5 && allocated >= TOLERATED_BYTES; run++)
            {
                final long before = threads.getCurrentThreadAllocatedBytes();
                echo(pair, link, count);
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }

            assertTrue(allocated < TOLERATED_BYTES, "allocated " + allocated + " bytes in " + ROUNDS + " rounds");
        }
    }

    private void echo(final TransportPair pair, final ClientLink link, final FrameHandler count)
    {
        received = 0;
        long sent = 0;
        while (received < ROUNDS)
        {
            final int length = frame.capacity() - (int)(sent % 61); // Unequal datagrams need padding.
            if (sent < ROUNDS && sent - received < 64 && link.offer(frame, 0, length, empty, 0, 0) > 0)
            {
                sent++;
            }

            pair.pollServer();
            link.hasUnread();
            link.poll(count, 16);
        }
    }
}
