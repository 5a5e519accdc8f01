package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.UseCase;
import io.perigee.perf.scenario.Workload;
import io.perigee.process.RunException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageCheckTest
{
    private static final int COUNT = 10_000;

    private final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E)
        .with(LoadKey.SIZE_BYTES, 100);

    private Traffic traffic;
    private UnsafeBuffer bodies;
    private MessageCheck check;

    @Test
    void shouldUseAllQueuesTagsAndLengthsOfTheMixedLoad()
    {
        start(settings.with(LoadKey.MIXED, true).with(LoadKey.QUEUES, 16).with(LoadKey.KEYS, LoadKey.UNIQUE)
            .with(LoadKey.TAGS, 8));

        final IntSummaryStatistics lengths = IntStream.range(0, COUNT).map(traffic::length).summaryStatistics();
        assertEquals(List.of(40, 400), List.of(lengths.getMin(), lengths.getMax()));
        assertEquals(16, IntStream.range(0, COUNT).map(traffic::queue).distinct().count());
        assertEquals(8, IntStream.range(0, COUNT).map(traffic::tag).distinct().count());
        assertEquals(COUNT, IntStream.range(0, COUNT).map(traffic::key).mapToObj(Traffic::keyText).distinct().count());
    }

    @Test
    void shouldDrawSizesByTheirWeights()
    {
        start(new Sizes(List.of(new Sizes.Range(20, 29, 9), new Sizes.Range(4096, 4096, 1))).applyTo(settings));

        assertEquals(COUNT / 10, IntStream.range(0, COUNT).filter((i) -> 4096 == traffic.length(i)).count(), 100);
        IntStream.range(0, COUNT).forEach(this::receive);
        assertCounts(COUNT, 0, 0);
    }

    @Test
    void shouldCheckTheOrderWithinEachQueueAndProducerOnly()
    {
        start(settings.with(LoadKey.TOPICS, 3).with(LoadKey.QUEUES, 4).with(LoadKey.PRODUCERS, 2));

        LongStream.range(0, COUNT).flatMap((i) -> LongStream.of(Traffic.firstSequence(1) + i, i)).boxed()
            .sorted(Comparator.comparing(this::stream).reversed()).forEach(this::receive);
        assertCounts(2 * COUNT, 0, 0);

        receive(COUNT + 12);
        receive(COUNT);
        assertCounts(2 * COUNT + 1, 1, 0);
    }

    @Test
    void shouldFindADuplicateInAnotherQueueAndAMessageInAnotherTopic()
    {
        start(settings.with(LoadKey.TOPICS, 2).with(LoadKey.QUEUES, 2));

        receive(4);
        check.onMessage(1, bodies, 0, 100);
        check.onMessage(2, bodies, 0, 100);

        assertCounts(1, 1, 1);
    }

    @Test
    void shouldCompareQueueAndLabelsOfASampleFromEveryQueue()
    {
        start(settings.with(LoadKey.QUEUES, 16));

        final List<Integer> sampledQueues = LongStream.range(0, 64 * 1024)
            .filter((it) -> check.onStored((stream(it) + 1) % 16, 0, body(it), 0, 100)).mapToObj(this::stream).toList();

        assertEquals(16, Set.copyOf(sampledQueues).size());
        assertCounts(64 * 1024, 0, 64);
    }

    @Test
    void shouldFindEachChangedByteAfterTheStamp()
    {
        start(settings.with(LoadKey.SIZE_BYTES, 45).with(LoadKey.PAYLOADS, 7).with(LoadKey.RANDOM_PERCENT, 50));

        for (int i = Traffic.SEQUENCE_OFFSET; i < 45; i++)
        {
            final int offset = traffic.bodyOffset(i);
            bodies = traffic.newBodies();
            traffic.stamp(bodies, offset, 45, i, 1);
            bodies.putByte(offset + i, (byte)~bodies.getByte(offset + i));
            check.onMessage(0, bodies, offset, 45);
            assertEquals(i + 1 - Traffic.SEQUENCE_OFFSET, check.malformed());
        }
    }

    @Test
    void shouldExpectOnlyTheWatchedKeys()
    {
        start(settings.with(LoadKey.TOPICS, 2).with(LoadKey.KEYS, 10).with(LoadKey.WATCHED_KEYS, 3));

        IntStream.range(0, 103).filter((i) -> traffic.key(i) < 3).forEach(this::receive);

        assertEquals(33, traffic.wantedBefore(103));
        assertCounts(33, 0, 0);
    }

    @Test
    void shouldKnowTheSameNumbersAsASet()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            final Random random = new Random(seed);
            final SeenNumbers seen = new SeenNumbers();
            final Set<Long> expected = new HashSet<>();
            for (long next = 0; next < 20_000; next++)
            {
                for (final long number : new long[]{next + random.nextInt(1 << seed), next})
                {
                    assertEquals(expected.add(number), seen.add(number), "seed " + seed + ", number " + number);
                }
            }
        }
    }

    @Test
    void shouldCountAnInputWhenBothOutputsHaveArrived()
    {
        start(settings.with(LoadKey.USE_CASE, UseCase.STEPS));
        final OutputPairs pairs = new OutputPairs(traffic, check);

        pairs.onMessage(1, body(0), 0, 100);
        pairs.onMessage(1, body(1), 0, 100);
        assertEquals(0, check.received());
        pairs.onMessage(0, body(0), 0, 100);
        assertEquals(1, check.received());

        assertThrows(RunException.class, () -> pairs.onMessage(1, body(1), 0, 100));
        assertThrows(RunException.class, () -> pairs.onMessage(0, body(2), 0, 100));
    }

    @Test
    void shouldAcceptAMessageOnceAndOnlyFromTheSubscriberOfItsVenue()
    {
        start(settings.with(LoadKey.USE_CASE, UseCase.KEYS));

        LongStream.of(1, 0, 1).forEach((it) -> Market.deliver(Market.venue(it), body(it), 0, 100, check));
        Market.deliver(Market.venue(3), body(2), 0, 100, check);

        assertCounts(2, 1, 1);
    }

    @Test
    void shouldPublishEveryInstrumentAndChangeTheVenueEachTime()
    {
        assertEquals(Market.KEYS, LongStream.range(0, Market.KEYS).mapToInt(Market::instrument).distinct().count());
        assertTrue(LongStream.range(0, Market.KEYS).allMatch((it) -> Market.venue(it) != Market.venue(it + 1)));
        assertEquals("eq.V07.I023", Market.keysOf(7)[23]);
        assertEquals("eq.V07.>", Market.prefixOf(7));
    }

    private void start(final LoadSettings load)
    {
        traffic = new Traffic(load);
        bodies = traffic.newBodies();
        check = new MessageCheck(load, traffic, (sequence, intendedNs) -> {});
    }

    private int stream(final long sequence)
    {
        return traffic.topic(sequence) * traffic.queues() + traffic.queue(sequence);
    }

    private UnsafeBuffer body(final long sequence)
    {
        bodies = traffic.newBodies();
        traffic.stamp(bodies, 0, traffic.length(sequence), sequence, 1);
        return bodies;
    }

    private void receive(final long sequence)
    {
        check.onMessage(stream(sequence), body(sequence), 0, traffic.length(sequence));
    }

    private void assertCounts(final long received, final long duplicates, final long malformed)
    {
        assertEquals(List.of(received, duplicates, malformed),
            List.of(check.received(), check.duplicates(), check.malformed()));
    }
}
