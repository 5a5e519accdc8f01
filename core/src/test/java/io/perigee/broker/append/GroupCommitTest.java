package io.perigee.broker.append;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A model of a sequencer and a disk, in steps of a microsecond. Positions count sends. */
class GroupCommitTest
{
    private static final int FORCE_US = 300;
    private static final int NEVER = Integer.MAX_VALUE;

    private final FlushGate gate = new FlushGate(new Waiter(WaitPlan.LULL));
    private final GroupCommit groupCommit = new GroupCommit(gate);
    private final PriorityQueue<Long> arrivalsUs = new PriorityQueue<>();
    private final ArrayDeque<Long> waitingSinceUs = new ArrayDeque<>();
    private int sendLength = 1;
    private int forceUs = FORCE_US;
    private long nowUs;
    private long append;
    private long durable;
    private long forcing;
    private long forceEndUs;
    private long forces;
    private long heldUs;
    private long longestUs;

    @ParameterizedTest
    @ValueSource(ints = {2, 16, 100})
    void shouldForceProducersThatWaitForAcknowledgementsTogether(final int producers)
    {
        for (long i = 0; i < producers; i++)
        {
            arrivalsUs.add(i * FORCE_US / producers);
        }
        run(20 * FORCE_US, 50);
        final long durableBefore = durable;
        final long forcesBefore = forces;

        run(100 * FORCE_US, 50);

        assertEquals(producers * (forces - forcesBefore), durable - durableBefore);
        assertTrue(forces - forcesBefore >= 80, "forces: " + (forces - forcesBefore));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "50, 1", "5000, 1", "1, 65536", "50, 65536"})
    void shouldNeverHoldLoneProducer(final int turnaroundUs, final int length)
    {
        sendLength = length;
        arrivalsUs.add(0L);

        run(50 * (FORCE_US + turnaroundUs), turnaroundUs);

        assertTrue(durable > 40);
        assertEquals(0, heldUs);
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "100, 1", "300, 1", "1000, 1", "300, 65536", "1000, 65536"})
    void shouldSeldomHoldSendsThatArriveAtRandom(final int meanGapUs, final int length)
    {
        sendLength = length;
        final SplittableRandom random = new SplittableRandom(meanGapUs);
        final long durationUs = 2_000L * FORCE_US;
        for (long timeUs = 0; timeUs < durationUs; timeUs += (long)(meanGapUs * random.nextExponential()))
        {
            arrivalsUs.add(timeUs);
        }

        run(durationUs + 3 * FORCE_US, NEVER);

        assertEquals(append, durable);
        assertTrue(heldUs < durationUs / 100, "held for " + heldUs + " us");
        assertTrue(longestUs <= 2.5 * FORCE_US + 2, "the longest send took " + longestUs + " us");
    }

    @ParameterizedTest
    @CsvSource({"50, 100", "300, 100", "800, 125", "2000, 50"})
    void shouldPaceOnlyShortForcesDuringABacklog(final int lengthUs, final int expectedForces)
    {
        sendLength = GroupCommit.BACKLOG_LENGTH;
        forceUs = lengthUs;
        LongStream.range(0, 100_000).forEach(arrivalsUs::add);

        run(100_000, NEVER);

        assertEquals(expectedForces, forces, 3);
    }

    @Test
    void shouldForceAtOnceAfterABacklog()
    {
        sendLength = GroupCommit.BACKLOG_LENGTH;
        forceUs = 50;
        LongStream.range(0, 5_200).forEach(arrivalsUs::add);

        run(5_200 + forceUs + 2, NEVER);

        assertEquals(5_200, durable);
    }

    @Test
    void shouldReleaseFlusherWhenStopped()
    {
        arrivalsUs.add(0L);
        run(FORCE_US + 10, NEVER);
        assertTrue(gate.isHeld(durable));

        groupCommit.stop();

        assertFalse(gate.isHeld(durable));
    }

    /** @param turnaroundUs after which an acknowledged producer sends again. */
    private void run(final long durationUs, final int turnaroundUs)
    {
        for (final long endUs = nowUs + durationUs; nowUs < endUs; nowUs++)
        {
            if (forcing > durable && nowUs >= forceEndUs)
            {
                forces++;
                for (; durable < forcing; durable++)
                {
                    longestUs = Math.max(longestUs, nowUs - waitingSinceUs.remove());
                    arrivalsUs.add(nowUs + turnaroundUs);
                }
            }
            for (; !arrivalsUs.isEmpty() && arrivalsUs.peek() <= nowUs; append++)
            {
                waitingSinceUs.add(arrivalsUs.remove());
                groupCommit.onSends(1);
            }
            groupCommit.update(append * sendLength, durable * sendLength, nowUs * 1_000);
            if (forcing == durable && append > durable)
            {
                heldUs += gate.isHeld(durable * sendLength) ? 1 : 0;
                forcing = gate.isHeld(durable * sendLength) ? forcing : append;
                forceEndUs = nowUs + forceUs;
            }
        }
    }
}
