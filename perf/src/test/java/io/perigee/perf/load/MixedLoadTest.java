package io.perigee.perf.load;

import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.IntSummaryStatistics;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MixedLoadTest
{
    private static final int COUNT = 10_000;

    private final MessageCheck check = new MessageCheck(
        new LoadSettings().workload(Workload.THROUGHPUT).with(LoadFlag.MIXED, true), new LatencyRecorder());
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[MixedLoad.MAX_LENGTH + 1]);

    @Test
    void shouldUseAllQueuesTagsAndLengths()
    {
        final IntSummaryStatistics lengths = IntStream.range(0, COUNT).map(MixedLoad::length).summaryStatistics();

        assertEquals(40, lengths.getMin());
        assertEquals(400, lengths.getMax());
        assertEquals(16, IntStream.range(0, COUNT).map(MixedLoad::queueId).distinct().count());
        assertEquals(8, IntStream.range(0, COUNT).map(MixedLoad::tagIndex).distinct().count());
        assertEquals(COUNT, IntStream.range(0, COUNT).mapToLong(MixedLoad::key).distinct().count());
    }

    @Test
    void shouldCheckTheOrderWithinEachQueueOnly()
    {
        for (int queueId = 0; queueId < MixedLoad.QUEUES; queueId++)
        {
            final int wanted = queueId;
            IntStream.range(0, COUNT).filter((i) -> wanted == MixedLoad.queueId(i))
                .forEach((i) -> receive(i, MixedLoad.length(i), i));
        }
        receive(7, MixedLoad.length(7), 7);

        assertEquals(COUNT, check.received());
        assertEquals(1, check.duplicates());
        assertEquals(0, check.malformed());
    }

    @Test
    void shouldDetectAnotherLengthOrEnd()
    {
        receive(1, MixedLoad.length(1) + 1, 1);
        receive(2, MixedLoad.length(2), 3);
        check.onMessage(body, 0, 0);

        assertEquals(0, check.received());
        assertEquals(3, check.malformed());
    }

    private void receive(final long sequence, final int length, final long end)
    {
        body.putLong(MessageCheck.SEQUENCE_OFFSET, sequence);
        body.putLong(length - Long.BYTES, end);
        check.onMessage(body, 0, length);
    }
}
