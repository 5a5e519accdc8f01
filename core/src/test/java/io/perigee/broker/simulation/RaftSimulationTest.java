package io.perigee.broker.simulation;

import io.perigee.sim.Occurrences;
import io.perigee.sim.Seeds;
import io.perigee.sim.TraceKind;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RaftSimulationTest
{
    private static final int FULL_SEEDS = 300;
    private static final int SEEDS = Seeds.count(5, FULL_SEEDS);
    private static final long LAST_REPEATED_SEED = Seeds.count(3, Integer.MAX_VALUE);
    /** Seeds that have failed once. */
    private static final long[] KEPT_SEEDS = {42, 54, 129, 1443, 5921};

    @Test
    void shouldKeepItsPromisesUnderFaults()
    {
        final LongStream seeds = LongStream.concat(
            Seeds.all(SEEDS), Seeds.isReplay() ? LongStream.empty() : LongStream.of(KEPT_SEEDS)).distinct();
        final Occurrences occurrences = SeedRunner.run(
            RaftSimulationTest.class,
            seeds,
            (seed) -> Seeds.isReplay() || seed > LAST_REPEATED_SEED ? new RaftRun(seed) : new Twice(seed));

        if (occurrences.runCount() >= FULL_SEEDS)
        {
            final Set<TraceKind> kinds = EnumSet.range(TraceKind.READ_BESIDE_MASTER, TraceKind.LINEARIZABLE_READ);
            kinds.addAll(EnumSet.range(TraceKind.SLAVE_COPYING, TraceKind.SLAVE_REPAIRED));
            kinds.addAll(EnumSet.range(TraceKind.BROKER_STARTED, TraceKind.BROKER_DIED_IN_STORAGE));
            kinds.addAll(EnumSet.of(TraceKind.SEGMENT_ROLLED, TraceKind.MESSAGE_RETRIED, TraceKind.DEAD_LETTER));
            kinds.add(TraceKind.BATCH_RECORD_DELIVERED);
            assertEquals(List.of(), occurrences.missing(kinds), "these kinds of events never occurred");
        }
    }

    /** Runs a seed on two threads, which must see the same events. */
    private static final class Twice extends RaftRun
    {
        private Twice(final long seed)
        {
            super(seed);
        }

        @Override
        public void run()
        {
            final RaftRun twin = new RaftRun(simulation.seed());
            final CompletableFuture<Void> end = CompletableFuture.runAsync(twin::run);
            super.run();
            end.join();
            assertEquals(trace().hash(), twin.trace().hash(), "the seed does not repeat its run");
        }
    }
}
