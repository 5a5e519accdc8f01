package io.perigee.transport.aeron;

import io.perigee.process.Shell;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.driver.DriverAccess;
import io.perigee.transport.aeron.driver.DriverDirectories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.ACCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * What other users of the host can do to a media driver, and with it.
 */
@Tag("system")
@Timeout(60)
class OtherUserSystemTest
{
    private static final String USER_NAME = "user.name";
    private static final String SHARED_MEMORY = "/dev/shm/";

    private final TransportPair pair = new TransportPair(ChannelPreference.UDP);
    private final String realName = System.getProperty(USER_NAME);
    /** Of a user whose directories no other test and no server uses. */
    private final String name = "test-" + ProcessHandle.current().pid();

    @TempDir
    private Path directory;

    @BeforeEach
    void before()
    {
        OtherUser.assume();
        System.setProperty(USER_NAME, name);
    }

    @AfterEach
    void after() throws IOException, InterruptedException
    {
        System.setProperty(USER_NAME, realName);
        pair.close();
        Shell.run(List.of("sh", "-c", "rm -rf " + SHARED_MEMORY + "perigee-" + name + "*"));
    }

    /** LINK stands for a link to a directory of ours, NAME for where this user's drivers live. */
    @ParameterizedTest
    @ValueSource(strings = {
        "mkdir NAME-4100001-x; LINK NAME-4100001-x/l",
        "mkdir NAME-4100001-x; yes 'no media driver' | head -c 8192 > NAME-4100001-x/cnc.dat",
        "mkdir NAME; mkdir NAME/4100001-x; LINK NAME/4100001-x/l; touch NAME/4100001-x.lock",
        "LINK NAME",
        "touch NAME",
        "mkfifo NAME",
        "mkdir NAME NAME.1; chmod 777 NAME NAME.1; LINK NAME.1/l; LINK NAME.2"})
    void shouldStartWhateverOthersPutIntoSharedMemory(final String script) throws IOException, InterruptedException
    {
        final Path victim = Files.createDirectories(directory.resolve("victim/private"));
        Files.writeString(victim.resolve("file"), "precious");
        OtherUser.run(script
            .replace("LINK", "ln -s " + directory.resolve("victim"))
            .replace("NAME", SHARED_MEMORY + "perigee-" + name));

        pair.launch();
        pair.connect(Lane.REQUEST);
        final Path parent = Path.of(pair.server.driverDirectory()).getParent();
        pair.close();

        assertEquals("precious", Files.readString(victim.resolve("file")));
        assertEquals(1, Files.list(victim.getParent()).count());
        assertEquals(parent, Path.of(DriverDirectories.newDirectory(pair.serverErrors::add)).getParent());
        assertEquals(0, Files.list(parent).count(), "left in " + parent);
    }

    @Test
    void shouldKeepMessagesFromOthers() throws IOException, InterruptedException
    {
        pair.launch();
        pair.connect(Lane.REQUEST);
        final Path driver = Path.of(pair.server.driverDirectory());

        OtherUser.run("! ls " + driver.getParent() + "; ! ls " + driver + "; ! cat " + driver.resolve("cnc.dat"));
        try (var logs = Files.list(driver.resolve("publications")))
        {
            for (final Path log : logs.toList())
            {
                OtherUser.run("! cat " + log);
            }
        }
    }

    @Test
    void shouldInsistOnTheUmaskThatOthersNeed()
    {
        pair.serverContext.driver().set(ACCESS, DriverAccess.ALL);
        final TransportException ex = assertThrows(TransportException.class, pair::launch);
        assertEquals(ErrorCode.CONFIGURATION_INVALID, ex.code());
        assertTrue(ex.getMessage().contains("perigee.driver.access=all needs the umask 000"), ex.getMessage());
    }

    @Test
    void shouldTellAnotherUserWhyItCannotShareMemory() throws IOException, InterruptedException
    {
        pair.launch();
        final String reason = pair.server.driverDirectory() + " belongs to the user root and is open to its owner only";
        try (PeerProcess client = launchClient(pair.server.address(), ChannelPreference.AUTO))
        {
            pair.awaitFrames();
            await(client, "is reached through UDP: " + reason);
        }
        try (PeerProcess client = launchClient(pair.server.address(), ChannelPreference.IPC))
        {
            await(client, "ended: shared memory was requested, but " + reason);
        }
    }

    @Test
    void shouldShareMemoryWithUsersWhoMay() throws IOException, InterruptedException
    {
        final int port = pair.serverContext.get(REQUEST_PORT);
        final String driver = DriverDirectories.newDirectory(pair.serverErrors::add);
        final BrokerAddress address = PeerProcess.addressOfServer(port, driver);
        final List<String> prefix = List.of("sh", "-c", "umask 000; exec \"$0\" -Dperigee.driver.access=all \"$@\"");
        try (PeerProcess server = PeerProcess.launchServer(port, driver, prefix))
        {
            await(server, "ready");
            assertEquals("rwxr-xr-x", permissions(driver));
            assertEquals("rwxr-xr-x", permissions(driver + "/publications"));
            try (PeerProcess client = launchClient(address, ChannelPreference.IPC))
            {
                await(server, "first frame");
                assertTrue(client.isAlive());
            }
        }
    }

    /** An Aeron client writes to the files that its driver names. */
    @Test
    void shouldNotTrustADriverOfAnotherUser() throws IOException, InterruptedException
    {
        final String driver = SHARED_MEMORY + "perigee-" + name;
        OtherUser.run("mkdir -m 777 " + driver + "; head -c 8192 /dev/zero > " + driver + "/cnc.dat");
        pair.launch();
        final BrokerAddress real = pair.server.address();
        final AeronClientTransport client = AeronClientTransport.launch(new AeronClientContext());
        try (client)
        {
            final ClientLink link = client.connect(new BrokerAddress(real.bootIdHigh(), real.bootIdLow(), driver,
                real.host(), real.requestPort(), real.controlPort()), Lane.REQUEST);
            pair.await("connected", () ->
            {
                pair.pollServer();
                link.poll(TransportPair.IGNORE, 1);
                return link.isConnected();
            });
            assertEquals(Hosts.LOOPBACK_MTU_LENGTH - 32, link.maxFrameLengthBytes());
        }
        assertTrue(AeronClientTransport.sharedMemoryObstacle(driver).contains("belongs to the user nobody, who is"));
    }

    private static String permissions(final String path) throws IOException
    {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(path)));
    }

    /** Not all of the class path need be readable for others, so they get a copy. */
    private PeerProcess launchClient(final BrokerAddress address, final ChannelPreference preference)
        throws IOException, InterruptedException
    {
        final Path copies = Files.createDirectories(directory.resolve("lib"));
        final StringBuilder classPath = new StringBuilder();
        for (final String entry : PeerProcess.CLASS_PATH.split(File.pathSeparator))
        {
            final Path copy = copies.resolve(classPath.length() + "-" + Path.of(entry).getFileName());
            if (Files.exists(Path.of(entry)) && !Files.exists(copy))
            {
                Shell.run(List.of("cp", "-r", entry, copy.toString()));
            }
            classPath.append(copy).append(File.pathSeparator);
        }
        Shell.run(List.of("chmod", "-R", "a+rX", directory.toString()));
        final List<String> prefix = new ArrayList<>(OtherUser.PREFIX);
        prefix.addAll(List.of("env", "JAVA_TOOL_OPTIONS=-D" + USER_NAME + "=" + name + "-other"));
        return PeerProcess.launchClient(address, preference, prefix, classPath.toString());
    }

    private void await(final PeerProcess child, final String text)
    {
        pair.await(text, () ->
        {
            if (null != pair.server)
            {
                pair.pollServer();
            }
            return child.errors().contains(text);
        });
    }
}
