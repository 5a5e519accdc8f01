package io.perigee.transport.aeron;

import io.perigee.process.Shell;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.driver.AeronFailures;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.MIN_SHARED_MEMORY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * A small file system in memory, as a container may have, mounted for the test where that is allowed.
 */
@Tag("system")
@Timeout(60)
class MemoryShortageSystemTest
{
    private static final int LINKS = 8;
    private static final long ROOM_FOR_A_LINK = 7 * 1024 * 1024;

    private final TransportPair pair = new TransportPair(ChannelPreference.IPC);

    @TempDir
    private Path directory;
    private boolean isMounted;

    @BeforeEach
    void before()
    {
        pair.serverContext.driver().set(DIRECTORY, directory.resolve("driver").toString()).set(MIN_SHARED_MEMORY, 1L);
    }

    @AfterEach
    void after() throws Exception
    {
        try
        {
            pair.close();
        }
        finally
        {
            assertTrue(!isMounted || run("umount", "--lazy", directory.toString()));
        }
    }

    /** A driver and three links take all of it. */
    @Test
    @Tag("long")
    void shouldRefuseLinksThatItHasNoMemoryForAndServeTheOthers() throws Exception
    {
        mount("40m");
        pair.launch();
        final ClientLink first = pair.connect(Lane.REQUEST);
        final List<ClientLink> links = new ArrayList<>();
        for (int i = 0; i < LINKS; i++)
        {
            links.add(pair.client.connect(pair.server.address(), Lane.REQUEST));
        }
        pair.await("decided", () -> poll(links));

        final List<ClientLink> refused = links.stream().filter(ClientLink::isClosed).toList();
        assertTrue(refused.size() > 2, "refused: " + refused.size());
        for (final ClientLink link : refused)
        {
            assertEquals(ErrorCode.SHARED_MEMORY_TOO_SMALL, link.fault(), link.explanation());
        }

        assertTrue(first.isConnected() && !first.isClosed(), first.explanation());
        links.forEach(ClientLink::close);
        pair.await("released", () ->
        {
            pair.pollServer();
            // Aeron keeps what was closed mapped for ten seconds.
            return directory.toFile().getUsableSpace() > ROOM_FOR_A_LINK;
        });
        pair.connect(Lane.REQUEST);
        assertTrue(first.isConnected() && !first.isClosed(), first.explanation());
        for (final Throwable error : pair.serverErrors)
        {
            assertEquals(ErrorCode.SHARED_MEMORY_TOO_SMALL, AeronFailures.codeOf(error), error.toString());
        }
    }

    @Test
    void shouldServeTheOthersThoughMemoryIsGoneThatWasPromised() throws Exception
    {
        mount("200m");
        pair.launch();
        final ClientLink first = pair.connect(Lane.REQUEST);
        final AeronClientTransport other = AeronClientTransport.launch(
            new AeronClientContext().set(CHANNEL, ChannelPreference.IPC));
        final List<ClientLink> links = new ArrayList<>();
        for (int i = 0; i < LINKS; i++)
        {
            links.add(other.connect(pair.server.address(), Lane.REQUEST));
        }
        final Path ballast = directory.resolve("ballast");
        // Not from this heap: on a busy machine that stops the clients for longer than their timeout.
        final long ballastLength = directory.toFile().getUsableSpace() - 4 * 1024 * 1024;
        assertTrue(run("fallocate", "--length", Long.toString(ballastLength), ballast.toString()));
        pair.await("decided", () -> poll(links));
        assertTrue(links.stream().allMatch(ClientLink::isClosed));
        for (final ClientLink link : links)
        {
            assertEquals(ErrorCode.SHARED_MEMORY_TOO_SMALL, link.fault(), link.explanation());
        }

        other.close();
        Files.delete(ballast);
        assertTrue(first.isConnected() && !first.isClosed(), first.explanation());
        pair.connect(Lane.REQUEST);
        assertTrue(first.isConnected() && !first.isClosed(), first.explanation());
    }

    private void mount(final String size) throws InterruptedException
    {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", directory.toString());
        assumeTrue(isMounted, "may not mount");
    }

    private boolean poll(final List<ClientLink> links)
    {
        pair.pollServer();
        boolean areDecided = true;
        for (final ClientLink link : links)
        {
            link.poll(TransportPair.IGNORE, 1);
            areDecided &= link.isClosed() || link.isConnected();
        }
        return areDecided;
    }

    private static boolean run(final String... command)
    {
        return Shell.has(command[0]) && 0 == Shell.execute(List.of(command), Duration.ofSeconds(10)).exitCode();
    }
}
