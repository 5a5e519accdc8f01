package io.perigee.server.command;

import io.perigee.process.Await;
import io.perigee.protocol.access.Principal;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.server.terminal.ExitCode;
import io.perigee.transport.tcp.BadCredentials;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Starts and ends of {@code console} and {@code dev --console}.
 */
@Tag("system")
@Timeout(120)
class ConsoleCommandSystemTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldReportThatThereIsNoServer()
    {
        final Commands.Result result = Commands.run("console", "--port", "0", "-n", "127.0.0.1:1");

        assertEquals(ExitCode.UNREACHABLE, result.exitCode());
        assertEquals("", result.out());
        assertTrue(result.err().startsWith("error PG-1001: no NameServer answered"), result.err());
    }

    @Test
    void shouldReportThePortInUseBeforeTheBrokerStarts() throws IOException
    {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")))
        {
            final Path data = directory.resolve("data");
            final String port = String.valueOf(other.getLocalPort());
            final Commands.Result result = Commands.run("dev", "--data", data.toString(), "--console", port);

            assertEquals(ExitCode.UNFIT, result.exitCode());
            assertEquals(List.of(
                "error PG-4002: the console cannot listen on 127.0.0.1:" + port + ": Address already in use",
                "  Choose an address of this host, and a free port with --console."), result.err().lines().toList());
            assertFalse(Files.exists(data));
        }
    }

    @Test
    @Tag("long")
    void shouldBeReadOnlyAndOutliveItsBroker() throws Exception
    {
        try (ChildCommand dev = ChildCommand.start(directory, List.of(),
            "dev", "--data", directory.resolve("data").toString(), "--port", "0", "--console", "0"))
        {
            final String builtIn = link(dev, "Console:");
            Await.until(() -> request("GET", builtIn, "topics").contains("\"demo\""));
            final String nameServer = dev.lines().get(0).replaceFirst(".*nameserver (\\S+).*", "$1");
            try (ChildCommand console =
                ChildCommand.start(directory, List.of(), "console", "--port", "0", "-n", nameServer))
            {
                final String link = link(console, "ready");
                assertTrue(request("POST", link, "reset?group=g&topic=demo&to=0").contains("the console is read-only"));
                Await.until(() -> request("GET", link, "topics").contains("\"stale\":false"));

                stop(dev);
                Await.until(() -> request("GET", link, "topics").contains("\"stale\":true"));
                assertTrue(request("GET", link, "status").contains("\"current\":false"));
                stop(console);
            }
        }
    }

    @Test
    @Tag("long")
    void shouldNeedALoginBesideASecuredBroker() throws Exception
    {
        final TestAuthority authority = new TestAuthority("prod");
        final String user = "perigee.client.credentials=" + authority.issue(directory, Principal.Kind.USER, "ops");
        try (ChildCommand dev = ChildCommand.start(directory, List.of(),
            "dev", "--data", directory.resolve("data").toString(), "--port", "0", "--console", "0",
            "--credentials", authority.issue(directory, Principal.Kind.BROKER, "b0").toString()))
        {
            assertEquals(200, describeTopic(link(dev, "Console:"), BadCredentials.none(authority)));
            final String nameServer = dev.lines().get(0).replaceFirst(".*nameserver (\\S+).*", "$1");
            try (ChildCommand console =
                ChildCommand.start(directory, List.of(user), "console", "--port", "0", "-n", nameServer))
            {
                assertEquals(403, describeTopic(link(console, "ready"), BadCredentials.none(authority)));
                stop(console);
            }
            stop(dev);
        }
    }

    /** Returns the status with the token, after a refusal without it. */
    private static int describeTopic(final String readyLine, final SSLContext tls) throws IOException
    {
        final String[] parts = readyLine.split("https://|/#token=|  login token in ");
        assertEquals(parts[2], Files.readString(Path.of(parts[3])).strip());
        final String path = "/api/v1/topic?name=demo";
        assertEquals(401, HttpAnswer.get(parts[1], path, tls).status());
        final HttpURLConnection http = HttpAnswer.open(parts[1], path, tls);
        http.setRequestProperty("Authorization", "Bearer " + parts[2]);
        return HttpAnswer.read(http).status();
    }

    private static void stop(final ChildCommand command)
    {
        command.terminate();
        assertEquals(ExitCode.OK, command.awaitExit(), command.errors());
    }

    private static String link(final ChildCommand command, final String start)
    {
        command.awaitLine(start);

        return command.lines().get(command.lines().size() - 1).replaceFirst(".* http", "http");
    }

    private static String request(final String method, final String link, final String resource) throws IOException
    {
        final String[] parts = link.split("#token=");
        final HttpURLConnection http =
            (HttpURLConnection)URI.create(parts[0] + "api/v1/" + resource).toURL().openConnection();
        http.setRequestProperty("Authorization", "Bearer " + parts[1]);
        http.setRequestMethod(method);

        return new String(
            (200 == http.getResponseCode() ? http.getInputStream() : http.getErrorStream()).readAllBytes(), UTF_8);
    }
}
