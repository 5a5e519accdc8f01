package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadCount;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoadLoopTest
{
    private final LoadControl control = new LoadControl();
    private final LatencyRecorder recorder = new LatencyRecorder();
    private final LoadSettings settings = new LoadSettings()
        .workload(Workload.ACK).sizeBytes(16).window(4).idle("yield").durationNs(10_000_000);
    private final List<Long> sequences = new ArrayList<>();
    private final List<Long> stampsNs = new ArrayList<>();

    private long sentInWarmUp = -1;
    private boolean isStored = true;
    private boolean isTaking = true;

    @Test
    void shouldScaleLatenciesByTheSpeedOfTheCore()
    {
        recorder.coreSpeed(0.5);
        recorder.record(1_000);

        assertEquals(500, recorder.takeInterval().getMaxValue());
    }

    @Test
    void shouldTimeEachAcknowledgementOfANarrowWindow()
    {
        final long beginNs = System.nanoTime();
        run(settings.window(1));

        assertEquals(0, sentInWarmUp);
        assertEquals(sequences.size(), recorder.total().getTotalCount());
        assertTrue(recorder.total().getMaxValue() <= System.nanoTime() - beginNs);
    }

    @Test
    void shouldCountRefusalsAndNotTimeThem()
    {
        isStored = false;
        run(settings.messages(10));

        assertEquals(10, control.ofPublishers(Count.REFUSED));
        assertEquals(0, recorder.total().getTotalCount());
    }

    @Test
    void shouldSendOnlyALightLoadBeforeABurst()
    {
        run(settings.with(LoadFlag.BURST, true).warmupNs(20_000_000).messages(1_000));

        assertEquals(20, sentInWarmUp);
        assertEquals(1_020, control.ofPublishers(Count.SENT));
    }

    @Test
    void shouldTimeOneMessageIn64OfAWideWindow()
    {
        run(settings.window(4096).messages(6_400));

        assertEquals(100, recorder.total().getTotalCount());
    }

    @Test
    void shouldGiveABurstOneIntendedTimeAndKeepTheRate()
    {
        run(settings.rate(2_000).window(64).with(LoadCount.BURST_SIZE, 5));

        assertEquals(20, stampsNs.size());
        assertEquals(List.of(0L, 2_500_000L, 5_000_000L, 7_500_000L),
            stampsNs.stream().map((stamp) -> stamp - stampsNs.get(0)).distinct().toList());
    }

    @Test
    void shouldNumberTheMessagesOfEachProducerAndStoreTheBacklogFirst()
    {
        run(settings.window(64).messages(3).with(LoadCount.PRODUCERS, 3).with(LoadCount.BACKLOG, 3));

        assertEquals(3, sentInWarmUp);
        assertEquals(List.of("0/0", "1/0", "2/0", "0/1", "1/1", "2/1"),
            sequences.stream().map((it) -> Traffic.producer(it) + "/" + Traffic.number(it)).toList());
    }

    @Test
    void shouldGiveUpARateThatIsBeyondReach()
    {
        isTaking = false;
        run(settings.rate(1_000));

        assertEquals(0, control.ofPublishers(Count.MILLI_RATE));
    }

    private void run(final LoadSettings load)
    {
        new PublisherLoop(0, load, new PromptTarget(load), control, recorder, recorder).run();
        recorder.takeInterval();
        assertNull(control.failure());
    }

    /** Acknowledges at once and advances the phases. */
    private final class PromptTarget extends LoadTarget
    {
        PromptTarget(final LoadSettings load)
        {
            super(load);
        }

        @Override
        public LoadPublisher newPublisher(final AckListener ackListener)
        {
            return new LoadPublisher()
            {
                private int offered;

                @Override
                public boolean offer(final DirectBuffer buffer, final int offset, final int length)
                {
                    if (isTaking)
                    {
                        stampsNs.add(buffer.getLong(offset));
                        sequences.add(buffer.getLong(offset + Traffic.SEQUENCE_OFFSET));
                        offered++;
                    }
                    return isTaking;
                }

                @Override
                public int poll()
                {
                    ackListener.onSettled(offered, isStored);
                    offered = 0;
                    final int done = (int)control.ofPublishers(Count.LOADS_DONE);
                    sentInWarmUp = 1 == done && sentInWarmUp < 0 ? sequences.size() : sentInWarmUp;
                    control.phase(List.of(Phase.WARMUP, Phase.MEASURE, Phase.END).get(done));
                    return 1;
                }

                @Override
                public void close()
                {
                }
            };
        }

        @Override
        public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
        {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close()
        {
        }
    }
}
