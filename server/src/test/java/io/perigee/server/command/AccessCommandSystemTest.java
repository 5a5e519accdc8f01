package io.perigee.server.command;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.FreePorts;
import io.perigee.server.access.SecretFile;
import io.perigee.server.terminal.ExitCode;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The operator's commands, from an empty directory on.
 */
@Tag("system")
@Timeout(180)
class AccessCommandSystemTest
{
    @TempDir
    private Path directory;
    private String nameServer;

    @Test
    void shouldCheckAPolicyFile() throws IOException
    {
        Files.writeString(directory.resolve("p"), "users.risk.read = [prices-*]");

        assertEquals("allowed: users.risk.read = \"prices-*\"\n",
            offline("access check risk read prices-eu --policy ./p").expect(ExitCode.OK).out());
        assertEquals("[{\"allowed\":false,\"rule\":\"users.risk.monitor is not true\"}]\n",
            offline("access check risk monitor --policy ./p -o json").expect(ExitCode.FAILED).out());
        assertError(ExitCode.USAGE, "needs the name", offline("access check risk read --policy ./p"));
        assertError(ExitCode.USAGE, "is no credentials file", offline("access issue user risk --out ./p"));
    }

    @Test
    void shouldReplaceOnlyTheCredentialsOfTheSameOwner() throws IOException
    {
        final String expired =
            new TestAuthority("prod").issue(Principal.Kind.BROKER, "b0", Instant.now().minusSeconds(60));
        final Path file = TestAuthority.write(directory.resolve("b0.pem"), expired);
        offline("access init --cluster prod --dir ./").expect(ExitCode.OK);

        assertError(ExitCode.USAGE, "belongs to broker b0", offline("access issue broker b1 --dir ./ --out ./b0.pem"));
        assertError(ExitCode.USAGE, "belongs to broker b0", offline("access issue user b0 --dir ./ --out ./b0.pem"));
        assertEquals(expired, Files.readString(file));

        offline("access issue broker b0 --dir ./ --out ./b0.pem").expect(ExitCode.OK);
        Files.writeString(file, expired.substring(0, expired.length() - 100));
        offline("access issue broker b0 --dir ./ --out ./b0.pem").expect(ExitCode.OK);
        assertTrue(SecretFile.read(file).identity().principal().isBroker("b0"));
    }

    @Test
    void shouldRejectCredentialsThatAVerbWouldIgnore()
    {
        assertError(ExitCode.USAGE, "belongs after 'status'", offline("cluster --credentials ./a status --dir ./"));
    }

    @Test
    @Tag("long")
    void shouldSecureABrokerAndRevokeAUser() throws IOException
    {
        final int port = FreePorts.find("127.0.0.1", 3);
        nameServer = "127.0.0.1:" + port;
        offline("access init --cluster prod --dir ./").expect(ExitCode.OK);
        try (ChildCommand issue = start(List.of(), "access issue broker b7 --dir ./"))
        {
            assertEquals(ExitCode.OK, issue.awaitExit(), issue::errors);
        }
        offline("access issue user risk --days 9 --dir ./ --out ./risk.pem").expect(ExitCode.OK);

        try (ChildCommand broker = start(List.of("perigee.nameserver.port=" + port),
            "broker --credentials ./access.out --data ./data --idle backoff"))
        {
            broker.awaitLine("ready ");
            assertError(ExitCode.OK, "no broker has the policy of", run("access status --dir ./"));
            run("access apply ./policy.conf").expect(ExitCode.OK);
            assertEquals("denied: users.risk.write has no rule for orders\n",
                run("access check risk write orders --dir ./").expect(ExitCode.FAILED).out());
            assertTrue(offline("journal dump ./data --from 0").out().contains("users.prometheus { monitor = true }"));

            revokeRunningUser();

            offline("access issue broker b8 --dir ./ --out ./b8.pem").expect(ExitCode.OK);
            assertError(ExitCode.UNREACHABLE, "at b7, but broker b8 did not answer", run("access apply ./policy.conf"));
            assertError(ExitCode.OK, "at each NameServer", revoke("b8.pem"));
            assertError(ExitCode.USAGE, "would lock out admin admin", revoke("admin.pem"));
        }
    }

    private void revokeRunningUser() throws IOException
    {
        run("topics create orders").expect(ExitCode.OK);
        run("pub orders hello").expect(ExitCode.OK);
        offline("access issue user feed --dir ./ --out ./feed.pem").expect(ExitCode.OK);
        Files.writeString(directory.resolve("policy.conf"), "\nusers.feed.write = [orders]", StandardOpenOption.APPEND);
        run("access apply ./policy.conf").expect(ExitCode.OK);
        try (ChildCommand sub = start(List.of(), "sub orders --raw --credentials ./risk.pem -n " + nameServer);
            ChildCommand pub = start(List.of(), "pub orders --credentials ./feed.pem -n " + nameServer))
        {
            pub.send("world");
            sub.awaitLine("world");
            final String status = run("access status --dir ./").expect(ExitCode.OK).lines().get(1);
            assertTrue(status.matches("b7 +master +\\S+ +required +2 +\\w{16} +0 .* user risk"), status);
            assertTrue(run("doctor --data ./scratch").lines().stream()
                .anyMatch((line) -> line.matches("warning +credentials .*user risk.* expires in 8 days")));

            revoke("risk.pem").expect(ExitCode.OK);
            revoke("feed.pem").expect(ExitCode.OK);
            final String refusal = ErrorCode.CREDENTIALS_REVOKED.label();
            sub.await(() -> sub.errors().contains(refusal), Duration.ofSeconds(30));
            assertError(ExitCode.FAILED, refusal, run("sub orders --credentials ./risk.pem"));
            pub.send("again");
            pub.await(() -> pub.errors().contains(refusal), Duration.ofSeconds(10));

            offline("access issue user risk --dir ./ --out ./risk.pem").expect(ExitCode.OK);
            offline("access issue user feed --dir ./ --out ./feed.pem").expect(ExitCode.OK);
            sub.awaitLine("again");
        }
    }

    private Commands.Result revoke(final String file) throws IOException
    {
        final Path policy = directory.resolve("policy.conf");
        Files.writeString(policy, Files.readString(policy).replace(
            "revoked = [", "revoked = [" + SecretFile.read(directory.resolve(file)).identity().serial() + ","));
        return run("access apply ./policy.conf");
    }

    private ChildCommand start(final List<String> properties, final String command)
    {
        return ChildCommand.start(directory, properties, words(command));
    }

    private Commands.Result run(final String command)
    {
        return Commands.runAt(nameServer, words(command));
    }

    private Commands.Result offline(final String command)
    {
        return Commands.run(words(command));
    }

    private String[] words(final String command)
    {
        return Stream.of(command.split(" ")).map((word) -> word.replace("./", directory + "/")).toArray(String[]::new);
    }

    private static void assertError(final int exitCode, final String text, final Commands.Result result)
    {
        assertTrue(result.expect(exitCode).err().contains(text), result.err());
    }
}
