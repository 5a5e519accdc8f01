package io.perigee.transport.aeron.path;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.perigee.sim.Seeds;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

import static io.perigee.transport.aeron.path.VirtualLink.MS;
import static io.perigee.transport.aeron.path.VirtualSender.PEER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GapWatchTest
{
    private static final int HEARTBEAT = 0;

    private int gaps;
    private long nowNs;
    private short flags;
    private int termId = -5;
    private final List<String> naks = new ArrayList<>();
    private final GapWatch watch = new GapWatch((datagram, receiver) ->
    {
        final NakFlyweight nak = new NakFlyweight(datagram);
        naks.add(nak.termId() + ":" + nak.termOffset() + "+" + nak.length());
        return datagram.remaining();
    });

    @BeforeEach
    void countGaps()
    {
        watch.onGap(() -> gaps++);
    }

    @Test
    void shouldStayQuietForStreamsWithoutLoss()
    {
        receive(1, 0, 100);
        receive(2, 0, 64);
        gaps = 0;

        receive(1, 128, 64);
        receive(2, 64, HEARTBEAT);
        receive(2, 64, 64);
        receive(1, 192, HEARTBEAT);
        assertEquals(0, gaps);
    }

    @Test
    void shouldStayQuietForARepeatOfTheLastDatagram()
    {
        receive(1, 0, 100);
        gaps = 0;

        receive(1, 0, 100);
        receive(1, 128, 64);
        assertEquals(0, gaps);
    }

    @Test
    void shouldKeepManyStreamsApart()
    {
        for (int i = 0; i < 2000; i++)
        {
            receive(i % 1000, i / 1000 * 64, 64);
        }

        assertEquals(1000, gaps);
    }

    @Test
    void shouldNoticeALossAtTheNextDatagramOrHeartbeat()
    {
        receive(1, 0, 64);
        gaps = 0;

        receive(1, 128, 64);
        assertEquals(1, gaps);
        receive(1, 256, HEARTBEAT);
        assertEquals(2, gaps);
    }

    @Test
    void shouldRequestEachGapOnce()
    {
        receive(1, 0, 64);
        receive(1, 128, 64);
        receive(1, 320, 64);
        receive(1, 64, 64);
        receive(1, 384, 64);
        receive(1, 512, HEARTBEAT);

        assertEquals(List.of("-5:64+64", "-5:192+128", "-5:448+64"), naks);
    }

    @Test
    void shouldRequestTheStartOfANewTermAndNotBeMisledByTheOldOne()
    {
        receive(1, 4096, 64);
        termId++;
        receive(1, 64, 64);
        termId--;
        receive(1, 4160, 64);
        termId++;
        receive(1, 128, 64);

        assertEquals(List.of("-4:0+64"), naks);
    }

    @Test
    void shouldNotRequestTheInsideOfAPaddingFrame()
    {
        final DataHeaderFlyweight padding = header(1, 64, DataHeaderFlyweight.HEADER_LENGTH);
        padding.headerType(DataHeaderFlyweight.HDR_TYPE_PAD).frameLength(1000);

        receive(1, 0, 64);
        watch.onDatagram(padding, padding.capacity(), PEER, nowNs);
        receive(1, 64 + 1024, 64);

        assertEquals(List.of(), naks);
    }

    @Test
    void shouldRequestOnlyWhatIsStillMissingAfterTheLatenessOfThePath()
    {
        overtakeOnce(true);
        receive(1, 0, 64);
        receive(1, 384, 64);
        nowNs += 3 * MS;
        receive(1, 192, 64);
        receive(1, 64, 64);
        assertFalse(watch.mayRequest(1, 7, termId, 128, nowNs));
        assertEquals(List.of(), naks);

        nowNs += MS;
        assertTrue(watch.mayRequest(1, 7, termId, 128, nowNs));
        assertFalse(watch.mayRequest(1, 7, termId, 64, nowNs));
        assertEquals(List.of("-5:128+64", "-5:256+128"), naks);
    }

    @Test
    void shouldLetTheEndOfATermWaitToo()
    {
        overtakeOnce(true);
        receive(1, 4096, 64);
        termId++;
        receive(1, 0, 64);

        assertFalse(watch.mayRequest(1, 7, termId - 1, 4160, nowNs + 3 * MS));
        assertTrue(watch.mayRequest(1, 7, termId - 1, 4160, nowNs + 4 * MS));
    }

    @Test
    void shouldRequestAtOnceWhenThePathKeepsItsOrderAgain()
    {
        overtakeOnce(true);
        nowNs += 2 * Lateness.EPOCH_NS;

        assertNextGapIsRequestedAtOnce();
    }

    @Test
    void shouldNotTakeAResentDatagramForAnOvertakenOne()
    {
        flags = Resent.FLAG;
        overtakeOnce(true);

        assertNextGapIsRequestedAtOnce();
    }

    @Test
    void shouldNotWaitForASenderThatMarksNothing()
    {
        overtakeOnce(false);

        assertNextGapIsRequestedAtOnce();
    }

    @Test
    void shouldRequestExactlyTheLostDatagramsAmongOvertakenOnes()
    {
        Seeds.all(50).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final Set<Integer> lost = new TreeSet<>();
            final List<long[]> arrivals = new ArrayList<>();
            termId += 10;
            overtakeOnce(true);
            for (int i = 0; i < 5000; i++)
            {
                final boolean isInner = i > 0 && i < 4999;
                if (isInner && 0 == random.nextInt(10))
                {
                    lost.add(i * 64);
                    continue;
                }
                final long lateNs = isInner && random.nextBoolean() ? random.nextLong(3 * MS) : 0;
                arrivals.add(new long[]{ nowNs + i * 20_000 + lateNs, i * 64 });
            }
            arrivals.sort(Comparator.comparingLong((arrival) -> arrival[0]));

            for (final long[] arrival : arrivals)
            {
                nowNs = arrival[0];
                receive(1, (int)arrival[1], 64);
            }
            nowNs += 4 * MS;
            receive(1, 5000 * 64, HEARTBEAT);

            assertEquals(List.copyOf(lost), requestedOffsets(), Seeds.replayCommand(GapWatchTest.class, seed));
        });
    }

    private List<Integer> requestedOffsets()
    {
        return naks.stream().map((nak) -> nak.split("[:+]")).<Integer>mapMulti((parts, offsets) ->
        {
            for (int done = 0; done < Integer.parseInt(parts[2]); done += 64)
            {
                offsets.accept(Integer.parseInt(parts[1]) + done);
            }
        }).sorted().toList();
    }

    /** A datagram of another stream arrives 3 ms after its successor. */
    private void overtakeOnce(final boolean hasProbe)
    {
        final RttMeasurementFlyweight probe = new RttMeasurementFlyweight(new UnsafeBuffer(new byte[64]));
        probe.flags(hasProbe ? RttMeasurementFlyweight.REPLY_FLAG : 0);
        watch.onProbe(probe, probe.capacity(), PEER);
        receive(2, 0, 64);
        receive(2, 128, 64);
        nowNs += 3 * MS;
        receive(2, 64, 64);
        naks.clear();
    }

    private void assertNextGapIsRequestedAtOnce()
    {
        receive(1, 0, 64);
        receive(1, 128, 64);

        assertEquals(List.of("-5:64+64"), naks);
    }

    private void receive(final int sessionId, final int termOffset, final int frameLength)
    {
        final int length = Math.max(BitUtil.align(frameLength, 32), DataHeaderFlyweight.HEADER_LENGTH);
        final DataHeaderFlyweight header = header(sessionId, termOffset, length);
        header.flags(flags).headerType(DataHeaderFlyweight.HDR_TYPE_DATA).frameLength(frameLength);
        watch.onDatagram(header, length, PEER, nowNs);
    }

    private DataHeaderFlyweight header(final int sessionId, final int termOffset, final int length)
    {
        return new DataHeaderFlyweight(new UnsafeBuffer(new byte[length]))
            .sessionId(sessionId).streamId(7).termId(termId).termOffset(termOffset);
    }
}
