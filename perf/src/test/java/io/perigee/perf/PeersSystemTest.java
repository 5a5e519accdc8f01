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
        target=classic,secure=true
        target=archive,transport=udp,peer.archive.fileIoMaxLength=2097152,peer.driver.statusMessageTimeoutNs=50000000
        target=cluster,replicas=1,subscriptionsPerTopic=0,messageSize=1m,messages=20,peer.consensus.logFragmentLimit=64
        target=kafka,window=100k,peer.server.num.io.threads=2,peer.producer.linger.ms=2,peer.consumer.fetch.min.bytes=2
        target=rocketmq
        target=rocketmq,linger=10ms,peer.producer.batchMaxBytes=65536,peer.consumer.pullBatchSize=512
        target=nats,peer.server.max_pending=2GB,peer.consumer.bufferSize=131072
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
