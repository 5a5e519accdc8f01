package io.perigee.broker.simulation;

import io.perigee.sim.Occurrences;
import io.perigee.sim.Seeds;
import io.perigee.sim.TraceKind;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RaftSimulationTest
{
    private static final int SEEDS = 300;
    /** Seeds that have failed once. */
    private static final long[] KEPT_SEEDS = {};

    @Test
    void shouldKeepItsPromisesUnderFaults()
    {
        final Occurrences occurrences = SeedRunner.run(RaftSimulationTest.class, Seeds.all(SEEDS), RaftRun::new);

        if (occurrences.runCount() >= SEEDS)
        {
            final Set<TraceKind> kinds = EnumSet.range(TraceKind.READ_BESIDE_MASTER, TraceKind.LINEARIZABLE_READ);
            kinds.addAll(EnumSet.range(TraceKind.SLAVE_COPYING, TraceKind.SLAVE_REPAIRED));
            kinds.addAll(EnumSet.range(TraceKind.BROKER_STARTED, TraceKind.BROKER_DIED_IN_STORAGE));
            kinds.addAll(EnumSet.of(TraceKind.SEGMENT_ROLLED, TraceKind.MESSAGE_RETRIED, TraceKind.DEAD_LETTER));
            assertEquals(List.of(), occurrences.missing(kinds), "these kinds of events never occurred");
        }
    }
}
