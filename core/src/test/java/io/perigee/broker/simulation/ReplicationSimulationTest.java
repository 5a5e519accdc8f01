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

class ReplicationSimulationTest
{
    private static final int FULL_SEEDS = 100;
    private static final int SEEDS = Seeds.count(12, FULL_SEEDS);

    @Test
    void shouldKeepItsPromisesUnderFaults()
    {
        final Occurrences occurrences =
            SeedRunner.run(ReplicationSimulationTest.class, Seeds.all(SEEDS), ReplicationRun::new);

        if (occurrences.runCount() >= FULL_SEEDS)
        {
            final Set<TraceKind> kinds = EnumSet.range(TraceKind.SLAVE_COPYING, TraceKind.DISK_REPLACED);
            kinds.addAll(EnumSet.range(TraceKind.BROKER_STARTED, TraceKind.BROKER_DIED_IN_STORAGE));
            kinds.add(TraceKind.BATCH_RECORD_DELIVERED);
            assertEquals(List.of(), occurrences.missing(kinds), "these kinds of events never occurred");
        }
    }

    @Test
    void shouldRepeatARunFromItsSeed()
    {
        assumeFalse(Seeds.isReplay());
        assertEquals(hashOf(1), hashOf(1));
    }

    private static int hashOf(final long seed)
    {
        final ReplicationRun run = new ReplicationRun(seed);
        run.run();
        return run.trace().hash();
    }
}
