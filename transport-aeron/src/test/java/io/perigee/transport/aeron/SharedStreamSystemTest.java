package io.perigee.transport.aeron;

import com.sun.management.ThreadMXBean;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.HeaderFlyweight;
import io.perigee.platform.idle.Doorbell;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.SharedStreamSource;
import io.perigee.transport.TransportException;
import io.perigee.transport.TransportResult;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.AeronServerContext.SHARED_STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All brokers are on loopback, where multicast has a TTL of 0. */
@Tag("system")
@Timeout(60)
class SharedStreamSystemTest
{
    private static final String GROUP = "239.192.0.1";
    private static final String MDC = "mdc";
    private static final int FULL_LENGTH = 1376;
    private static final int BLOCK_FRAMES = 46;
    private static final int TERM_FRAMES = SharedStreamChannel.TERM_LENGTH / Hosts.NETWORK_MTU_LENGTH;

    private final TransportPair pair = new TransportPair(ChannelPreference.UDP);
    private final int port = pair.serverContext.get(REQUEST_PORT) + 3;
    private final List<AutoCloseable> others = new ArrayList<>();
    private SharedStreamSink sink;
    private long sent;

    @AfterEach
    void after()
    {
        pair.close();
        CloseHelper.closeAll(others.reversed());
    }

    @Test
    void shouldHaveNoStreamByDefault()
    {
        assertNull(pair.launch().server.sharedStream());
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, MDC})
    void shouldBeConnectedOnlyWhileItHasAReceiver(final String kind)
    {
        launch(kind);
        assertEquals(FULL_LENGTH, sink.maxFrameLengthBytes());
        assertEquals(TransportResult.NOT_CONNECTED, sink.tryClaim(Long.BYTES));

        join(pair.client).source.close();

        pair.await("no receiver", () -> TransportResult.NOT_CONNECTED == trySend());
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, MDC})
    void shouldBringAllFramesToEachReceiver(final String kind)
    {
        launch(kind);
        final Reader first = join(pair.client);
        final Reader second = join(client(new AeronClientContext()));

        assertCarries(4 * TERM_FRAMES, first, second);
        assertEquals(List.of(), pair.serverErrors);
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, MDC})
    void shouldCarryFramesWithoutAThread(final String kind)
    {
        pair.clientContext.set(AeronClientContext.UDP_THREADING, UdpThreading.INVOKER);
        launch(kind);

        assertCarries(2 * TERM_FRAMES, join(pair.client));
        assertFalse(pair.client.doorbell().tryArm());
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, MDC})
    void shouldCarryFramesThroughAnExternalDriver(final String kind, @TempDir final Path directory)
    {
        final MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString()).threadingMode(ThreadingMode.SHARED));
        others.add(driver);
        pair.clientContext.driver()
            .set(MediaDriverContext.IS_EXTERNAL, true).set(MediaDriverContext.DIRECTORY, driver.aeronDirectoryName());
        launch(kind);

        assertCarries(2 * TERM_FRAMES, join(pair.client));
    }

    @Test
    void shouldCarryThePlainStreamOfASecuredBroker(@TempDir final Path directory)
    {
        pair.secure(directory);
        launch(MDC);
        pair.connect(Lane.DELIVERY);

        assertCarries(BLOCK_FRAMES, join(pair.client));
    }

    @Test
    void shouldKeepTheFramesOfAReceiverThatIsMegabytesBehind()
    {
        launch(GROUP);
        final Reader late = join(pair.client);
        final Reader prompt = join(client(new AeronClientContext()));
        catchUp(late);

        assertCarries(TERM_FRAMES * 3 / 8, prompt);

        pair.await("the late frames", () -> late.poll() == sent);
        assertEquals(0, late.lost);
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, MDC})
    void shouldNotWaitForAReceiverThatIsNotPolledAndLetItContinue(final String kind)
    {
        launch(kind);
        final Reader reader = join(pair.client);

        for (int round = 0; round < 3; round++)
        {
            final long end = sent + 5 * TERM_FRAMES + round * TERM_FRAMES / 3;
            pair.await("the sink", () -> trySendBlock() >= end);
            catchUp(reader);
            assertCarries(TERM_FRAMES, reader);
        }
        assertEquals("", reader.source.explanation());
    }

    @Test
    void shouldNotLetASourceHoldUpAnotherOneOfItsProcess()
    {
        launch(GROUP);
        join(pair.client);
        final Reader reader = join(pair.client);

        final long end = sent + 2 * TERM_FRAMES;
        pair.await("frames past the other source's limit", () -> trySendBlock() > 0 && reader.poll() > end);
    }

    @Test
    void shouldKeepTwoBrokersOnOneGroupApart()
    {
        launch(GROUP);
        final Reader reader = join(pair.client);
        final SharedStreamSink firstSink = sink;
        final AeronServerTransport other = AeronServerTransport.launch(new AeronServerContext()
            .set(REQUEST_PORT, TransportPair.freePorts()).set(SHARED_STREAM, GROUP + ":" + port));
        others.add(other);

        sink = other.sharedStream();
        final Reader otherReader = new Reader(pair.client.join(other.address(), sink.channel()));
        catchUp(otherReader);
        assertCarries(TERM_FRAMES, otherReader);
        assertTrue(reader.poll() < otherReader.next - TERM_FRAMES);

        sink = firstSink;
        assertCarries(TERM_FRAMES, reader);
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, MDC})
    void shouldContinueWithARestartedBroker(final String kind)
    {
        launch(kind);
        final Reader reader = join(pair.client);

        pair.server.close();
        pair.server = AeronServerTransport.launch(new AeronServerContext().setAll(pair.serverContext));
        sink = pair.server.sharedStream();

        catchUp(reader);
    }

    @Test
    void shouldReachMdcThroughTheAddressMap()
    {
        pair.serverContext.set(AeronServerContext.ADVERTISED_HOST, "127.0.0.9");
        pair.clientContext.set(AeronClientContext.ADDRESS_MAP,
            "127.0.0.9:" + pair.serverContext.get(REQUEST_PORT) + "=127.0.0.1:" + pair.serverContext.get(REQUEST_PORT));
        launch(MDC);

        assertCarries(BLOCK_FRAMES, join(pair.client));
    }

    @Test
    void shouldContinueAfterLostDatagramsWithoutAskingForThem() throws IOException
    {
        final DatagramRelay relay = new DatagramRelay(port);
        others.add(relay);
        pair.clientContext.set(AeronClientContext.ADDRESS_MAP, "127.0.0.1:" + port + "=127.0.0.1:" + relay.port());
        launch(MDC);
        final Reader reader = new Reader(pair.client.join(pair.server.address(), sink.channel()));
        final SplittableRandom random = new SplittableRandom(1);

        pair.await("frames of three terms", () ->
        {
            if (sent - reader.next < 2 * BLOCK_FRAMES || 0 == random.nextInt(100))
            {
                trySendBlock();
            }
            relay.poll((datagram) ->
            {
                assertNotEquals(HeaderFlyweight.HDR_TYPE_NAK, datagram[HeaderFlyweight.TYPE_FIELD_OFFSET]);
                return datagram.length > FULL_LENGTH && 0 == random.nextInt(50) ? List.of() : List.of(datagram);
            });
            return reader.poll() - reader.lost > 3 * TERM_FRAMES;
        });
        assertTrue(reader.lost > 0);
    }

    @Test
    void shouldWakeASleeperForAFrame()
    {
        launch(GROUP);
        final Reader reader = join(pair.client);
        final Doorbell doorbell = pair.client.doorbell();
        pair.await("an armed doorbell", () -> reader.poll() > 0 && doorbell.tryArm());

        assertTrue(trySend() > 0);
        final long startNs = System.nanoTime();
        doorbell.await(TransportPair.AWAIT_NS);

        assertTrue(System.nanoTime() - startNs < TransportPair.AWAIT_NS / 2);
        pair.await("the frame", () -> reader.poll() == sent);
    }

    @Test
    void shouldCarryFramesWithoutGarbage()
    {
        launch(MDC);
        final Reader reader = join(pair.client);
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();

        pair.await("a run without garbage", () ->
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 20; i++)
            {
                trySendBlock();
                pair.server.sockets().send();
                reader.poll();
            }
            return before == threads.getCurrentThreadAllocatedBytes();
        });
    }

    @Test
    void shouldExplainAFailedJoinAndKeepItsLinks() throws IOException
    {
        final AtomicLong skippedNs = new AtomicLong();
        pair.clientContext.nanoClock(() -> System.nanoTime() + skippedNs.get());
        final ClientLink link = pair.launch().connect(Lane.REQUEST);
        final BrokerAddress address = pair.server.address();
        assertEquals("the broker has named a shared stream that is not valid",
            pair.client.join(address, "aeron:udp?endpoint=127.0.0.1:" + port).explanation());

        final Reader reader = new Reader(pair.client.join(address, GROUP + ":" + port + "/0/1"));
        try (DatagramSocket taken = new DatagramSocket(port, InetAddress.getLoopbackAddress()))
        {
            pair.await("a refusal", () ->
                0 == reader.poll() && reader.source.explanation().contains("port " + taken.getLocalPort()));
        }
        pair.await("a silence", () ->
        {
            skippedNs.addAndGet(AeronSharedStreamSource.SILENCE_NS / 100);
            return 0 == reader.poll() && reader.source.explanation().contains("no datagram of the group arrives");
        });

        assertTrue(link.offer(TransportPair.bytes("hello"), 0, 5, TransportPair.bytes(""), 0, 0) > 0);
        pair.awaitFrames();
    }

    @Test
    void shouldNotStartOnAPortThatIsTaken() throws IOException
    {
        try (DatagramSocket taken = new DatagramSocket(port, InetAddress.getLoopbackAddress()))
        {
            final TransportException ex = assertThrows(TransportException.class, () -> launch(MDC));

            assertEquals(ErrorCode.ADDRESS_IN_USE, ex.code());
            assertEquals("cannot open perigee.broker.shared.stream=mdc:" + port + ": UDP port " + taken.getLocalPort() +
                " is in use", ex.getMessage());
        }
    }

    private void launch(final String kind)
    {
        pair.serverContext.set(SHARED_STREAM, kind + ":" + port);
        sink = pair.launch().server.sharedStream();
    }

    private AeronClientTransport client(final AeronClientContext context)
    {
        final AeronClientTransport client = AeronClientTransport.launch(context);
        others.add(client);
        return client;
    }

    private Reader join(final AeronClientTransport client)
    {
        final Reader reader = new Reader(client.join(pair.server.address(), sink.channel()));
        catchUp(reader);
        return reader;
    }

    /** Sends single frames until one arrives, and reads those that follow it. */
    private void catchUp(final Reader reader)
    {
        final long first = sent;
        pair.await("a new frame", () ->
        {
            trySend();
            return reader.poll() > first;
        });
        pair.await("the last frame", () -> reader.poll() == sent);
        reader.lost = 0;
    }

    /** One block is in flight at a time, so that the default socket buffers of Linux suffice. */
    private void assertCarries(final int frames, final Reader... readers)
    {
        for (final Reader reader : readers)
        {
            trySend();
            pair.await("a start", () -> reader.poll() == sent);
            reader.lost = 0;
        }

        final long end = sent + frames;
        pair.await("all frames", () ->
        {
            boolean hasAll = true;
            for (final Reader reader : readers)
            {
                hasAll &= reader.poll() == sent;
            }
            final boolean isDone = hasAll && sent >= end;
            if (hasAll && !isDone)
            {
                trySendBlock();
                pair.server.sockets().send();
            }
            return isDone;
        });
        for (final Reader reader : readers)
        {
            assertEquals(0, reader.lost);
        }
    }

    private long trySendBlock()
    {
        for (int i = 1; i < BLOCK_FRAMES; i++)
        {
            trySend(FULL_LENGTH);
        }
        trySend();
        return sent;
    }

    private long trySend()
    {
        return trySend(2 * Long.BYTES + (int)(sent % 1000));
    }

    private long trySend(final int length)
    {
        final long result = sink.tryClaim(length);
        if (result > 0)
        {
            sink.claimedBuffer().putLong(sink.claimedOffset(), sent);
            sink.claimedBuffer().putLong(sink.claimedOffset() + length - Long.BYTES, sent++);
            sink.commit();
        }
        return TransportResult.ADMIN_ACTION == result ? trySend(length) : result;
    }

    /** Checks that frames are whole and in order, and counts the missing ones. */
    private static final class Reader implements FrameHandler
    {
        private final SharedStreamSource source;
        private long next;
        private long lost;
        private boolean isDamaged;

        Reader(final SharedStreamSource source)
        {
            this.source = source;
        }

        long poll()
        {
            source.poll(this, 1024);
            assertFalse(isDamaged);
            return next;
        }

        @Override
        public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
        {
            final long number = buffer.getLong(offset);
            isDamaged |= number < next || number != buffer.getLong(offset + length - Long.BYTES);
            lost += number - next;
            next = number + 1;
            return FrameAction.CONTINUE;
        }
    }
}
