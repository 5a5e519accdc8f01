package io.perigee.perf.load;

import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.UseCase;
import io.perigee.perf.scenario.Workload;
import io.perigee.testkit.process.RunException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UseCaseChecksTest
{
    private static final int SIZE = LoadSettings.MIN_SIZE_BYTES;

    private final LoadSettings settings = new LoadSettings().workload(Workload.THROUGHPUT).sizeBytes(SIZE);

    @Test
    void shouldCountAnInputWhenBothOutputsHaveArrived()
    {
        final MessageCheck check = check(UseCase.STEPS);
        final OutputPairs pairs = new OutputPairs(SIZE);

        pairs.onOutput(1, body(0), 0, SIZE, check);
        pairs.onOutput(1, body(1), 0, SIZE, check);
        assertEquals(0, check.received());
        pairs.onOutput(0, body(0), 0, SIZE, check);
        assertEquals(1, check.received());

        assertThrows(RunException.class, () -> pairs.onOutput(1, body(1), 0, SIZE, check));
        assertThrows(RunException.class, () -> pairs.onOutput(0, body(2), 0, SIZE, check));
    }

    @Test
    void shouldLetTopicsOvertakeEachOtherOnlyWithoutLogOrder()
    {
        final MessageCheck ordered = check(UseCase.LOG_ORDER);
        settings.peer(Peer.PLAIN);
        final MessageCheck plain = check(UseCase.LOG_ORDER);

        for (final MessageCheck check : List.of(ordered, plain))
        {
            check.onMessage(body(64), 0, SIZE);
            check.onMessage(body(0), 0, SIZE);
        }

        assertEquals(1, ordered.duplicates());
        assertEquals(0, plain.duplicates());
    }

    @Test
    void shouldAcceptAMessageOnceAndOnlyFromTheSubscriberOfItsVenue()
    {
        final MessageCheck check = check(UseCase.KEYS);

        LongStream.of(1, 0, 1).forEach((it) -> Market.deliver(Market.venue(it), body(it), 0, SIZE, check));
        Market.deliver(Market.venue(3), body(2), 0, SIZE, check);

        assertEquals(List.of(2L, 1L, 1L), List.of(check.received(), check.duplicates(), check.malformed()));
    }

    @Test
    void shouldPublishEveryInstrumentAndChangeTheVenueEachTime()
    {
        assertEquals(Market.KEYS, LongStream.range(0, Market.KEYS).mapToInt(Market::instrument).distinct().count());
        assertTrue(LongStream.range(0, Market.KEYS).allMatch((it) -> Market.venue(it) != Market.venue(it + 1)));
        assertEquals("eq.V07.I023", Market.keysOf(7)[23]);
        assertEquals("eq.V07.>", Market.prefixOf(7));
    }

    private MessageCheck check(final UseCase useCase)
    {
        return new MessageCheck(settings.useCase(useCase), new LatencyRecorder());
    }

    private static UnsafeBuffer body(final long sequence)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[SIZE]);
        body.putLong(MessageCheck.SEQUENCE_OFFSET, sequence);
        return body;
    }
}
