package io.perigee.perf.cost;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import io.perigee.process.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class CostsTest
{
    private static final int MESSAGES = 20;

    private final ObjectNode json = JsonNodeFactory.instance.objectNode();

    @TempDir
    private Path directory;

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldCountWakeUpsAndSendsFromTheFirstLoadOn() throws IOException
    {
        try (ChildProcess server = newServer();
            DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            final CostMeter meter = new CostMeter(
                new LoadSettings().with(LoadKey.CARRIER, Carrier.UDP).with(LoadKey.SERVER_PIDS, List.of(server.pid())));
            echo(server);
            echo(server);
            for (int turn = 0; turn < 2; turn++)
            {
                meter.begin();
                echo(server);
                for (int i = 0; i < MESSAGES; i++)
                {
                    socket.send(new DatagramPacket(new byte[1], 1, socket.getLocalSocketAddress()));
                }
                meter.end();
            }
            meter.addTo(json, 1_000_000_000, 2 * MESSAGES);
        }

        assertEquals(1, json.path("serverWakeUpsPerMessage").asDouble(), 0.5);
        assertEquals(2 * MESSAGES, json.at("/serverThreads/cat/wakeUpsPerSecond").asDouble(), MESSAGES);
        assertTrue(json.path("udpSendsPerMessage").asDouble() >= 1, json::toString);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldDivideTheTimeOfTheServersByTheDeliveries()
    {
        final CostMeter meter = new CostMeter(new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E)
            .with(LoadKey.SUBSCRIBERS, 50).with(LoadKey.CARRIER, Carrier.IPC)
            .with(LoadKey.SERVER_PIDS, List.of(CostMeter.SELF)));
        while (!json.has("serverCpuUs"))
        {
            meter.begin();
            meter.end();
            meter.addTo(json, 1_000_000_000, MESSAGES);
        }

        assertEquals(1_000 * json.path("serverCpuUs").asDouble() / 50,
            json.path("serverCpuNsPerDelivery").asDouble(), 0.1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldCountAReadAndAWriteForEachEcho()
    {
        try (ChildProcess server = newServer())
        {
            echo(server);
            SystemCalls.count(List.of(server.pid()), () -> echo(server), json);
        }

        assumeTrue(json.has("serverSystemCallsPerMessage"), "needs Linux's perf and its rights");
        assertEquals(2, json.path("serverSystemCallsPerMessage").asDouble(), 0.1);
    }

    @Test
    void shouldReadTheCountsOfThreadsWithAnyName()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 1_000; i++)
        {
            final String name = random.ints(random.nextInt(16), 0, 6).mapToObj((it) -> "a-,1 :".substring(it, it + 1))
                .collect(Collectors.joining());
            final long calls = random.nextInt(1_000_000);

            assertEquals(Map.of("71", calls), SystemCalls.parse(Stream.of(name,
                name + "-71," + (calls + 5) + ",,raw_syscalls:sys_enter,400,100.00,,",
                name + "-71,5,,syscalls:sys_enter_sched_yield,400,100.00,,",
                name + "-72,<not counted>,,raw_syscalls:sys_enter,0,100.00,,")), name);
        }
    }

    private ChildProcess newServer()
    {
        return new ChildProcess("the server", List.of("cat"), directory.resolve("server.log"));
    }

    private static long echo(final ChildProcess server)
    {
        for (int i = 0; i < MESSAGES; i++)
        {
            final int lines = server.lines().size();
            // A server that is preempted after its answer would find the next line without a sleep.
            server.await(() -> ProcessCosts.text(Path.of("/proc/" + server.pid(), "stat")).contains(") S "),
                Duration.ofSeconds(20));
            server.send("message");
            server.await(() -> server.lines().size() > lines, Duration.ofSeconds(20));
        }
        return MESSAGES;
    }
}
