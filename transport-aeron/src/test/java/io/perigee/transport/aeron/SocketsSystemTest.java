package io.perigee.transport.aeron;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Sockets;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

@Tag("system")
@Timeout(60)
class SocketsSystemTest
{
    private static final long FOREVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final List<String> TEXTS = IntStream.range(0, 100).mapToObj((i) -> "frame " + i).toList();

    @Test
    void shouldServeAClientFromAThreadThatSleepsOnTheSockets()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP).launch())
        {
            final ClientLink link = pair.connect(Lane.REQUEST);
            final Sockets sockets = pair.server.sockets();
            pair.await("peers", () -> sockets.hasPeers() && sockets.isWaitable());
            pair.recorder.isEcho = true;

            // The client does not poll.
            TEXTS.forEach((text) -> offer(pair, link, text));
            while (pair.recorder.frames.size() < TEXTS.size())
            {
                final int workCount = sockets.receive() + pair.requests.poll(pair.recorder, 16) + sockets.send();
                if (0 == workCount)
                {
                    sockets.await(FOREVER_NS);
                }
            }

            assertEquals(TEXTS, pair.recorder.frames);
            assertEquals(TEXTS, read(pair, link));
            assertEquals(List.of(), pair.serverErrors);
        }
    }

    @Test
    void shouldServeTheSocketsForAThreadThatStaysAwayEvenWithAnInterruptedClient()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP).launch())
        {
            final ClientLink link = pair.connect(Lane.REQUEST);
            pair.recorder.isEcho = true;
            pair.server.sockets().receive();

            Thread.currentThread().interrupt();
            try
            {
                TEXTS.forEach((text) -> offer(pair, link, text));
                link.poll(TransportPair.IGNORE, 1);
            }
            finally
            {
                Thread.interrupted();
            }
            pair.await("frames", () ->
            {
                pair.pollServer();
                return TEXTS.size() == pair.recorder.frames.size();
            });

            assertEquals(TEXTS, read(pair, link));
        }
    }

    @Test
    void shouldNotSleepOnTheSocketsWhileALinkSharesMemory()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.IPC).launch())
        {
            final ClientLink link = pair.connect(Lane.REQUEST);
            assertFalse(pair.server.sockets().isWaitable());

            link.close();
            pair.await("the end of the link", () ->
            {
                pair.pollServer();
                return pair.server.sockets().isWaitable();
            });
        }
    }

    @Test
    void shouldNotSleepAfterARing()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP).launch())
        {
            final Sockets sockets = pair.server.sockets();
            final Waiter waiter = new Waiter(() -> WaitPlan.every(FOREVER_NS), sockets);
            pair.server.doorbell().attach(waiter);

            sockets.receive();
            pair.server.doorbell().ring();
            waiter.idle();
        }
    }

    private static void offer(final TransportPair pair, final ClientLink link, final String text)
    {
        final UnsafeBuffer frame = TransportPair.bytes(text);
        pair.await("room", () -> link.offer(frame, 0, frame.capacity(), frame, 0, 0) > 0);
    }

    private static List<String> read(final TransportPair pair, final ClientLink link)
    {
        final List<String> texts = new ArrayList<>();
        pair.await("answers", () ->
        {
            link.poll((from, buffer, offset, length) ->
            {
                texts.add(buffer.getStringWithoutLengthAscii(offset, length));
                return FrameAction.CONTINUE;
            }, 16);
            return TEXTS.size() == texts.size();
        });

        return texts;
    }
}
