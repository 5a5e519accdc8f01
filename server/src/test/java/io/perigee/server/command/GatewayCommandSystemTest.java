package io.perigee.server.command;

import io.perigee.process.Await;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.FreePorts;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.server.terminal.ExitCode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class GatewayCommandSystemTest
{
    private static final String HOST = "127.0.0.1";

    private final int port = FreePorts.find(HOST, 8);
    private final String nameServer = HOST + ":" + (port + 5);

    @TempDir
    private Path directory;

    @Test
    void shouldBeUnhealthyWithoutBrokersAndRefuseATakenPort()
    {
        final String[] arguments = {"gateway", "-n", nameServer, "--port", Integer.toString(port)};
        try (ChildCommand gateway = ChildCommand.start(directory, List.of(), arguments))
        {
            gateway.awaitLine("ready  gateway " + HOST + ":" + port);
            assertEquals(503, get("/health").status());
            Await.until(() -> gateway.errors().contains(nameServer + ": no NameServer answered"));

            final Commands.Result second = Commands.run(arguments);
            assertNotEquals(ExitCode.OK, second.exitCode());
            assertTrue(second.err().startsWith("error PG-") && second.err().contains(":" + port), second.err());

            gateway.terminate();
            assertEquals(ExitCode.OK, gateway.awaitExit(), gateway::errors);
        }
    }

    @ParameterizedTest
    @CsvSource({"UTF-16, repeats a user in line 3", "X-UTF-32LE-BOM, repeats a user in line 3",
        "ISO-8859-1, line 2 is not UTF-8", "UTF-16LE, line 1 is not UTF-8"})
    void shouldDecodeTheSecretsLikeOtherFiles(final String charset, final String fault) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("secrets"),
            "ann = first-key\r\n# Z\u00fcrich\r\nann = second-key\r\n", Charset.forName(charset));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));

        final Commands.Result result =
            Commands.run("gateway", "-n", nameServer, "--port", "0", "--secrets", file.toString());
        assertTrue(result.err().contains(fault), result.err());
    }

    @Test
    void shouldCountTheClientsOfTheGatewayOfDev() throws IOException
    {
        try (ChildCommand dev = ChildCommand.start(
            directory, List.of("perigee.gateway.port=" + port, "perigee.gateway.broker.port=" + (port + 4)),
            "dev", "--gateway", "--console", Integer.toString(port + 3), "--port", Integer.toString(port + 5),
            "--data", directory + "/data", "--token-file", directory + "/token"))
        {
            assertTrue(dev.awaitLine("ready in ").lines().get(0).contains("  gateway " + HOST + ":" + port));
            Await.until(() -> 200 == get("/health").status());
            Await.until(() -> console("brokers").text().contains(HOST + ":" + (port + 4)));
            assertEquals(List.of(), Stream.of(console("groups").text(), get(port + 6, "/metrics").text(),
                Commands.run("groups", "-n", nameServer).out())
                .flatMap(String::lines).filter((line) -> line.contains(SystemTopics.GATEWAY))
                // The topic of that name has the ports.
                .filter((line) -> !line.contains("topic=\"" + SystemTopics.GATEWAY) || line.contains("group="))
                .toList());

            try (Socket socket = new Socket(HOST, port + 4))
            {
                sendHeartbeat(new DataOutputStream(socket.getOutputStream()));
                assertNotEquals(-1, socket.getInputStream().read());

                final HttpAnswer metrics = get("/metrics");
                assertEquals(1, metrics.value("perigee_gateway_connections"));
                assertEquals(1, metrics.value("perigee_gateway_consumers{broker=\"b0\",group=\"risk\"}"));
                final String page = Files.readString(Path.of("..", "docs", "reference", "metrics.md"));
                metrics.text().lines().filter((line) -> line.startsWith("# TYPE "))
                    .forEach((line) -> assertTrue(page.contains(line.split(" ")[2]), line));
            }
            dev.terminate();
            assertEquals(ExitCode.OK, dev.awaitExit(), dev::errors);
        }
    }

    /** The heap of a child is 128 MiB, half of the gateway's usual one. */
    @Test
    @Tag("long")
    void shouldHoldFiveThousandIdleConnections() throws IOException
    {
        final List<Socket> sockets = new ArrayList<>();
        try (ChildCommand dev = ChildCommand.start(
            directory, List.of(), "dev", "--port", Integer.toString(port + 5), "--data", directory + "/data");
            ChildCommand gateway = ChildCommand.start(directory, List.of(), "gateway", "-n", nameServer,
                "--port", Integer.toString(port), "--broker-port", Integer.toString(port + 4)))
        {
            gateway.awaitLine("ready ");
            Await.until(() -> 200 == get("/health").status());
            while (sockets.size() < 5000)
            {
                final Socket socket = new Socket(HOST, port + 4);
                sockets.add(socket);
                socket.setSoTimeout(30_000);
                sendHeartbeat(new DataOutputStream(socket.getOutputStream()));
                assertNotEquals(-1, socket.getInputStream().read(), gateway::errors);
            }
            assertEquals(5000, get("/metrics").value("perigee_gateway_connections"));

            CloseHelper.closeAll(sockets);
            Await.until(() -> 0 == get("/metrics").value("perigee_gateway_connections"));
            dev.terminate();
            assertEquals(ExitCode.OK, dev.awaitExit(), dev::errors);
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }

    private HttpAnswer console(final String resource) throws IOException
    {
        final HttpURLConnection http = HttpAnswer.open(HOST + ":" + (port + 3), "/api/v1/" + resource, null);
        http.setRequestProperty("Authorization", "Bearer " + Files.readString(directory.resolve("token")).strip());
        return HttpAnswer.read(http);
    }

    private static void sendHeartbeat(final DataOutputStream out) throws IOException
    {
        final String header = "{\"code\":34,\"opaque\":1,\"flag\":0}";
        final String body = "{\"clientID\":\"one\",\"consumerDataSet\":[{\"groupName\":\"risk\"}]}";
        out.writeInt(Integer.BYTES + header.length() + body.length());
        out.writeInt(header.length());
        out.writeBytes(header + body);
    }

    private HttpAnswer get(final String path)
    {
        return get(port + 1, path);
    }

    private static HttpAnswer get(final int httpPort, final String path)
    {
        try
        {
            return HttpAnswer.get(HOST + ":" + httpPort, path);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
