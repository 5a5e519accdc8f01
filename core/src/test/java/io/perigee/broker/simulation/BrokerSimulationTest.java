package io.perigee.broker.simulation;

import io.perigee.sim.Occurrences;
import io.perigee.sim.Seeds;
import io.perigee.sim.TraceKind;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

class BrokerSimulationTest
{
    private static final int SEEDS = Seeds.count(20, 1_000);
    private static final int REPEATED_SEEDS = Seeds.count(3, 20);
    private static final int LIAR_SEEDS = 40;
    /** Fewer seeds may miss a rare kind of event. */
    private static final int SEEDS_FOR_ALL_KINDS = 200;

    @Test
    void shouldKeepItsPromisesUnderFaults()
    {
        final Occurrences occurrences =
            SeedRunner.run(BrokerSimulationTest.class, Seeds.all(SEEDS), BrokerRun::new);
        if (occurrences.runCount() >= SEEDS_FOR_ALL_KINDS)
        {
            final Set<TraceKind> kinds = EnumSet.range(TraceKind.STEP, TraceKind.DUPLICATE_SUPPRESSED);
            kinds.addAll(EnumSet.range(TraceKind.MESSAGE_FAILED, TraceKind.DEAD_LETTER));
            assertEquals(List.of(), occurrences.missing(kinds), "these kinds of events never occurred");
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

    @Test
    void shouldFindADiskThatIgnoresForces()
    {
        assumeFalse(Seeds.isReplay());
        final List<Long> caught = new ArrayList<>();
        for (long seed = 1; seed <= LIAR_SEEDS && caught.isEmpty(); seed++)
        {
            final BrokerRun run = new BrokerRun(seed);
            run.broker().storage().lie(true);
            try
            {
                run.run();
            }
            catch (final AssertionError expected)
            {
                caught.add(seed);
            }
        }

        assertFalse(caught.isEmpty(), "a broker that forces nothing passed");
    }

    private static int hashOf(final long seed)
    {
        final BrokerRun run = new BrokerRun(seed);
        run.run();
        return run.trace().hash();
    }
}
