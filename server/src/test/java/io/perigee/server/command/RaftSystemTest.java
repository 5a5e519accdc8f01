package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.FreePorts;
import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import io.perigee.server.command.machine.Finding;
import io.perigee.server.command.machine.NetworkChecks;
import io.perigee.server.terminal.ExitCode;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(180)
class RaftSystemTest
{
    @TempDir
    private Path directory;
    private final NameServerProcess nameServer = Servers.nameServer();
    private final Map<Integer, ChildCommand> members = new HashMap<>();
    private final int firstPort = FreePorts.find("127.0.0.1", 8);

    @AfterEach
    void close()
    {
        members.values().forEach(ChildCommand::close);
        nameServer.close();
    }

    @Test
    void shouldSurviveItsLeaderAndReplaceIt() throws Exception
    {
        for (int id = 1; id <= 3; id++)
        {
            start(id, 1, 2, 3);
        }
        succeed("cluster", "health", "--wait", "90s");
        succeed("topics", "create", "orders", "--queues", "1");
        succeed("cluster", "transfer-leader", "b1", "--to", "1");
        assertDoctorFindsLeaderAtAddressOfFollower();
        final String one = succeed("pub", "orders", "one", "-o", "json").out().split("\"id\":\"|\"}")[1];

        members.get(1).close();
        succeed("pub", "orders", "two");
        assertTrue(succeed("query", "--id", one).out().matches("(?s).* " + one + " .* one\\s*"));
        assertTrue(run("cluster", "health").out().contains(member(1) + ": silent"));
        succeed("cluster", "remove-member", "b1", "1");
        succeed("cluster", "add-member", "b1", member(4));
        assertTrue(run("cluster", "promote-member", "b1", "4").err().contains(ErrorCode.MEMBER_BEHIND.label()));
        start(4, 2, 3, 4);
        succeed("cluster", "health", "--wait", "60s");
        assertTrue(succeed("cluster", "--interval", "1ms").out().contains("learner"));
        succeed("cluster", "promote-member", "b1", "4");
        succeed("cluster", "transfer-leader", "b1", "--to", "4");

        assertEquals(List.of("one", "two"), succeed("sub", "orders", "--until", "end", "--raw").lines());

        members.get(2).close();
        members.get(3).close();
        Commands.Result table = run("cluster", "--interval", "1ms");
        while (!table.out().contains("no leader"))
        {
            table = run("cluster", "--interval", "1ms");
        }
        assertEquals(ExitCode.PARTIAL, table.exitCode());
    }

    @Test
    void shouldSayThatAFailoverHasCostPubNoMessage() throws Exception
    {
        for (int id = 1; id <= 3; id++)
        {
            start(id, 1, 2, 3);
        }
        succeed("cluster", "health", "--wait", "90s");
        succeed("topics", "create", "orders", "--queues", "1");
        succeed("cluster", "transfer-leader", "b1", "--to", "1");
        try (ChildCommand pub =
            ChildCommand.start(directory, List.of(), "pub", "orders", "--lines", "-", "-n", nameServer.address()))
        {
            pub.send("one");
            Await.until(() -> 1 == pub.lines().size());
            members.get(1).close();
            pub.send("two");
            pub.closeInput();

            assertEquals(ExitCode.OK, pub.awaitExit());
            assertTrue(pub.errors().matches(
                "(?s).*the connection was lost meanwhile: PG-\\d+ .*; all messages were stored\\s*"), pub.errors());
        }
        assertEquals(List.of("one", "two"), succeed("sub", "orders", "--until", "end", "--raw").lines());
    }

    @Test
    void shouldRefuseAMemberWithTheAddressOfAnotherMachine()
    {
        final Commands.Result result = run("broker", "--id", "1", "--members", "1=192.0.2.1:10911",
            "--data", directory.toString());

        assertTrue(result.err().contains("192.0.2.1 is no address of this machine"), result.err());
    }

    private void assertDoctorFindsLeaderAtAddressOfFollower()
    {
        final AeronClientContext mapped = new AeronClientContext()
            .set(AeronClientContext.CHANNEL, ChannelPreference.UDP)
            .set(AeronClientContext.ADDRESS_MAP, "127.0.0.1:" + (firstPort + 2) + "=127.0.0.1:" + firstPort);
        try (PerigeeClient client =
            PerigeeClient.connect(new ClientContext().nameServers(nameServer.address()).aeronContext(mapped)))
        {
            final List<String> expected =
                List.of("b1 at 127.0.0.1:" + (firstPort + 2) + ": member 1 answers in its place");
            Await.until(() -> expected.equals(new NetworkChecks(client, true).run().stream()
                .filter((it) -> Finding.Result.FAILED == it.result())
                .map(Finding::text).toList()));
        }
    }

    private String member(final int id)
    {
        return id + "=127.0.0.1:" + (firstPort + 2 * (id - 1));
    }

    /** With a timeout that a busy build machine does not exceed. */
    private void start(final int id, final int... listed) throws IOException
    {
        final Path home = Files.createDirectories(directory.resolve("member-" + id));
        members.put(id, ChildCommand.start(home, List.of("perigee.raft.election.timeout=1s"),
            "broker", "--name", "b1", "-n", nameServer.address(), "--idle", "backoff", "--id", Integer.toString(id),
            "--members", IntStream.of(listed).mapToObj(this::member).collect(Collectors.joining(",")),
            "--data", home.resolve("data").toString()));
    }

    private Commands.Result succeed(final String... args)
    {
        return run(args).expect(ExitCode.OK);
    }

    private Commands.Result run(final String... args)
    {
        return Commands.runAt(nameServer.address(), args);
    }
}
