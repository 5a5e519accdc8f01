package io.perigee.server.command;

import io.perigee.process.Await;
import io.perigee.server.FreePorts;
import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Processes that resolve names from a file, in which a host gets another address.
 */
@Tag("system")
@Timeout(180)
class MovedHostSystemTest
{
    private final NameServerProcess nameServer = Servers.nameServer();
    private final List<ChildCommand> children = new ArrayList<>();
    private final int port = FreePorts.find("127.0.0.1", 4);

    @TempDir
    private Path directory;

    @AfterEach
    void close()
    {
        children.forEach(ChildCommand::close);
        nameServer.close();
    }

    /** The master acknowledges only if its slave has found it again. Members of a Raft group use the same sessions. */
    @Test
    @Tag("long")
    void shouldFollowMasterWithSlaveAndSubscriber() throws Exception
    {
        final ChildCommand master = startMasterAt("127.0.0.2");
        start("broker", "--of", "b0", "--data", directory + "/slave", "--port", "" + (port + 2)).awaitLine("ready");
        awaitSuccess("topics", "create", "orders", "--queues", "1");
        awaitSuccess("pub", "orders", "one");
        final ChildCommand subscriber = start("sub", "orders", "--from", "0", "--raw", "--group", "risk");
        subscriber.awaitLine("one");

        master.terminate();
        assertEquals(0, master.awaitExit());
        startMasterAt("127.0.0.3");
        awaitSuccess("pub", "orders", "two");

        subscriber.awaitLine("two");
    }

    @Test
    @Tag("long")
    void shouldStartBeforeItsNameServerHasAnAddress() throws Exception
    {
        final Path hosts = Files.writeString(directory.resolve("hosts"), "");
        final ChildCommand broker = ChildCommand.start(
            Files.createDirectory(directory.resolve("broker")),
            List.of("jdk.net.hosts.file=" + hosts, "perigee.journal.segment.length=8m"),
            "broker", "--port", "" + port, "--data", directory + "/data", "--idle", "backoff",
            "-n", nameServer.address().replace("127.0.0.1", "ns.test"));
        children.add(broker);
        broker.awaitLine("ready");

        Files.writeString(hosts, "127.0.0.1 ns.test\n");

        awaitSuccess("topics", "create", "orders");
    }

    private ChildCommand startMasterAt(final String address) throws IOException
    {
        Files.move(Files.writeString(directory.resolve("hosts.new"), address + " master.test\n"),
            directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
        return start("broker", "--bind", "master.test", "--port", "" + port,
            "--required-slaves", "1", "--data", directory + "/master").awaitLine("ready");
    }

    private ChildCommand start(final String... args) throws IOException
    {
        final ChildCommand child = ChildCommand.start(
            Files.createDirectory(directory.resolve("child-" + children.size())),
            List.of("jdk.net.hosts.file=" + directory.resolve("hosts"),
                "perigee.client.transport=udp", "perigee.journal.segment.length=8m",
                "perigee.broker.idle.strategy=backoff"),
            Stream.concat(Stream.of(args), Stream.of("-n", nameServer.address())).toArray(String[]::new));
        children.add(child);
        return child;
    }

    private void awaitSuccess(final String... args)
    {
        Await.until(() -> 0 == start(args).awaitExit());
    }
}
