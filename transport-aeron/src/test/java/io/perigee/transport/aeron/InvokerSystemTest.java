package io.perigee.transport.aeron;

import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A client over UDP without threads. */
@Tag("system")
@Timeout(60)
class InvokerSystemTest
{
    private final TransportPair pair = new TransportPair(ChannelPreference.UDP);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[1000]);
    private long sent;
    private long received;

    @BeforeEach
    void before()
    {
        pair.clientContext.set(AeronClientContext.UDP_THREADING, UdpThreading.INVOKER);
        pair.launch();
    }

    @AfterEach
    void after()
    {
        pair.close();
    }

    @Test
    void shouldEchoMoreThanItsBuffersWithoutAThread()
    {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        final ClientLink link = pair.connect(Lane.REQUEST);
        pair.recorder.delegate = (from, buffer, offset, length) ->
            from.offer(buffer, offset, length, buffer, 0, 0) < 0 ? FrameAction.ABORT : FrameAction.CONTINUE;

        pair.await("the echoes", () ->
        {
            frame.putLong(0, sent);
            sent += link.offer(frame, 0, frame.capacity(), frame, 0, 0) > 0 ? 1 : 0;
            pair.pollServer();
            link.poll((from, buffer, offset, length) ->
            {
                assertEquals(received++, buffer.getLong(offset));
                return FrameAction.CONTINUE;
            }, 16);
            return received >= 5000;
        });

        assertEquals(List.of(), Thread.getAllStackTraces().keySet().stream()
            .filter((thread) -> !before.contains(thread)).map(Thread::getName).toList());
        assertFalse(pair.client.doorbell().tryArm());
    }

    @Test
    void shouldSendABurstOfACallerThatNeverPolls()
    {
        final ClientLink link = pair.connect(Lane.REQUEST);
        for (int i = 0; i < 50; i++)
        {
            assertTrue(link.offer(frame, 0, 100, frame, 0, 0) > 0);
        }

        pair.await("all frames", () ->
        {
            pair.pollServer();
            return 50 == pair.recorder.frames.size();
        });
    }

    @Test
    void shouldConnectInAnInterruptedThreadAndKeepItsFlag()
    {
        final ClientLink link = pair.client.connect(pair.server.address(), Lane.REQUEST);
        pair.await("connected", () ->
        {
            pair.pollServer();
            Thread.currentThread().interrupt();
            link.poll(TransportPair.IGNORE, 1);
            assertTrue(Thread.interrupted());
            assertFalse(link.isClosed(), link::explanation);
            return link.isConnected();
        });
    }
}
