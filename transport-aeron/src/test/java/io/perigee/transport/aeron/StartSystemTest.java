package io.perigee.transport.aeron;

import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.driver.DriverThreading;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.AeronClientContext.CONNECT_TIMEOUT;
import static io.perigee.transport.aeron.AeronServerContext.ADVERTISED_HOST;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;
import static io.perigee.transport.aeron.AeronServerContext.HANDSHAKE_TIMEOUT;
import static io.perigee.transport.aeron.AeronServerContext.MAX_LINKS;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IDLE_STRATEGY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_EXTERNAL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.MIN_SHARED_MEMORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.THREADING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class StartSystemTest
{
    private final TransportPair pair = new TransportPair(ChannelPreference.AUTO);

    @AfterEach
    void after()
    {
        pair.close();
    }

    @Test
    void shouldExplainSilentDnsAndConnectOnceItAnswers()
    {
        final List<Runnable> lookups = new ArrayList<>();
        pair.clientContext.hostNames(new HostNames((host) -> InetAddress.getLoopbackAddress(), lookups::add, () -> 0));
        pair.launch();
        final BrokerAddress own = pair.server.address();
        final BrokerAddress named = new BrokerAddress(1, 2, "", "broker.test", own.requestPort(), own.controlPort());
        final ClientLink first = pair.client.connect(named, Lane.REQUEST);
        pair.await("closed", () -> first.poll(TransportPair.IGNORE, 1) >= 0 && first.isClosed());
        assertEquals("the host broker.test is not known; " + HostNames.NO_ANSWER, first.explanation());

        final ClientLink second = pair.client.connect(named, Lane.REQUEST);
        second.poll(TransportPair.IGNORE, 1);
        lookups.forEach(Runnable::run);

        pair.await("connected", () ->
        {
            pair.pollServer();
            second.poll(TransportPair.IGNORE, 1);
            return second.isConnected();
        });
    }

    @Test
    void shouldSayThatARequestPortIsTaken() throws IOException
    {
        final int port = pair.serverContext.get(REQUEST_PORT);
        try (DatagramSocket taken = new DatagramSocket(port, InetAddress.getByName("127.0.0.1")))
        {
            assertTrue(taken.isBound());
            final TransportException ex = assertThrows(TransportException.class, pair::launch);
            assertEquals(ErrorCode.ADDRESS_IN_USE, ex.code(), ex.getMessage());
            assertTrue(ex.getMessage().contains(String.valueOf(port)), ex.getMessage());
        }
    }

    @Test
    void shouldSayThatAControlPortIsTaken() throws IOException
    {
        final int port = pair.serverContext.get(REQUEST_PORT) + 1;
        try (DatagramSocket taken = new DatagramSocket(port, InetAddress.getByName("127.0.0.1")))
        {
            assertTrue(taken.isBound());
            final TransportException ex = assertThrows(TransportException.class, pair::launch);
            assertEquals(ErrorCode.ADDRESS_IN_USE, ex.code(), ex.getMessage());
            assertTrue(ex.getMessage().contains(String.valueOf(port)), ex.getMessage());
        }
    }

    @Test
    void shouldSayThatSharedMemoryIsTooSmall()
    {
        pair.serverContext.driver().set(MIN_SHARED_MEMORY, Long.MAX_VALUE);
        final TransportException ex = assertThrows(TransportException.class, pair::launch);
        assertEquals(ErrorCode.SHARED_MEMORY_TOO_SMALL, ex.code(), ex.getMessage());
    }

    @Test
    void shouldSayThatADirectoryIsInUse()
    {
        pair.launch();
        final AeronServerContext second = new AeronServerContext().set(REQUEST_PORT, TransportPair.freePorts());
        second.driver().set(DIRECTORY, pair.server.driverDirectory());
        final TransportException ex = assertThrows(TransportException.class, () -> AeronServerTransport.launch(second));
        assertEquals(ErrorCode.ADDRESS_IN_USE, ex.code(), ex.getMessage());
    }

    @Test
    void shouldLeaveNothingBehind()
    {
        pair.launch();
        pair.connect(Lane.REQUEST);
        final File directory = new File(pair.server.driverDirectory());
        assertTrue(directory.exists());
        pair.close();
        assertFalse(directory.exists());
    }

    @Test
    void shouldChooseSharedMemoryOnTheSameHost()
    {
        pair.launch();
        final ClientLink link = pair.connect(Lane.REQUEST);
        assertEquals(AeronServerContext.IPC_MTU_LENGTH - 32, link.maxFrameLengthBytes());
    }

    @Test
    void shouldUseUdpForAnotherHost()
    {
        pair.launch();
        final BrokerAddress address = pair.server.address();
        final BrokerAddress remote = new BrokerAddress(
            1, 2, address.driverDirectory(), address.host(), address.requestPort(), address.controlPort());
        final ClientLink link = pair.client.connect(remote, Lane.REQUEST);
        pair.await("connected", () ->
        {
            pair.pollServer();
            link.poll(TransportPair.IGNORE, 1);
            return link.isConnected();
        });
        assertEquals(Hosts.LOOPBACK_MTU_LENGTH - 32, link.maxFrameLengthBytes());
    }

    @Test
    void shouldRaiseAnMtuThatIsShorterThanAnAnswer()
    {
        pair.serverContext.set(AeronServerContext.UDP_MTU_LENGTH, 512);
        pair.clientContext.set(CHANNEL, ChannelPreference.UDP).set(AeronClientContext.UDP_MTU_LENGTH, 512);
        pair.launch();
        final ClientLink link = pair.connect(Lane.REQUEST);
        pair.await("sent", () -> link.offer(new UnsafeBuffer(new byte[8]), 0, 8, new UnsafeBuffer(), 0, 0) > 0);
        pair.awaitFrames();

        assertEquals(1_184, link.maxFrameLengthBytes());
        assertEquals(1_184, pair.recorder.opened.get(0).maxFrameLengthBytes());
    }

    @Test
    void shouldListenOnAWildcard()
    {
        pair.serverContext.set(BIND_HOST, "0.0.0.0").set(ADVERTISED_HOST, "127.0.1.1");
        pair.clientContext.set(CHANNEL, ChannelPreference.UDP);
        pair.launch();
        assertTrue(pair.connect(Lane.REQUEST).isConnected());
    }

    @Test
    void shouldInsistOnAnAdvertisedHostForAWildcard()
    {
        pair.serverContext.set(BIND_HOST, "0.0.0.0");
        final String message = assertThrows(IllegalArgumentException.class, pair::launch).getMessage();
        assertTrue(message.contains(ADVERTISED_HOST.name()), message);
    }

    @Test
    void shouldExplainWhyABrokerCannotBeReached()
    {
        pair.clientContext
            .set(CHANNEL, ChannelPreference.UDP)
            .set(CONNECT_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(300));
        pair.launch();
        final BrokerAddress nobody = new BrokerAddress(1, 2, "", "127.0.0.1", 9, 10);
        final ClientLink link = pair.client.connect(nobody, Lane.REQUEST);
        assertFalse(link.isClosed());
        pair.await("closed", () ->
        {
            link.poll(TransportPair.IGNORE, 1);
            return link.isClosed();
        });
        assertEquals("the broker did not answer at 127.0.0.1:9 and port 10", link.explanation());
    }

    @Test
    void shouldExplainWhyAHostIsUnknown()
    {
        pair.clientContext.hostNames(new HostNames((host) -> null, Runnable::run, () -> 0));
        pair.launch();
        final BrokerAddress unknown = new BrokerAddress(1, 2, "", "no-such-host.invalid", 9, 10);
        final ClientLink link = pair.client.connect(unknown, Lane.REQUEST);
        pair.await("closed", () ->
        {
            link.poll(TransportPair.IGNORE, 1);
            return link.isClosed();
        });
        assertTrue(link.explanation().contains("no-such-host.invalid"), link.explanation());
    }

    @Test
    void shouldExplainWhyThereIsNoSharedMemory()
    {
        pair.clientContext.set(CHANNEL, ChannelPreference.IPC);
        pair.launch();
        final ClientLink link = pair.client.connect(
            new BrokerAddress(1, 2, pair.server.driverDirectory(), "elsewhere", 9, 10), Lane.REQUEST);
        assertTrue(link.isClosed());
        assertTrue(link.explanation().contains("runs on another host"), link.explanation());
        assertEquals(0, link.poll(TransportPair.IGNORE, 1));
        link.close();
    }

    @Test
    void shouldTakeNoMoreLinksThanAllowed()
    {
        pair.serverContext.set(MAX_LINKS, 1);
        pair.launch();
        final ClientLink first = pair.connect(Lane.REQUEST);
        final ClientLink second = pair.client.connect(pair.server.address(), Lane.REQUEST);
        for (int i = 0; i < 1000; i++)
        {
            pair.pollServer();
            second.poll(TransportPair.IGNORE, 1);
            Thread.yield();
        }

        assertFalse(second.isConnected());
        first.close();
        pair.await("connected", () ->
        {
            pair.pollServer();
            second.poll(TransportPair.IGNORE, 1);
            return second.isConnected() && 2 == pair.recorder.opened.size();
        });
        assertEquals(1, pair.recorder.closed.size());
    }

    @Test
    void shouldNameTheThreadsOfItsDriver()
    {
        pair.serverContext.driver().set(THREADING, DriverThreading.DEDICATED).set(IDLE_STRATEGY, "backoff");
        pair.launch();

        final Map<String, Thread> threads = pair.server.threads();
        assertEquals(
            Set.of("perigee-driver-conductor", "perigee-driver-sender", "perigee-driver-receiver"), threads.keySet());
        assertTrue(threads.values().stream().allMatch(Thread::isAlive), threads.toString());
    }

    @Test
    void shouldKeepServersBehindOneDriverApart() throws IOException
    {
        final EmbeddedDriver driver = EmbeddedDriver.launch(
            new MediaDriverContext().set(THREADING, DriverThreading.DEDICATED).set(IDLE_STRATEGY, "yield").conclude(),
            Integer.MAX_VALUE,
            (throwable) -> {});
        pair.serverContext.driver().set(IS_EXTERNAL, true).set(DIRECTORY, driver.directory());
        pair.launch();
        final AeronServerContext otherContext = new AeronServerContext()
            .set(REQUEST_PORT, pair.serverContext.get(REQUEST_PORT) + 2);
        otherContext.driver().set(IS_EXTERNAL, true).set(DIRECTORY, driver.directory());
        try (AeronServerTransport other = AeronServerTransport.launch(otherContext);
            LinkAcceptor acceptor = other.listen(Lane.REQUEST))
        {
            other.counters().newCounter(1235, "of an external driver").increment();
            final TransportPair.Recorder recorder = new TransportPair.Recorder();
            pair.connect(Lane.REQUEST);
            final ClientLink link = pair.client.connect(other.address(), Lane.REQUEST);
            pair.await("connected", () ->
            {
                pair.pollServer();
                acceptor.poll(recorder, 10);
                link.poll(TransportPair.IGNORE, 1);
                return link.isConnected() && 1 == recorder.opened.size();
            });
            assertEquals(1, pair.recorder.opened.size());
        }
        finally
        {
            pair.close();
            driver.close();
        }
    }

    @Test
    void shouldConnectToItsOwnDriverThatABusyHostHasStalled() throws InterruptedException
    {
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(CommonContext.generateRandomDirName())
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.INVOKER);
        try (MediaDriver driver = MediaDriver.launch(context))
        {
            Thread.sleep(3_100);
            new AeronConnection(driver.aeronDirectoryName(), true, false, (throwable) -> {}, () -> {}).close();
        }
    }

    @Test
    void shouldKeepItsOwnDriverWhenTheWallClockStepsForward() throws InterruptedException
    {
        final AtomicLong stepMs = new AtomicLong();
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(CommonContext.generateRandomDirName())
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.SHARED)
            .epochClock(() -> System.currentTimeMillis() - stepMs.get());
        try (MediaDriver driver = MediaDriver.launch(context);
            AeronConnection connection = new AeronConnection(
                driver.aeronDirectoryName(), true, false, (throwable) -> {}, () -> {}))
        {
            // The driver follows a step later than its clients.
            stepMs.set(TimeUnit.DAYS.toMillis(60 * 365));
            Thread.sleep(1_500);
            assertFalse(connection.isLost(), connection.reason());
        }
    }

    @Test
    void shouldGiveUpAClientThatReadsNoResponses()
    {
        pair.serverContext.set(HANDSHAKE_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(200));
        pair.launch();
        final int streamId = Channels.requestStreamId(Media.IPC, Lane.REQUEST, pair.serverContext.get(REQUEST_PORT));
        try (AeronConnection deaf = new AeronConnection(
            pair.server.driverDirectory(), false, false, (throwable) -> {}, () -> {}))
        {
            final ExclusivePublication publication = deaf.aeron().addExclusivePublication("aeron:ipc", streamId);
            pair.await("sent", () -> publication.offer(TransportPair.bytes("hello")) > 0);
            final long startNs = System.nanoTime();
            pair.await("given up", () ->
            {
                pair.pollServer();
                return System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(400);
            });
            assertTrue(pair.connect(Lane.REQUEST).isConnected());
        }

        assertEquals(1, pair.recorder.opened.size());
        assertTrue(pair.recorder.frames.isEmpty());
    }

    @Test
    void shouldNotMindGarbageOnItsPorts() throws IOException
    {
        pair.clientContext.set(CHANNEL, ChannelPreference.UDP);
        pair.launch();
        final ClientLink link = pair.connect(Lane.REQUEST);
        final SplittableRandom random = new SplittableRandom(1);
        try (DatagramSocket rude = new DatagramSocket())
        {
            for (int i = 0; i < 2_000; i++)
            {
                final byte[] garbage = new byte[random.nextInt(1_400)];
                random.nextBytes(garbage);
                rude.send(new DatagramPacket(
                    garbage,
                    garbage.length,
                    InetAddress.getByName("127.0.0.1"),
                    pair.serverContext.get(REQUEST_PORT) + i % 2));
                pair.pollServer();
            }
        }

        final UnsafeBuffer hello = TransportPair.bytes("still here");
        pair.await("sent", () -> link.offer(hello, 0, hello.capacity(), hello, 0, 0) > 0);
        pair.awaitFrames();
        assertEquals(List.of("still here"), pair.recorder.frames);
    }

    @Test
    void shouldNotDeleteFilesOfOthers(@TempDir final File directory) throws IOException
    {
        final File precious = new File(directory, "precious.txt");
        assertTrue(precious.createNewFile());
        pair.serverContext.driver().set(DIRECTORY, directory.getPath());
        assertEquals(
            ErrorCode.CONFIGURATION_INVALID, assertThrows(TransportException.class, pair::launch).code());
        assertTrue(precious.exists());
    }

    @Test
    void shouldShowCountersToTools()
    {
        pair.launch();
        pair.server.counters().newCounter(1234, "perigee test").setRelease(77);
        final Map<String, Long> seen = new HashMap<>();
        AeronCounters.forEach(pair.server.driverDirectory(), (typeId, label, value) ->
        {
            if (1234 == typeId)
            {
                seen.put(label, value);
            }
        });
        assertEquals(Map.of("perigee test", 77L), seen);
        assertTrue(AeronCounters.isDriverLive(pair.server.driverDirectory()));
        assertFalse(AeronCounters.isDriverLive("/no/such/directory"));
        assertThrows(TransportException.class, () -> AeronCounters.forEach("/no/such/directory", (t, l, v) -> {}));
    }
}
