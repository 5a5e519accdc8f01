package io.perigee.broker.simulation;

import io.perigee.sim.Occurrences;
import io.perigee.sim.Seeds;
import io.perigee.sim.Trace;

import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs a simulation for each seed, prints how to repeat those that fail, and counts the events.
 */
final class SeedRunner
{
    private static final int FAILURE_LIMIT = 5;

    private SeedRunner()
    {
    }

    /** One run of a seed. */
    interface Run
    {
        long seed();

        Trace trace();

        BrokerSwarm swarm();

        /** Run to the end and check everything. */
        void run();
    }

    /** Fails after the last seed if one has failed. */
    static Occurrences run(final Class<?> test, final LongStream seeds, final LongFunction<Run> runs)
    {
        final Occurrences occurrences = new Occurrences();
        final List<Long> failedSeeds = new ArrayList<>();
        final PrimitiveIterator.OfLong iterator = seeds.iterator();
        while (iterator.hasNext() && failedSeeds.size() < FAILURE_LIMIT)
        {
            final Run run = runs.apply(iterator.nextLong());
            if (!succeeds(run, test))
            {
                failedSeeds.add(run.seed());
            }

            occurrences.add(run.trace());
        }

        if (occurrences.runCount() > 1)
        {
            System.out.println(occurrences);
        }
        assertEquals(List.of(), failedSeeds, "these seeds failed; see above");
        return occurrences;
    }

    private static boolean succeeds(final Run run, final Class<?> test)
    {
        try
        {
            run.run();
            return true;
        }
        catch (final RuntimeException | AssertionError error)
        {
            System.out.println(run.trace().tail());
            System.out.println(run.swarm());
            error.printStackTrace(System.out);
            System.out.println("seed " + run.seed() + " failed: " + error.getMessage() + "\nrun it again: " +
                Seeds.replayCommand(test, run.seed()));
            return false;
        }
    }
}
