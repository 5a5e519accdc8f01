package io.perigee.broker.simulation;

import io.perigee.sim.Occurrences;
import io.perigee.sim.Seeds;
import io.perigee.sim.TraceKind;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

class ClusterSimulationTest
{
    private static final int SEEDS_FOR_ALL_KINDS = 24;
    private static final int SEEDS = Seeds.count(4, 100);
    private static final int REPEATED_SEEDS = Seeds.count(1, 2);
    private static final Set<TraceKind> KINDS = EnumSet.of(
        TraceKind.BROKER_STARTED, TraceKind.BROKER_KILLED, TraceKind.BROKER_POWER_LOST, TraceKind.BROKER_CLOSED,
        TraceKind.BROKER_DIED_ANSWERING, TraceKind.BROKER_HUNG, TraceKind.BROKER_CUT_OFF, TraceKind.TERM_ENDED,
        TraceKind.NAMESERVER_STOPPED, TraceKind.CLIENT_CRASHED, TraceKind.CLIENT_CLOSED, TraceKind.CLIENT_HUNG,
        TraceKind.CLIENT_CUT_OFF, TraceKind.LINK_LOST, TraceKind.NETWORK_CLOGGED, TraceKind.DATAGRAM_LOST,
        TraceKind.DATAGRAM_DUPLICATED, TraceKind.DATAGRAM_REORDERED, TraceKind.SESSION_EXPIRED,
        TraceKind.ACKNOWLEDGED, TraceKind.OUTCOME_UNKNOWN, TraceKind.REFUSED, TraceKind.REPEATED,
        TraceKind.DUPLICATE_SUPPRESSED, TraceKind.SEND_MOVED, TraceKind.ROUTE_CHANGED, TraceKind.READ,
        TraceKind.QUEUE_RELEASED, TraceKind.QUEUE_TAKEN_OVER, TraceKind.MESSAGE_FAILED, TraceKind.MESSAGE_RETRIED,
        TraceKind.DEAD_LETTER, TraceKind.KEY_SHARED, TraceKind.GROUP_STARTED, TraceKind.BATCH_RECORD_DELIVERED);

    @Test
    void shouldKeepItsPromisesUnderFaults()
    {
        final Occurrences occurrences =
            SeedRunner.run(ClusterSimulationTest.class, Seeds.all(SEEDS), ClusterRun::new);
        if (occurrences.runCount() >= SEEDS_FOR_ALL_KINDS)
        {
            assertEquals(List.of(), occurrences.missing(KINDS), "these kinds of events never occurred");
        }
    }

    @Test
    void shouldRepeatARunFromItsSeed()
    {
        assumeFalse(Seeds.isReplay());
        for (long seed = 1; seed <= REPEATED_SEEDS; seed++)
        {
            assertEquals(hashOf(seed), hashOf(seed), "seed " + seed);
        }
    }

    private static int hashOf(final long seed)
    {
        final ClusterRun run = new ClusterRun(seed);
        run.run();
        return run.trace().hash();
    }
}
