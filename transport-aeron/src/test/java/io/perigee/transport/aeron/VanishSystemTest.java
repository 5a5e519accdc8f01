package io.perigee.transport.aeron;

import io.perigee.platform.host.PrivateDirectory;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportException;
import io.perigee.transport.TransportResult;
import io.perigee.transport.aeron.driver.CncHeader;
import io.perigee.transport.aeron.driver.DriverDirectories;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_EXTERNAL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.TIMER_INTERVAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Processes that are killed or stopped while others go on.
 */
@Tag("system")
@Timeout(90)
class VanishSystemTest
{
    private TransportPair pair;

    @AfterEach
    void after()
    {
        pair.close();
    }

    @Test
    void shouldLogTheWayToABrokerOnlyWhenItAnswers()
    {
        pair = new TransportPair(ChannelPreference.AUTO).launch();
        final BrokerAddress real = pair.server.address();
        final List<String> lines = new ArrayList<>();
        final Logger logger = Logger.getLogger(AeronClientTransport.LOGGER.getName());
        logger.setFilter((line) -> !lines.add(line.getMessage()));
        try (ClientLink link = pair.client.connect(new BrokerAddress(real.bootIdHigh(), real.bootIdLow(),
            real.driverDirectory() + "-gone", real.host(), real.requestPort(), real.controlPort()), Lane.REQUEST))
        {
            assertFalse(lines.toString().contains("is reached"), lines::toString);
            pair.await("logged", () ->
            {
                pair.pollServer();
                link.poll((from, buffer, offset, length) -> FrameAction.CONTINUE, 1);
                return lines.toString().contains("is reached through UDP");
            });
        }
        finally
        {
            logger.setFilter(null);
        }
    }

    @ParameterizedTest
    @EnumSource(value = ChannelPreference.class, names = {"IPC", "UDP"})
    void shouldEndTheLinkOfAKilledClientAndNoOther(final ChannelPreference preference) throws IOException
    {
        pair = new TransportPair(preference).launch();
        final ClientLink bystander = pair.connect(Lane.REQUEST);
        try (PeerProcess child = PeerProcess.launchClient(pair.server.address(), preference))
        {
            pair.awaitFrames();
            child.kill();
            pair.await("closed", () ->
            {
                pair.pollServer();
                return !pair.recorder.closed.isEmpty();
            });
        }

        assertEquals(1, pair.recorder.closed.size());
        assertTrue(bystander.isConnected());
    }

    @ParameterizedTest
    @EnumSource(value = ChannelPreference.class, names = {"IPC", "UDP"})
    @Tag("long")
    void shouldLetAStoppedClientComeBack(final ChannelPreference preference) throws IOException, InterruptedException
    {
        pair = new TransportPair(preference).launch();
        final ClientLink bystander = pair.connect(Lane.REQUEST);
        try (PeerProcess child = PeerProcess.launchClient(pair.server.address(), preference))
        {
            pair.awaitFrames();
            child.suspend(true);
            pair.await("closed", () ->
            {
                pair.pollServer();
                return !pair.recorder.closed.isEmpty();
            });
            assertTrue(bystander.isConnected());
            pair.recorder.frames.clear();
            child.suspend(false);
            pair.await("told why", () ->
            {
                pair.pollServer();
                return child.hasLine("ended: ");
            });
            pair.awaitFrames();
            assertTrue(child.isAlive());
            assertFalse(child.hasLine("ended: null"), child::tail);
        }
    }

    @ParameterizedTest
    @EnumSource(value = ChannelPreference.class, names = {"IPC", "UDP"})
    @Tag("long")
    void shouldServeAgainAfterAStop(final ChannelPreference preference) throws IOException, InterruptedException
    {
        pair = new TransportPair(preference).launch();
        final String directory = DriverDirectories.newDirectory(pair.serverErrors::add);
        final int port = pair.serverContext.get(REQUEST_PORT) + 2;
        final BrokerAddress address = PeerProcess.addressOfServer(port, directory);
        try (PeerProcess child = PeerProcess.launchServer(port, directory))
        {
            pair.await("ready", () -> child.hasLine("ready"));
            assertTrue(awaitEnd(pair.client.connect(address, Lane.REQUEST)).isConnected());
            child.suspend(true);
            Thread.sleep(TimeUnit.SECONDS.toMillis(4));
            child.suspend(false);
            Thread.sleep(TimeUnit.SECONDS.toMillis(2));
            assertTrue(awaitEnd(pair.client.connect(address, Lane.REQUEST)).isConnected());
            assertEquals(List.of("ready"), child.lines());
            assertTrue(child.isAlive());
        }
    }

    /** Its process id means nothing here, and it does not beat. */
    @Test
    void shouldLeaveAStoppedServerOfAnotherContainerItsDirectory() throws IOException, InterruptedException
    {
        OtherUser.assume();
        pair = new TransportPair(ChannelPreference.IPC);
        final String directory = DriverDirectories.newDirectory(pair.serverErrors::add);
        final int port = pair.serverContext.get(REQUEST_PORT) + 2;
        final List<String> prefix = List.of("unshare", "--pid", "--fork", "--mount-proc");
        try (PeerProcess child = PeerProcess.launchServer(port, directory, prefix))
        {
            pair.await("ready", () -> child.hasLine("ready"));
            child.suspend(true);
            pair.await("silent", () -> !DriverDirectories.isLive(directory));
            final AeronServerContext rival = new AeronServerContext().set(REQUEST_PORT, port + 2);
            rival.driver().set(DIRECTORY, directory);
            assertEquals(ErrorCode.ADDRESS_IN_USE,
                assertThrows(TransportException.class, () -> AeronServerTransport.launch(rival)).code());
            pair.launch();
            final long resumeMs = System.currentTimeMillis();
            child.suspend(false);
            // The driver's clock catches up in steps, and an earlier heartbeat can expire between two of them.
            pair.await("alive", () -> CncHeader.read(directory).heartbeatMs() >= resumeMs);

            assertTrue(awaitEnd(pair.client.connect(
                PeerProcess.addressOfServer(port, directory), Lane.REQUEST)).isConnected());
        }
    }

    @Test
    void shouldNoticeThatTheDirectoryOfItsDriverWasDeleted() throws IOException
    {
        pair = new TransportPair(ChannelPreference.IPC).launch();
        PrivateDirectory.delete(Path.of(pair.server.driverDirectory()));
        pair.await("lost", pair.server::isDriverLost);

        assertEquals("the directory of the media driver was deleted: " + pair.server.driverDirectory(),
            pair.serverErrors.get(0).getMessage());
    }

    @Test
    void shouldEndAllThreadsAfterAClientHasReplacedItsDriver() throws IOException
    {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        pair = new TransportPair(ChannelPreference.UDP);
        final String directory = DriverDirectories.newDirectory(pair.serverErrors::add);
        pair.clientContext.driver().set(DIRECTORY, directory);
        pair.launch().connect(Lane.REQUEST);
        PrivateDirectory.delete(Path.of(directory));
        pair.connect(Lane.REQUEST);

        pair.close();

        pair.await("the end of all threads", () -> Thread.getAllStackTraces().keySet().stream()
            .allMatch((thread) -> thread.isDaemon() || before.contains(thread)));
    }

    /** With many links, because Aeron closes all that a client has one after another while we look. */
    @Test
    @Tag("long")
    void shouldTellEveryLinkWhyItEndedWhenTheDriverStops() throws IOException
    {
        pair = new TransportPair(ChannelPreference.UDP);
        final EmbeddedDriver driver = EmbeddedDriver.launch(
            new MediaDriverContext().conclude(), Integer.MAX_VALUE, (throwable) -> {});
        pair.clientContext.driver(new MediaDriverContext().set(IS_EXTERNAL, true).set(DIRECTORY, driver.directory()));
        pair.launch();
        final List<ClientLink> links = new ArrayList<>();
        while (links.size() < 32)
        {
            links.add(pair.connect(Lane.REQUEST));
        }

        driver.close();
        pair.await("closed", () ->
        {
            links.forEach((link) -> link.poll(TransportPair.IGNORE, 1));
            return links.stream().noneMatch((link) -> link.explanation().isEmpty());
        });
        for (final ClientLink link : links)
        {
            assertEquals("the media driver has stopped", link.explanation());
            assertTrue(link.isClosed());
            assertEquals(TransportResult.CLOSED, link.tryClaim(8));
        }
        assertTrue(pair.client.connect(pair.server.address(), Lane.REQUEST).isClosed());
    }

    @Test
    void shouldNotTakeUdpToAServerWhoseSharedMemoryIsGone()
    {
        pair = new TransportPair(ChannelPreference.AUTO).launch();
        pair.connect(Lane.REQUEST);
        final BrokerAddress address = pair.server.address();
        pair.server.close();

        final ClientLink link = pair.client.connect(address, Lane.REQUEST);
        assertTrue(link.isClosed());
        assertEquals("its media driver in " + address.driverDirectory() + " is gone", link.explanation());
    }

    @Test
    void shouldNotReportADeletedDirectoryAsFull() throws IOException
    {
        pair = new TransportPair(ChannelPreference.IPC).launch();
        final String directory = DriverDirectories.newDirectory(pair.serverErrors::add);
        final int port = pair.serverContext.get(REQUEST_PORT) + 2;
        try (PeerProcess child = PeerProcess.launchServer(port, directory))
        {
            pair.await("ready", () -> child.hasLine("ready"));
            final ClientLink link = pair.client.connect(PeerProcess.addressOfServer(port, directory), Lane.REQUEST);
            child.kill();
            // A driver that starts in another JVM may remove the dead one's directory first.
            IoUtil.delete(Path.of(directory).toFile(), true);

            assertTrue(awaitEnd(link).isClosed());
            assertEquals(ErrorCode.BROKER_UNREACHABLE, link.fault(), link.explanation());
        }
    }

    @Test
    void shouldServeAgainAfterARestartInTheSamePlace()
    {
        pair = new TransportPair(ChannelPreference.IPC);
        final String directory = DriverDirectories.newDirectory(pair.serverErrors::add);
        pair.serverContext.driver().set(DIRECTORY, directory);
        pair.launch();
        final ClientLink link = pair.connect(Lane.REQUEST);
        pair.server.close();

        final AeronServerContext again = new AeronServerContext()
            .set(REQUEST_PORT, pair.serverContext.get(REQUEST_PORT)).errorHandler(pair.serverErrors::add);
        again.driver().set(DIRECTORY, directory).set(TIMER_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20));
        pair.server = AeronServerTransport.launch(again);
        pair.requests = pair.server.listen(Lane.REQUEST);
        pair.deliveries = pair.server.listen(Lane.DELIVERY);

        final ClientLink next = pair.connect(Lane.REQUEST);
        assertTrue(next.isConnected());
        pair.await("old link ended", () ->
        {
            link.poll(TransportPair.IGNORE, 1);
            return link.isClosed();
        });
    }

    private ClientLink awaitEnd(final ClientLink link)
    {
        pair.await("connected or closed", () ->
        {
            link.poll(TransportPair.IGNORE, 1);
            return link.isConnected() || link.isClosed();
        });
        return link;
    }
}
