package io.perigee.faultlab.cluster;

import io.perigee.faultlab.experiment.ExperimentRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Tag("long")
@Timeout(180)
class ClusterExperimentsTest
{
    private static final long SEED = 20;
    private static final long RATE = 2_000;
    private static final long EVENTS = 20;
    private static final BrokerShare LOST = new BrokerShare(1, 3);

    private final ExperimentRun run = new ExperimentRun(SEED, 0);

    @Test
    void shouldKeepAllMessagesWhenABrokerIsKilled() throws Exception
    {
        new ProducersExperiment(LOST, RATE, null).run(run);

        assertEquals(1, run.counts().get("brokers killed"));
        assertTrue(run.counts().get("messages read") >= run.counts().get("messages acknowledged"));
    }

    @Test
    void shouldSendElsewhereWhileABrokerIsStopped() throws Exception
    {
        new ProducersExperiment(LOST, RATE, Duration.ofSeconds(7)).run(run);

        assertTrue(run.counts().get("messages acknowledged") > 0);
    }

    @Test
    void shouldGoOnWithoutNameServers() throws Exception
    {
        new NameServerExperiment(NameServerExperiment.NAMESERVERS, RATE, Duration.ofSeconds(2)).run(run);

        assertEquals(0, run.counts().get("sends without an answer"));
    }

    @Test
    void shouldConsumeAllMessagesWhileMembersComeAndGo() throws Exception
    {
        new RebalanceExperiment(EVENTS, RATE, false).run(run);

        assertTrue(run.counts().get("processes with members killed") > 0);
        assertTrue(run.counts().get("processes with members stopped") > 0);
        assertTrue(run.counts().get("messages consumed") >= run.counts().get("messages acknowledged"));
    }

    @Test
    void shouldKeepAllMessagesWhenASlaveIsPromoted()
    {
        new ReplicationExperiment(3).run(run);

        assertEquals(1, run.counts().get("masters killed and replaced"));
        assertTrue(run.counts().get("bytes equal in both logs") > 0);
    }
}
