package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoadLoopTest
{
    private static final int SIZE = 16;

    private final LoadControl control = new LoadControl();
    private final LatencyRecorder recorder = new LatencyRecorder();
    private final LoadSettings settings = new LoadSettings()
        .workload(Workload.E2E).sizeBytes(SIZE).window(4).idle("yield");
    private final MessageCheck subscriber = new MessageCheck(settings, recorder);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[SIZE + 8]);

    @Test
    void shouldDetectMissingDuplicateAndChangedMessages()
    {
        receive(0, SIZE);
        receive(1, SIZE);
        receive(1, SIZE);
        receive(4, SIZE);
        receive(3, SIZE);
        receive(5, SIZE + 8);

        recorder.takeInterval();
        assertEquals(3, recorder.total().getTotalCount());
        assertEquals(2, subscriber.duplicates());
        assertEquals(1, subscriber.malformed());
    }

    @Test
    void shouldScaleLatenciesByTheSpeedOfTheCore()
    {
        recorder.coreSpeed(0.5);
        recorder.record(1_000);

        assertEquals(500, recorder.takeInterval().getMaxValue());
    }

    @Test
    void shouldRecordFromTheIntendedTimeUntilTheAcknowledgement()
    {
        final PublisherLoop publisher = new PublisherLoop(
            settings.copy().workload(Workload.ACK), new NoTarget(), control, recorder);
        publisher.onSettled(3, true);
        publisher.onSettled(1, false);

        recorder.takeInterval();
        assertEquals(3, recorder.total().getTotalCount());
        assertEquals(1, publisher.refused());
        assertEquals(4, control.settled().get());
    }

    @Test
    void shouldRecordFromTheTimeOfSendingWithoutARate()
    {
        final long beginNs = System.nanoTime();
        final PublisherLoop publisher = new PublisherLoop(
            settings.copy().workload(Workload.ACK).rate(LoadSettings.MAX_RATE).window(1).durationNs(10_000_000),
            new PromptTarget(), control, recorder);
        publisher.run();
        final long elapsedNs = System.nanoTime() - beginNs;

        recorder.takeInterval();
        assertNull(control.failure());
        assertTrue(control.sent().get() > publisher.measuredBegin(), "nothing was measured");
        assertEquals(control.sent().get(), recorder.total().getTotalCount());
        assertTrue(recorder.total().getMaxValue() <= elapsedNs, recorder.total().getMaxValue() + " > " + elapsedNs);
    }

    @Test
    void shouldSendNothingBeforeARunWithoutWarmUp()
    {
        final PublisherLoop publisher = new PublisherLoop(
            settings.copy().workload(Workload.ACK).rate(LoadSettings.MAX_RATE).warmupNs(0).durationNs(10_000_000),
            new PromptTarget(), control, recorder);
        publisher.run();

        assertTrue(control.sent().get() > 0);
        assertEquals(0, publisher.measuredBegin());
    }

    @Test
    void shouldSendOnlyALightLoadBeforeABurst()
    {
        final PublisherLoop publisher = new PublisherLoop(
            settings.copy().workload(Workload.ACK).rate(LoadSettings.MAX_RATE).with(LoadFlag.BURST, true)
                .warmupNs(20_000_000).messages(1_000),
            new PromptTarget(), control, recorder);

        publisher.run();

        assertEquals(20, publisher.measuredBegin());
        assertEquals(1_020, control.sent().get());
    }

    @Test
    void shouldRecordOneMessageIn64OfAWideWindow()
    {
        final WaitingTarget target = new WaitingTarget();
        new PublisherLoop(
            settings.copy().workload(Workload.ACK).rate(LoadSettings.MAX_RATE).window(4096).durationNs(10_000_000),
            target, control, recorder).run();

        recorder.takeInterval();
        assertNull(control.failure());
        assertEquals(control.sent().get() / 64.0, recorder.total().getTotalCount(), 1);
        assertTrue(recorder.total().getMaxValue() >= target.longestNs,
            recorder.total().getMaxValue() + " < " + target.longestNs);
    }

    private void receive(final long sequence, final int length)
    {
        message.putLong(0, System.nanoTime());
        message.putLong(Long.BYTES, sequence);
        final DirectBuffer buffer = message;
        subscriber.onMessage(buffer, 0, length);
    }

    /** Acknowledges at once and advances the phases. */
    private class PromptTarget extends NoTarget
    {
        int offered;

        boolean isAcknowledging()
        {
            return true;
        }

        void onOffer(final long sentNs)
        {
        }

        @Override
        public LoadPublisher newPublisher(final AckListener ackListener)
        {
            return new LoadPublisher()
            {
                @Override
                public boolean offer(final DirectBuffer buffer, final int offset, final int length)
                {
                    onOffer(buffer.getLong(offset));
                    offered++;
                    return true;
                }

                @Override
                public int poll()
                {
                    final int count = isAcknowledging() ? offered : 0;
                    offered -= count;
                    ackListener.onSettled(count, true);
                    control.phase(null == control.publisherDone() ? Phase.WARMUP :
                        Phase.WARMUP == control.publisherDone() ? Phase.MEASURE : Phase.END);
                    return count;
                }

                @Override
                public void close()
                {
                }
            };
        }
    }

    /** Acknowledges nothing before the window is full or the publisher has nothing more to send. */
    private final class WaitingTarget extends PromptTarget
    {
        private int lastOffered;
        private long oldestNs;
        private long longestNs;

        @Override
        void onOffer(final long sentNs)
        {
            oldestNs = 0 == offered || 0 == oldestNs ? sentNs : oldestNs;
        }

        @Override
        boolean isAcknowledging()
        {
            final boolean isWaiting = offered == lastOffered;
            if (isWaiting && offered > 0 && 0 != oldestNs)
            {
                longestNs = Math.max(longestNs, System.nanoTime() - oldestNs);
            }
            lastOffered = isWaiting ? 0 : offered;
            return isWaiting;
        }
    }

    private static class NoTarget implements LoadTarget
    {
        @Override
        public LoadPublisher newPublisher(final AckListener ackListener)
        {
            throw new UnsupportedOperationException();
        }

        @Override
        public LoadSubscriber newSubscriber()
        {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<String> dataPathThreads()
        {
            return List.of();
        }

        @Override
        public AllocationSnapshot brokerAllocation()
        {
            return AllocationSnapshot.NONE;
        }

        @Override
        public void close()
        {
        }
    }
}
