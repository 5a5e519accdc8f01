package io.perigee.perf.process;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.Workload;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("system")
class NetworkSystemTest
{
    private final LoadSettings settings =
        new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E).with(LoadKey.ETHERNET, true);

    @Test
    void shouldGiveAllProcessesTheMtuOfEthernet(@TempDir final Path directory)
    {
        try (Network network =
            new Network(settings.with(LoadKey.CARRIER, Carrier.UDP).with(LoadKey.RESULT_DIRECTORY, directory)))
        {
            assumeTrue(network.isSeparate(), "needs a network namespace");
            final List<String> prefix = network.prefix(Network.SERVER);
            final List<String> command = command(network);

            assertTrue(Shell.run(Topology.with(prefix, Shell.path("ip"), "link")).contains(" mtu 1500 "));
            assertEquals(prefix, command.subList(0, prefix.size()));
            assertEquals("ethernet", described(network).path("name").asString());
        }
    }

    @ParameterizedTest
    @CsvSource({"ARCHIVE, ethernet-datagrams", "KAFKA, loopback"})
    void shouldNameWhatItDidWithoutANamespace(final Peer peer, final String name)
    {
        try (Network network = new Network(settings.with(LoadKey.CARRIER, Carrier.UDP).with(LoadKey.PEER, peer),
            NetworkSystemTest::refuse))
        {
            assertEquals(name, described(network).path("name").asString());
            assertTrue(described(network).path("warning").asString().contains("(Operation not permitted)"));
            assertTrue(command(network).contains("-Dperigee.client.udp.mtu.length=1408"));
        }
    }

    @Test
    void shouldLeaveSharedMemoryAlone()
    {
        try (Network network = new Network(settings.with(LoadKey.CARRIER, Carrier.IPC), NetworkSystemTest::refuse))
        {
            assertEquals("shared-memory", described(network).path("name").asString());
            assertFalse(settings.toJson().has("network"));
        }
    }

    private static Namespaces refuse(final Path directory)
    {
        throw new RunException("it printed:\nOperation not permitted");
    }

    private static List<String> command(final Network network)
    {
        return network.common(new JvmFlags("")).command(false, List.of(), "Main", List.of());
    }

    private JsonNode described(final Network network)
    {
        return network.describe(new LoadResult(settings)).json().path("network");
    }
}
