package io.perigee.broker.everything;

import io.perigee.broker.everything.fault.FaultKind;
import io.perigee.broker.everything.workload.Feature;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassMarkDecoder;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.ShortSendDecoder;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.sim.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EverythingSimulationTest
{
    private static final int AIMED_SEEDS = 20;

    /** The step is measured 1 ms too small, and a message follows the start within that millisecond. */
    @Test
    void shouldStartANewGroupInTimeBeforeAStepOfTheClock()
    {
        final Plan plan = Plan.draw(3, Plan.parse("THREE_BROKERS,NEW_GROUP,CLOCK_STEP,ASYNC"), true);

        assertDoesNotThrow(new EverythingRun(plan, null)::run);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "ONE_BROKER,SERVICE,WRONG_CLOCK", "SLAVES,SERVICE,CLOCK_STEP,CRASH", "RAFT,SERVICE,WRONG_CLOCK,HAND_OVER"})
    void shouldKeepTheTimersOfAServiceWhenClocksStep(final String parts)
    {
        assertDoesNotThrow(new EverythingRun(Plan.draw(1, Plan.parse(parts), true), null)::run);
    }

    @ParameterizedTest
    @ValueSource(longs = {552, 735, 815})
    void shouldKeepDelaysAfterARestoreWithASteppedClock(final long seed)
    {
        assertDoesNotThrow(new EverythingRun(Plan.draw(seed, List.of(), false), null)::run);
    }

    /** Later timers overtake a lost one until it is given up, and retention then wants their segments. */
    @ParameterizedTest
    @ValueSource(longs = {2, 7})
    void shouldDeliverMovedTimersThatHaveOvertakenOnce(final long seed)
    {
        final Plan plan = Plan.draw(seed, Plan.parse("ONE_BROKER,DELAY,DAMAGE,RETENTION,CRASH"), true);

        assertDoesNotThrow(new EverythingRun(plan, null)::run);
    }

    /** A full disk removes the messages after the start from a follower, at which the new consumer searches. */
    @Test
    void shouldNotSearchForAStartAtAFollowerThatHasRemovedIt()
    {
        assertDoesNotThrow(new EverythingRun(Plan.draw(1967, List.of(), false), null)::run);
    }

    /** The source lowers the length of its values, so the target refuses the first copy after the relay's switch. */
    @Test
    void shouldRaiseALimitForTheFirstValueThatARelayCopies()
    {
        assertDoesNotThrow(new EverythingRun(Plan.draw(975, List.of(), false), null)::run);
    }

    @Test
    void shouldWaitAtAGapInAQueueThatReturnsToAMember()
    {
        final Plan plan = Plan.draw(2, Plan.parse("ONE_BROKER,ORDERLY,PROCESSOR,RETENTION,CLIENT_KILLED"), true);

        assertDoesNotThrow(new EverythingRun(plan, null)::run);
    }

    @Test
    void shouldGiveAClassicReaderOfLastValuesASnapshotAfterAGap()
    {
        final Plan plan = Plan.draw(3, Plan.parse("ONE_BROKER,CLASSIC_WATCH,RETENTION,PAUSE"), true);

        assertDoesNotThrow(new EverythingRun(plan, null)::run);
    }

    @Test
    void shouldReadDirectlyBesideClientsWhoseCredentialsExpire()
    {
        final EverythingRun run = new EverythingRun(Plan.draw(1, Plan.parse("ONE_BROKER,DIRECT,EXPIRY"), true), null);

        run.run();

        assertTrue(run.pairs().contains(Coverage.pair(Feature.DIRECT, FaultKind.EXPIRY)), run.pairs()::toString);
    }

    @Test
    void shouldListTheOwnBodiesUnderAPolicy()
    {
        final EverythingRun run =
            new EverythingRun(Plan.draw(1, Plan.parse("ONE_BROKER,LISTINGS,RIGHTS,RETRIES,CRASH"), true), null);
        run.run();
        assertTrue(run.pairs().contains(Coverage.pair(Feature.LISTINGS, FaultKind.CRASH)), run.pairs()::toString);
    }

    @Test
    void shouldReachTheFramesOfHeavyLoads()
    {
        final EverythingRun run = new EverythingRun(Plan.draw(1, Plan.parse("ONE_BROKER,PASS,DISCONNECT"), true), null);
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final Set<Integer> missing = new HashSet<>(Set.of(ShortSendDecoder.TEMPLATE_ID, RunAckDecoder.TEMPLATE_ID,
            WindowReplyDecoder.TEMPLATE_ID, PassMarkDecoder.TEMPLATE_ID, BlockPartDecoder.TEMPLATE_ID));
        run.world().network.tap((sender, receiver, buffer, offset, length) ->
            missing.remove(header.wrap(buffer, offset).templateId()));

        run.run();

        assertEquals(Set.of(), missing);
    }

    @ParameterizedTest
    @EnumSource(names = {"LATE_STREAM", "PROCESS_STREAM", "CLASSIC_STREAM", "SHARED_STREAM"})
    void shouldCarryMessagesInEachLogStream(final Feature feature)
    {
        // In some seeds the brokers are down for too long.
        assertTrue(LongStream.rangeClosed(1, 10).anyMatch((seed) ->
        {
            final EverythingRun run =
                new EverythingRun(Plan.draw(seed, Plan.parse("RAFT,CRASH," + feature), true), null);
            run.run();
            return run.pairs().contains(Coverage.pair(feature, FaultKind.CRASH));
        }));
    }

    @Test
    void shouldKeepItsPromisesUnderFaults()
    {
        final Map<String, Long> pairs = new HashMap<>();
        final long[] seeds = Seeds.all(Seeds.count(13, Coverage.SEEDS_FOR_ALL_PAIRS)).toArray();
        for (final long seed : seeds)
        {
            final EverythingRun run = new EverythingRun(Plan.draw(seed, List.of(), false), null);
            assertDoesNotThrow(run::run, "replay: scripts/faultlab everything --events --seeds 1 --seed " + seed);
            run.pairs().forEach((pair) -> pairs.merge(pair, 1L, Long::sum));
        }

        if (seeds.length >= Coverage.SEEDS_FOR_ALL_PAIRS)
        {
            final Coverage coverage = new Coverage((pair) -> pairs.getOrDefault(pair, 0L));
            System.out.println(coverage);
            assertEquals(List.of(), coverage.missing().stream().filter((pair) -> !meetsWhenAimedAt(pair)).toList());
        }
    }

    /** A rare pair may miss all drawn plans by chance. It then gets plans that have both its parts. */
    private static boolean meetsWhenAimedAt(final String pair)
    {
        final String parts = pair.replace('+', ',');
        return LongStream.rangeClosed(1, AIMED_SEEDS).anyMatch((seed) ->
        {
            final EverythingRun run = new EverythingRun(Plan.draw(seed, Plan.parse(parts), false), null);
            assertDoesNotThrow(run::run,
                "replay: scripts/faultlab everything --events --with " + parts + " --seeds 1 --seed " + seed);
            return run.pairs().contains(pair);
        });
    }
}
