package io.perigee.broker.simulation;

import io.perigee.sim.Occurrences;
import io.perigee.sim.Seeds;
import io.perigee.sim.Simulation;
import io.perigee.sim.Trace;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs a simulation for each seed, prints how to repeat those that fail, and counts the events.
 */
final class SeedRunner
{
    private static final int FAILURE_LIMIT = 5;
    /** Each run has one thread and shares nothing with the others. More runs at a time need a larger heap. */
    private static final int THREADS = 2;

    private SeedRunner()
    {
    }

    /** One run of a seed. */
    abstract static class Run
    {
        final Simulation simulation;
        final BrokerSwarm swarm;

        Run(final long seed, final Function<RandomGenerator, BrokerSwarm> draw)
        {
            simulation = new Simulation(seed);
            swarm = draw.apply(simulation.random("swarm"));
        }

        Trace trace()
        {
            return simulation.trace();
        }

        /** Run to the end and check everything. */
        abstract void run();
    }

    /** Fails after the last seed if one has failed. */
    static Occurrences run(final Class<?> test, final LongStream seeds, final LongFunction<Run> runs)
    {
        final Occurrences occurrences = new Occurrences();
        final List<Long> failedSeeds = new CopyOnWriteArrayList<>();
        final Iterator<Long> iterator = seeds.iterator();
        final Supplier<Long> nextSeed = () ->
        {
            synchronized (iterator)
            {
                return iterator.hasNext() && failedSeeds.size() < FAILURE_LIMIT ? iterator.next() : null;
            }
        };
        IntStream.range(0, THREADS).parallel().forEach((thread) ->
        {
            for (Long seed = nextSeed.get(); null != seed; seed = nextSeed.get())
            {
                final Run run = runs.apply(seed);
                if (!succeeds(run, test))
                {
                    failedSeeds.add(seed);
                }
                synchronized (occurrences)
                {
                    occurrences.add(run.trace());
                }
            }
        });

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
            synchronized (SeedRunner.class)
            {
                System.out.println(run.trace().tail());
                System.out.println(run.swarm);
                error.printStackTrace(System.out);
                final long seed = run.simulation.seed();
                System.out.println("seed " + seed + " failed: " + error.getMessage() + "\nrun it again: " +
                    Seeds.replayCommand(test, seed));
            }
            return false;
        }
    }
}
