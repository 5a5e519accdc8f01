package io.perigee.gateway;

import io.perigee.process.ChildProcess;
import io.perigee.process.RocketMqServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@Tag("long")
@EnabledOnOs(OS.LINUX)
class RealRocketMqTest
{
    /** As /proc/net/tcp has them. */
    private static final String LOOPBACK = "0100007F";
    private static final String LISTENING = "0A";

    @Test
    void shouldListenOnLoopbackOnly(@TempDir final Path home) throws IOException
    {
        try (RocketMqServers servers = RealRocketMq.start(home))
        {
            assertEquals(List.of(LOOPBACK, LOOPBACK), listenersOf(servers.processes().get(0)));
            assertEquals(List.of(LOOPBACK), listenersOf(servers.processes().get(1)));
        }
    }

    private static List<String> listenersOf(final ChildProcess process) throws IOException
    {
        final Path proc = Path.of("/proc", Long.toString(process.pid()));
        final List<String> addresses = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(proc.resolve("fd")))
        {
            final List<String> open = descriptors.map(RealRocketMqTest::targetOf).toList();
            for (final Path table : Stream.of("net/tcp", "net/tcp6").map(proc::resolve).filter(Files::exists).toList())
            {
                Files.readAllLines(table).stream().map((line) -> line.trim().split(" +"))
                    .filter((row) -> LISTENING.equals(row[3]) && open.contains("socket:[" + row[9] + "]"))
                    .forEach((row) -> addresses.add(row[1].split(":")[0]));
            }
        }
        return addresses;
    }

    private static String targetOf(final Path descriptor)
    {
        try
        {
            return Files.readSymbolicLink(descriptor).toString();
        }
        catch (final IOException ignored)
        {
            return "closed";
        }
    }
}
