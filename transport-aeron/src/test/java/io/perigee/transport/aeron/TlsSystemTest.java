package io.perigee.transport.aeron;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class TlsSystemTest
{
    private static final String MARKER = "secret-marker-";

    private final List<String> received = new ArrayList<>();
    @TempDir
    private Path directory;

    @Test
    void shouldLeaveSharedMemoryAsItIs()
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.AUTO).secure(directory).launch())
        {
            assertEquals(AeronClientLink.class, pair.connect(Lane.REQUEST).getClass());
            assertTrue(pair.recorder.opened.get(0).isSharedMemory());
            assertNull(pair.recorder.opened.get(0).identity());
        }
    }

    @ParameterizedTest
    @EnumSource(UdpThreading.class)
    void shouldSendBurstOfCallerThatNeverPollsAgain(final UdpThreading threading)
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP).secure(directory))
        {
            pair.clientContext.set(AeronClientContext.UDP_THREADING, threading);
            write(pair.launch().connect(Lane.REQUEST), 100);

            pair.await("the burst", () ->
            {
                pair.pollServer();
                return 100 == pair.recorder.frames.size();
            });
            assertInOrder(pair.recorder.frames, "");
        }
    }

    @Test
    void shouldLetOtherThreadsWriteThanPoll() throws InterruptedException
    {
        final int frames = 100_000;
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP).secure(directory).launch())
        {
            final ClientLink link = pair.connect(Lane.REQUEST);
            final List<Thread> writers = List.of(
                new Thread(() -> write(link, frames)), new Thread(() -> write(pair.recorder.opened.get(0), frames)));
            writers.forEach(Thread::start);

            pair.await("both directions", () ->
            {
                pair.requests.poll(pair.recorder, 256);
                link.poll(this::onFrame, 256);
                return frames == received.size() && frames == pair.recorder.frames.size();
            });
            for (final Thread writer : writers)
            {
                writer.join();
            }
            assertInOrder(received, "");
            assertInOrder(pair.recorder.frames, "");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShowFramesOnTheNetworkOnlyWithoutTls(final boolean isSecured) throws IOException
    {
        final StringBuilder capture = new StringBuilder();
        final TransportPair unlaunched = new TransportPair(ChannelPreference.UDP);
        try (TransportPair pair = (isSecured ? unlaunched.secure(directory) : unlaunched).launch())
        {
            assertTrue(echo(pair, TransportPair.AWAIT_NS, (datagram) ->
            {
                capture.append(new String(datagram, StandardCharsets.ISO_8859_1));
                return List.of(datagram, datagram);
            }));
        }

        assertInOrder(received, "");
        assertEquals(!isSecured, capture.toString().contains(MARKER));
        assertFalse(capture.toString().contains("perigee://"));
    }

    @Test
    void shouldEndAtMostTheLinkWhoseDatagramsAreDamaged() throws IOException
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP).secure(directory).launch())
        {
            final ClientLink bystander = pair.connect(Lane.REQUEST);
            for (int seed = 0; seed < (Boolean.getBoolean("test.long") ? 200 : 8); seed++)
            {
                final SplittableRandom random = new SplittableRandom(seed);
                echo(pair, TimeUnit.MILLISECONDS.toNanos(300),
                    (datagram) -> random.nextInt(30) > 0 ? List.of(datagram) : damage(datagram, random));
                assertInOrder(received, "seed " + seed);
                assertInOrder(pair.recorder.frames, "seed " + seed);
            }

            received.clear();
            write(bystander, 1);
            pair.await("the bystander", () ->
            {
                pair.pollServer();
                bystander.poll(this::onFrame, 1);
                return !received.isEmpty();
            });
            assertTrue(echo(pair, TransportPair.AWAIT_NS, List::of));
        }
    }

    private static List<byte[]> damage(final byte[] datagram, final SplittableRandom random)
    {
        final byte[] altered = datagram.clone();
        altered[random.nextInt(datagram.length)] ^= (byte)(1 << random.nextInt(8));
        return switch (random.nextInt(4))
        {
            case 0 -> List.of(Arrays.copyOf(datagram, random.nextInt(datagram.length)));
            case 1 -> List.of(datagram, altered);
            default -> List.of(altered);
        };
    }

    /** Returns false if the link has ended, or is stalled at the timeout. */
    private boolean echo(final TransportPair pair, final long timeoutNs, final Function<byte[], List<byte[]>> change)
        throws IOException
    {
        final int frames = 200;
        final int formerLinks = pair.recorder.opened.size();
        received.clear();
        pair.recorder.frames.clear();
        pair.recorder.isEcho = true;
        try (DatagramRelay requests = new DatagramRelay(pair.server.address().requestPort());
            DatagramRelay responses = new DatagramRelay(pair.server.address().controlPort());
            ClientLink link = pair.client.connect(
                new BrokerAddress(0, 0, "", "127.0.0.1", requests.port(), responses.port()), Lane.REQUEST))
        {
            final long startNs = System.nanoTime();
            int sent = 0;
            while (received.size() < frames && !link.isClosed() && System.nanoTime() - startNs < timeoutNs)
            {
                sent += sent < Math.min(frames, received.size() + 8) && tryWrite(link, sent) ? 1 : 0;
                requests.poll(change);
                responses.poll(change);
                pair.pollServer();
                link.poll(this::onFrame, 16);
                Thread.yield();
            }
        }
        pair.recorder.opened.stream().skip(formerLinks).forEach(Link::close);
        return frames == received.size();
    }

    private static void write(final Link link, final int frames)
    {
        for (int number = 0; number < frames; number++)
        {
            while (!tryWrite(link, number) && !link.isClosed())
            {
                Thread.yield();
            }
        }
    }

    private static boolean tryWrite(final Link link, final int number)
    {
        final DirectBuffer frame = TransportPair.bytes(MARKER + number);
        return link.offer(frame, 0, frame.capacity(), frame, 0, 0) > 0;
    }

    private FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        received.add(buffer.getStringWithoutLengthAscii(offset, length));
        return FrameAction.CONTINUE;
    }

    private static void assertInOrder(final List<String> frames, final String message)
    {
        for (int number = 0; number < frames.size(); number++)
        {
            assertEquals(MARKER + number, frames.get(number), message);
        }
    }
}
