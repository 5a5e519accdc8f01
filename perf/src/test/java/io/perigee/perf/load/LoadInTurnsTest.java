package io.perigee.perf.load;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.scenario.Workload;
import io.perigee.perf.turn.Turns;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoadInTurnsTest
{
    private final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, Workload.ACK)
        .with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.SIZE_BYTES, 16).with(LoadKey.WINDOW, 64)
        .with(LoadKey.IDLE, "backoff").with(LoadKey.IDLE_CHOSEN, true).with(LoadKey.DETAILED, true)
        .with(LoadKey.WARMUP_NS, 10_000_000L).with(LoadKey.DURATION_NS, 50_000_000L);

    @TempDir
    private Path directory;
    /** For which the target refuses its first message. */
    private long stallNs;

    @Test
    void shouldLeaveTheOtherSidesTurnsOutOfItsTime()
    {
        for (final LoadResult result : runPair(settings.with(LoadKey.DURATION_NS, 800_000_000L)))
        {
            final double seconds = result.json().path("timeline").valueStream()
                .mapToDouble((interval) -> interval.path("lengthSeconds").asDouble()).sum();

            assertEquals("", result.failure());
            assertEquals(0.8, result.number("/turns/count") * result.number("/turns/lengthSeconds"), 0.01);
            assertEquals(seconds, result.number("/sent") / result.number("/throughput"), seconds / 4);
        }
    }

    @Test
    void shouldNotTimeTheStartOfATurnInAnyStep()
    {
        final LoadSettings steps =
            LoadStep.combine(settings, List.of(new LoadStep(2_000, 64), new LoadStep(1_000, 64)));
        for (final LoadResult result : runPair(steps))
        {
            assertFalse(result.isBroken(), result.failure());
            assertEquals(List.of(500.0, 250.0), result.steps().stream().map((step) -> step.number("/sent")).toList());
        }
        assertEquals(50, IntervalLog.readTotal(directory.resolve("a/ack.hlog")).getTotalCount());
    }

    @Test
    void shouldMeasureASideAloneWithoutAPauseAfterTheLimit()
    {
        final LoadResult result = run(WarmUpTime.parse("auto/10ms").applyTo(settings.with(LoadKey.RATE, 1_000L)));

        assertFalse(result.isBroken(), result.failure());
        assertTrue(result.isUnsteady());
        assertFalse(result.tookTurns());
        assertEquals(50, result.number("/sent"));
    }

    @Test
    void shouldReportAStallBeforeABurstInTheMiddle()
    {
        stallNs = 300_000_000;

        final LoadResult result = run(settings.with(LoadKey.RATE, 1_000L).with(LoadKey.WARMUP_NS, 0L)
            .with(LoadKey.MIDDLE_BURST, 10));

        assertTrue(result.number("/maxLatenessUs") >= 290_000, result.json()::toString);
    }

    private List<LoadResult> runPair(final LoadSettings load)
    {
        return Turns.run(
            Stream.of("a", "b").map((side) -> load.copy().with(LoadKey.TURNS, true).with(LoadKey.SIDE, side)).toList(),
            0, (index, side) -> run(side));
    }

    private LoadResult run(final LoadSettings load)
    {
        final Path own = directory.resolve(load.get(LoadKey.SIDE));
        own.toFile().mkdirs();
        return new LoadRun(load.with(LoadKey.RESULT_DIRECTORY, own), new PromptTarget(load), new LoadControl()).run();
    }

    /** Acknowledges at the next poll. */
    private final class PromptTarget extends LoadTarget
    {
        PromptTarget(final LoadSettings load)
        {
            super(load);
        }

        @Override
        LoadPublisher newPublisher(final AckListener ackListener)
        {
            return new LoadPublisher()
            {
                private int offered;
                private Long firstNs;

                @Override
                public boolean offer(final DirectBuffer buffer, final int offset, final int length)
                {
                    firstNs = null == firstNs ? System.nanoTime() : firstNs;
                    return System.nanoTime() - firstNs >= stallNs && ++offered > 0;
                }

                @Override
                public int poll()
                {
                    ackListener.onSettled(offered, true);
                    offered = 0;
                    return 0;
                }

                @Override
                public void close()
                {
                }
            };
        }

        @Override
        LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
        {
            throw new UnsupportedOperationException();
        }
    }
}
