package io.perigee.perf;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.workload.Definition;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Plain workloads against the real servers of the peers. Maven fetches their jars.
 */
@Tag("system")
@Tag("long")
class PeersSystemTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        target=perigee,transport=udp
        target=archive,transport=udp
        target=cluster,replicas=1,subscriptionsPerTopic=0,messageSize=1m,messages=20
        target=kafka
        target=rocketmq
        target=rocketmq,linger=10ms
        target=nats
        """)
    void shouldCarryAFullWindowOnEthernet(final String keys)
    {
        assumeTrue(!keys.contains("nats") || Shell.has(PeerRig.NATS_SERVER), "needs " + PeerRig.NATS_SERVER);
        final LoadSettings settings = new Definition(Path.of("plain")).with("producerRate=max,messages=40k,warmup=0," +
            "flush=async,partitionsPerTopic=4,keys=100,network=ethernet,idle=backoff," + keys).loads("").get(0);

        try (Rig rig = new Rig(new JvmFlags("-XX:TieredStopAtLevel=1"), null, null))
        {
            final LoadResult result = rig.run(settings);

            assertEquals("", result.failure());
            assertEquals(settings.get(LoadKey.MESSAGES), result.json().path("received").asLong());
            assertEquals(!keys.contains("cluster"), result.json().has("offsetsChecked"));
            assertTrue(result.json().at("/network/name").asString().startsWith("ethernet") ||
                result.json().path("network").has("warning"));
        }
    }
}
