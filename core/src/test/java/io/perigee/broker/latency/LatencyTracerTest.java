package io.perigee.broker.latency;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class LatencyTracerTest
{
    private static final int TOPIC = 1;
    private static final int LENGTH = 100;

    private long nowNs = -5_000;
    private final LatencyTracer tracer = new LatencyTracer(() -> nowNs);

    @Test
    void shouldMeasureEachStageFromTheOneBefore()
    {
        tracer.onReceived(nowNs - 100);
        append(0, 0, 200);
        nowNs += 300;
        tracer.onDurable(LENGTH);
        nowNs += 40;
        tracer.onCommitted(LENGTH);
        nowNs += 50;
        tracer.onDispatched(LENGTH);
        nowNs += 60;
        final long sentNs = tracer.onSent(tracer.find(0, TOPIC, 0, 0, LENGTH));
        nowNs += 1_000;
        tracer.onHandled(sentNs, sentNs + 70, sentNs + 150);

        final long[] expected = {100, 200, 300, 40, 50, 60, 70, 80, 650};
        for (final Stage stage : Stage.values())
        {
            assertSamples(stage, expected[stage.ordinal()]);
        }
    }

    @Test
    void shouldMeasureCommitFromAppendWhenTheForceComesLater()
    {
        append(0, 0, 200);
        nowNs += 40;
        tracer.onCommitted(LENGTH);
        nowNs += 900;
        tracer.onDurable(LENGTH);

        assertSamples(Stage.COMMITTED, 40);
        assertSamples(Stage.DURABLE, 940);
    }

    @Test
    void shouldWaitForTheEndOfTheMessage()
    {
        append(0, 0, 200);
        tracer.onDurable(LENGTH - 1);
        tracer.onCommitted(LENGTH - 1);
        tracer.onDispatched(LENGTH - 1);

        assertSamples(Stage.DURABLE);
        assertSamples(Stage.COMMITTED);
        assertSamples(Stage.DISPATCHED);
    }

    @Test
    void shouldForgetSamplesOfAnEndedTerm()
    {
        append(0, 10 * LENGTH, 0);
        tracer.onTermEnd();
        nowNs += 1_000;
        append(0, 0, 0);
        nowNs += 40;
        tracer.onCommitted(20 * LENGTH);

        assertSamples(Stage.COMMITTED, 40);
    }

    @Test
    void shouldOmitOverwrittenSamples()
    {
        for (int i = 0; i < 2 * LatencyTracer.CAPACITY; i++)
        {
            append(0, (long)i * LENGTH, 0);
        }
        tracer.onDurable((long)LatencyTracer.CAPACITY * LENGTH);
        assertSamples(Stage.DURABLE);

        tracer.onDurable(Long.MAX_VALUE);
        assertEquals(LatencyTracer.CAPACITY, tracer.histogram(Stage.DURABLE).samples(0), 100);
    }

    @Test
    void shouldFindOnlySamplesOfTheQueueInTheRange()
    {
        for (int i = 0; i < 10; i++)
        {
            append(i % 2, (long)i * LENGTH, 0);
        }
        tracer.onCommitted(8 * LENGTH);

        assertEquals(3, tracer.find(0, TOPIC, 1, 2 * LENGTH, 8 * LENGTH));
        assertEquals(5, tracer.find(4, TOPIC, 1, 0, 8 * LENGTH));
        assertEquals(LatencyTracer.NONE, tracer.find(0, TOPIC, 1, 2 * LENGTH, 3 * LENGTH));
        assertEquals(LatencyTracer.NONE, tracer.find(0, TOPIC + 1, 1, 0, 8 * LENGTH));
        assertEquals(LatencyTracer.NONE, tracer.find(0, TOPIC, 0, 8 * LENGTH, 10 * LENGTH));
    }

    @Test
    void shouldCountAMessageThatIsSentBeforeTheDispatcherReportsIt()
    {
        nowNs = 5_000;
        append(0, 0, 200);
        tracer.onCommitted(LENGTH);
        tracer.onSent(tracer.find(0, TOPIC, 0, 0, LENGTH));

        assertSamples(Stage.SENT, 0);
        assertSamples(Stage.BROKER, 200);
    }

    @Test
    void shouldHalveTheRoundTripOfAConsumerWithAnotherClock()
    {
        final long otherNs = 123_456_789;
        tracer.onHandled(nowNs - 1_000, otherNs, otherNs + 200);

        assertSamples(Stage.DELIVERED, 400);
        assertSamples(Stage.HANDLED, 200);
    }

    @Test
    void shouldIgnoreImpossibleTimesOfClients()
    {
        tracer.onReceived(nowNs + 1);
        tracer.onReceived(Long.MIN_VALUE);
        tracer.onHandled(nowNs + 1, nowNs, nowNs);
        tracer.onHandled(nowNs - 100, 0, 101);
        tracer.onHandled(nowNs - 100, Long.MAX_VALUE, 0);

        assertSamples(Stage.RECEIVED);
        assertSamples(Stage.DELIVERED);
        assertSamples(Stage.HANDLED);
    }

    private void append(final int queueId, final long position, final long durationNs)
    {
        final long receivedNs = nowNs;
        nowNs += durationNs;
        tracer.onAppended(receivedNs, TOPIC, queueId, position, position + LENGTH);
    }

    private void assertSamples(final Stage stage, final long... expectedNs)
    {
        final StageHistogram histogram = tracer.histogram(stage);
        final List<Long> expected = new ArrayList<>();
        for (final long latencyNs : expectedNs)
        {
            expected.add(histogram.middle(latencyNs));
        }
        final List<Long> actual = new ArrayList<>();
        for (long latencyNs = 0; !histogram.isPastEnd(latencyNs); latencyNs = histogram.next(latencyNs))
        {
            for (int i = 0; i < histogram.samples(latencyNs); i++)
            {
                actual.add(histogram.middle(latencyNs));
            }
        }
        assertEquals(expected, actual, stage.label());
    }
}
