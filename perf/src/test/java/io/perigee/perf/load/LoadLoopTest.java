package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadKey;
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
        .with(LoadKey.WORKLOAD, Workload.ACK).with(LoadKey.SIZE_BYTES, 16).with(LoadKey.WINDOW, 4)
        .with(LoadKey.IDLE, "yield").with(LoadKey.IDLE_CHOSEN, true).with(LoadKey.DURATION_NS, 10_000_000L);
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
        run(settings.with(LoadKey.WINDOW, 1));

        assertEquals(0, sentInWarmUp);
        assertEquals(sequences.size(), recorder.total().getTotalCount());
        assertTrue(recorder.total().getMaxValue() <= System.nanoTime() - beginNs);
    }

    @Test
    void shouldCountRefusalsAndNotTimeThem()
    {
        isStored = false;
        run(settings.with(LoadKey.MESSAGES, 10L));

        assertEquals(10, control.ofPublishers(Count.REFUSED));
        assertEquals(0, recorder.total().getTotalCount());
    }

    @Test
    void shouldSendOnlyALightLoadBeforeABurst()
    {
        run(settings.with(LoadKey.BURST, true).with(LoadKey.WARMUP_NS, 20_000_000L).with(LoadKey.MESSAGES, 1_000L));

        assertEquals(20, sentInWarmUp);
        assertEquals(1_020, control.ofPublishers(Count.SENT));
    }

    @Test
    void shouldTimeOneMessageIn64OfAWideWindow()
    {
        run(settings.with(LoadKey.WINDOW, 4096).with(LoadKey.MESSAGES, 6_400L));

        assertEquals(100, recorder.total().getTotalCount());
    }

    @Test
    void shouldGiveABurstOneIntendedTimeAndKeepTheRate()
    {
        run(settings.with(LoadKey.RATE, 2_000L).with(LoadKey.WINDOW, 64).with(LoadKey.BURST_SIZE, 5));

        assertEquals(20, stampsNs.size());
        assertEquals(List.of(0L, 2_500_000L, 5_000_000L, 7_500_000L),
            stampsNs.stream().map((stamp) -> stamp - stampsNs.get(0)).distinct().toList());
    }

    @Test
    void shouldNumberTheMessagesOfEachProducerAndStoreTheBacklogFirst()
    {
        run(settings.with(LoadKey.WINDOW, 64).with(LoadKey.MESSAGES, 3L).with(LoadKey.PRODUCERS, 3)
            .with(LoadKey.BACKLOG, 3));

        assertEquals(3, sentInWarmUp);
        assertEquals(List.of("0/0", "1/0", "2/0", "0/1", "1/1", "2/1"),
            sequences.stream().map((it) -> Traffic.producer(it) + "/" + Traffic.number(it)).toList());
    }

    @Test
    void shouldGiveUpARateThatIsBeyondReach()
    {
        isTaking = false;
        run(settings.with(LoadKey.RATE, 1_000L));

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
