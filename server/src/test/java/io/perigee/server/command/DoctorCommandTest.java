package io.perigee.server.command;

import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.server.terminal.ExitCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DoctorCommandTest
{
    private static final String NO_NAMESERVER = "127.0.0.1:1 does not answer";

    @TempDir
    private Path directory;

    @Test
    void shouldFailAtANameServerOfAnotherProtocol() throws IOException
    {
        try (DatagramSocket old = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            final CompletableFuture<Commands.Result> doctor =
                CompletableFuture.supplyAsync(() -> Commands.run("doctor", "-n", "127.0.0.1:" + old.getLocalPort()));
            final DatagramPacket packet = new DatagramPacket(new byte[1024], 1024);
            old.setSoTimeout(30_000);
            old.receive(packet);
            new MessageHeaderEncoder().wrap(new UnsafeBuffer(packet.getData()), 0).version(0);
            old.send(packet);

            final Commands.Result result = doctor.join();
            assertEquals(ExitCode.UNFIT, result.exitCode(), result.err());
            assertTrue(result.out().contains("speaks protocol 1"), result.out());
        }
    }

    @Test
    void shouldReportEachCheckAndItsFix() throws IOException
    {
        final Path data = directory.resolve("new");
        final Commands.Result result = Commands.run("doctor", "--data", data.toString(), "-n", "127.0.0.1:1");

        assertEquals(ExitCode.UNFIT, result.exitCode(), result.err());
        assertTrue(result.out().contains(NO_NAMESERVER), result.out());
        assertTrue(result.out().contains("  fix: start it, or let UDP pass to its port"), result.out());
        for (final String check : new String[]{"java", "cores", "memory", "net.core.rmem_max", "files", "data", "disk"})
        {
            assertTrue(result.lines().stream().anyMatch((line) -> line.matches("(ok|warning) +" + check + " .*")),
                () -> check + " in " + result.out());
        }
        assertFalse(Files.exists(data));
        assertEquals(0, Files.list(directory).count());
    }

    @Test
    void shouldRejectADirectoryThatABrokerRejects() throws IOException
    {
        Files.writeString(directory.resolve("letter.txt"), "not a file of Perigee");
        final String json = Commands.run("doctor", "--data", directory.toString(), "-o", "json").out();

        assertTrue(json.contains("{\"result\":\"failed\",\"check\":\"data\",\"text\":\"" + directory +
            "/letter.txt is not a file of Perigee"), json);
        assertFalse(json.contains("\"check\":\"disk\""), json);
    }
}
