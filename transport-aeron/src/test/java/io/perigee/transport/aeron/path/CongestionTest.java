package io.perigee.transport.aeron.path;

import io.perigee.protocol.PathStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import static io.perigee.transport.aeron.path.VirtualLink.MS;
import static io.perigee.transport.aeron.path.VirtualSender.FRAME_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All times are virtual. */
class CongestionTest
{
    private static final long SEED = 1;

    @ParameterizedTest(name = "{0} Mbit/s, {1} ms, {2} KiB, {3} streams")
    @CsvSource({
        "1, 0, 64, 1", "2, 300, 64, 1", "20, 0, 256, 1", "20, 0, 256, 8", "20, 0, 2048, 8", "20, 0, 16, 8",
        "50, 20, 128, 1", "50, 20, 32, 1", "20, 80, 200, 1", "100, 80, 128, 1", "100, 80, 128, 8", "200, 1, 32, 1"})
    void shouldFillALinkWithFewDropsAndAShortQueue(
        final int megabits, final int roundTripMs, final int queueKib, final int streamCount)
    {
        final VirtualLink link = new VirtualLink(megabits, roundTripMs, queueKib, SEED);
        final VirtualSender sender = new VirtualSender(link, streamCount, FRAME_LENGTH);
        link.run(2000);

        assertAtLeast(0.8, shareOf(link, sender::receivedBytes, 6000), "share of the link");
        assertAtLeast(0.95, 1 - link.droppedShare(), "share that was not dropped");
        assertTrue(link.queueNs() < (10 + roundTripMs / 4 + 50 / megabits) * MS, link.queueNs() + " ns in the queue");
        assertEquals(0, sender.doubledCount);
    }

    @Test
    void shouldUseTheReceiversWindowOnADistantLinkFromTheFirstSecondOn()
    {
        final VirtualLink link = new VirtualLink(100, 80, 128, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.windowLength = 512 * 1024;
        link.run(4000);

        assertAtLeast(0.88, sender.receivedBytes() / (4 * sender.windowLength / 0.080), "share of the windows");
        assertEquals(0, link.droppedCount);
    }

    @ParameterizedTest
    @CsvSource({"8, 7, 14", "1000, 14, 25", "-1000, 0, 6"})
    void shouldAllowALimitedBacklogAtTheReceiver(final long backlogMs, final long leastMs, final long mostMs)
    {
        final VirtualLink link = new VirtualLink(100, 0, 1024, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.backlogNs = backlogMs * MS;
        link.run(3000);

        assertTrue(link.queueNs() >= leastMs * MS && link.queueNs() <= mostMs * MS, link.queueNs() + " ns");
    }

    @ParameterizedTest(name = "{0} Mbit/s, loss {1}")
    @CsvSource({"1000, 0, 32768, 65000", "20, 0, 0, 8192", "1000, 0.1, 0, 0"})
    void shouldBundleAsMuchAsThePathBears(
        final int megabits, final double lossShare, final int leastLength, final int mostLength)
    {
        final VirtualLink link = new VirtualLink(megabits, 0, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        link.lossShare = lossShare;
        link.run(1000);
        sender.longestCallLength = 0;
        link.run(200);

        assertTrue(sender.longestCallLength >= leastLength && sender.longestCallLength <= mostLength,
            sender.longestCallLength + " bytes in a call");
    }

    @ParameterizedTest(name = "{0} Mbit/s, {1} ms, {2} KiB")
    @CsvSource({"10000, 0, 256, false", "200, 0, 256, true", "200, 0, 16, true", "10000, 20, 256, true"})
    void shouldSpareBytesOnALinkThatIsFullOrDistant(
        final int megabits, final int roundTripMs, final int queueKib, final boolean areScarce)
    {
        final VirtualLink link = new VirtualLink(megabits, roundTripMs, queueKib, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.windowLength = 128 * 1024;
        link.run(500);

        for (int i = 0; i < 10; i++)
        {
            link.run(30);
            assertEquals(areScarce, sender.areBytesScarce());
        }
    }

    @Test
    void shouldNeitherLoseNorDoubleBundledDataWhileTheSocketIsFull()
    {
        final VirtualLink link = new VirtualLink(1000, 0, 1024, SEED);
        final VirtualSender sender = new VirtualSender(link, 3, FRAME_LENGTH);
        sender.frameLimit = 2000;
        sender.windowLength = 20 * FRAME_LENGTH;
        link.addHost((nowNs) -> sender.hasRoom = nowNs / MS % 5 < 3);
        link.run(2000);

        assertEquals(3L * sender.frameLimit * FRAME_LENGTH, sender.receivedBytes());
        assertEquals(0, sender.doubledCount);
        assertEquals(0, sender.table.ofStream(0, 0).lossPpm());
        assertTrue(sender.longestCallLength > FRAME_LENGTH);
    }

    @Test
    void shouldSpreadABurstAfterAPause()
    {
        final VirtualLink link = new VirtualLink(100, 80, 128, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.windowLength = 512 * 1024;
        sender.frameLimit = 5000;
        link.run(3000);
        sender.frameLimit *= 2;
        link.run(3000);

        assertEquals((long)sender.frameLimit * FRAME_LENGTH, sender.receivedBytes());
        assertTrue(link.droppedCount < 20, link.droppedCount + " datagrams were dropped");
    }

    @ParameterizedTest(name = "{0} Mbit/s, {1} ms, at most {2} packets")
    @CsvSource({"20, 0, 2", "20, 0, 12", "20, 0, 1000", "50, 20, 1000"})
    void shouldShareALinkWithAnotherProgramAndTakeItBack(final int megabits, final int roundTripMs, final int packets)
    {
        final VirtualLink link = new VirtualLink(megabits, roundTripMs, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 8, FRAME_LENGTH);
        link.run(1000);
        final VirtualTcp other = new VirtualTcp(link, packets);
        link.run(3000);

        final long otherBytes = other.receivedBytes;
        assertAtLeast(0.15, shareOf(link, sender::receivedBytes, 10_000), "own share");
        assertAtLeast(0.25, (other.receivedBytes - otherBytes) / 10.0 / link.bytesPerSecond, "the other's share");

        other.maxPackets = 0;
        link.run(5000);
        assertAtLeast(0.85, shareOf(link, sender::receivedBytes, 1000), "share alone");
        assertTrue(link.queueNs() < 10 * MS, link.queueNs() + " ns in the queue");
    }

    /** The share of the last process changes severalfold with the time of its start, so the median counts. */
    @ParameterizedTest(name = "{0} ms, {1} KiB")
    @CsvSource({"0, 256", "0, 2048", "20, 64"})
    void shouldShareALinkAmongProcessesThatStartInTurn(final int roundTripMs, final int queueKib)
    {
        final double[] leastShares = IntStream.of(450, 500, 550)
            .mapToDouble((pauseMs) -> leastShareOfEight(new VirtualLink(20, roundTripMs, queueKib, SEED), pauseMs))
            .sorted().toArray();

        assertAtLeast(0.01, leastShares[0], "least share");
        assertAtLeast(0.02, leastShares[1], "median of the least shares");
    }

    @ParameterizedTest(name = "{0} Mbit/s, {1} ms, loss {2}, {3} datagrams in a visit")
    @CsvSource({"20, 80, 0, 1", "20, 80, 0, 64", "200, 0, 0, 64", "20, 0, 0.05, 64"})
    void shouldGiveEachStreamOfAPathItsPart(
        final int megabits, final int roundTripMs, final double lossShare, final int visitCount)
    {
        final VirtualLink link = new VirtualLink(megabits, roundTripMs, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 8, FRAME_LENGTH);
        link.lossShare = lossShare;
        sender.visitCount = visitCount;
        link.run(2000);

        for (int i = 0; i < 8; i++)
        {
            assertAtLeast(0.12, (double)sender.receivedBytes(i) / sender.receivedBytes(), "share of stream " + i);
        }
    }

    @ParameterizedTest(name = "{0} ms, loss {1}, reordered {2}, doubled {3}")
    @CsvSource({"0, 0.01, 0, 0, 0.85", "20, 0.01, 0, 0, 0.8", "0, 0.1, 0, 0, 0.1", "20, 0, 0.01, 0.05, 0.8"})
    void shouldKeepItsRateWithRandomFaults(
        final int roundTripMs, final double loss, final double reordered, final double doubled, final double share)
    {
        final VirtualLink link = new VirtualLink(100, roundTripMs, 256, SEED);
        link.lossShare = loss;
        link.reorderedShare = reordered;
        link.doubledShare = doubled;
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        link.run(1000);

        assertAtLeast(share, shareOf(link, sender::receivedBytes, 4000), "share of the link");
        assertEquals(List.of(), sender.reports);
    }

    @ParameterizedTest(name = "{0} ms, {1} of the packets {2} ms late, {3} streams")
    @CsvSource({
        "20, 0.01, 3, 1", "20, 0.05, 3, 1", "20, 0.25, 3, 1", "20, 0.25, 3, 8", "20, 0.05, 30, 1", "0, 0.25, 3, 1",
        "80, 0.25, 3, 1"})
    void shouldKeepItsRateWhileAPathStartsAndStopsReordering(
        final int roundTripMs, final double share, final int lateMs, final int streamCount)
    {
        final VirtualLink link = new VirtualLink(24, roundTripMs, 150, SEED);
        final VirtualSender sender = new VirtualSender(link, streamCount, FRAME_LENGTH);
        link.lateNs = lateMs * MS;
        link.run(2000);

        for (int i = 0; i < 4; i++)
        {
            link.reorderedShare = 0 == i % 2 ? share : 0;
            assertAtLeast(0.85, shareOf(link, sender::receivedBytes, 2500), "share of the link in period " + i);
        }
        assertTrue(sender.doubledCount < 20, sender.doubledCount + " frames were resent in vain");
    }

    @ParameterizedTest(name = "loss {0}, reordered {1}")
    @CsvSource({"0.02, 0, 0.75", "0.03, 0, 0.5", "0.01, 0.25, 0.7"})
    void shouldKeepMostOfADistantLinkWithRandomLoss(final double loss, final double reordered, final double share)
    {
        final VirtualLink link = new VirtualLink(24, 30, 60, SEED);
        link.lossShare = loss;
        link.reorderedShare = reordered;
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        link.run(1000);

        assertAtLeast(share, shareOf(link, sender::receivedBytes, 10_000), "share of the link");
    }

    @ParameterizedTest(name = "to {0} Mbit/s and {1} ms")
    @CsvSource({"5, 10", "400, 10", "100, 90"})
    void shouldFollowALinkThatChanges(final int megabits, final int roundTripMs)
    {
        final VirtualLink link = new VirtualLink(100, 10, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.windowLength = 2 * 1024 * 1024;
        link.run(2000);
        link.bytesPerSecond = megabits * 125_000L;
        link.roundTripNs = roundTripMs * MS;
        link.run(4000);

        assertAtLeast(0.75, shareOf(link, sender::receivedBytes, 3000), "share of the link");
        assertAtLeast(0.95, 1 - link.droppedShare(), "share that was not dropped");
    }

    @Test
    void shouldGoOnAfterAnOutageWithoutTakingItForASmallMtu()
    {
        final VirtualLink link = new VirtualLink(50, 20, 128, SEED);
        final VirtualSender sender = new VirtualSender(link, 2, FRAME_LENGTH);
        link.run(1000);
        link.lossShare = 1;
        link.run(3000);
        link.lossShare = 0;
        link.run(1000);

        assertAtLeast(0.85, shareOf(link, sender::receivedBytes, 1000), "share of the link");
        assertEquals(List.of(), sender.reports);
    }

    @Test
    void shouldNotLetAStreamWhoseReceiverIsGoneStopTheOthers()
    {
        final VirtualLink link = new VirtualLink(20, 20, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 3, FRAME_LENGTH);
        link.run(1000);
        sender.deadCount = 2;

        assertAtLeast(0.1, shareOf(link, () -> sender.receivedBytes(2), 1000), "share of the live stream");
    }

    @Test
    void shouldLetVotesPassAFullWindow()
    {
        final VirtualLink link = new VirtualLink(20, 20, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 8, FRAME_LENGTH);
        link.run(1000);

        for (int i = 0; i < 100; i++)
        {
            assertTrue(sender.trySendVote());
            link.run(20);
        }
    }

    @Test
    void shouldSendFewProbesForSparseTraffic()
    {
        final VirtualLink link = new VirtualLink(1000, 0, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        for (sender.frameLimit = 1; sender.frameLimit <= 1000; sender.frameLimit++)
        {
            link.run(1);
        }

        assertTrue(sender.probeCount <= 15, sender.probeCount + " probes");
    }

    @Test
    void shouldSendEachBlockInOneCallAndProbeOnlySomeOnALinkWithRoom()
    {
        final int blockCount = 400;
        final VirtualLink link = new VirtualLink(10_000, 0, 1024, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.frameLimit = 0;
        for (int i = -blockCount; i < blockCount; i++)
        {
            sender.callCount = 0 == i ? 0 : sender.callCount;
            sender.probeCount = 0 == i ? 0 : sender.probeCount;
            sender.frameLimit += 32; // Half of the buffer that stands for a term.
            link.run(2);
        }

        assertEquals(blockCount, sender.callCount);
        assertTrue(sender.probeCount <= blockCount / 2, sender.probeCount + " probes");
    }

    /** Ten thousand short datagrams in a second, whose pauses are shorter than two round trips. */
    @Test
    void shouldSendFewProbesForASteadyStreamOfShortDatagrams()
    {
        final CongestionWindow window = new CongestionWindow(0);
        int probeCount = 0;
        for (long nowNs = 0; nowNs < 1_000_000_000; nowNs += 100_000)
        {
            assertTrue(window.admits(Urgency.NEW, nowNs), "at " + nowNs);
            window.onSent(400, nowNs);
            if (window.isProbeDue(nowNs))
            {
                probeCount++;
                window.onProbe(nowNs);
                window.onAnswer(window.sentBytes(), 60_000, 0, nowNs + 60_000);
            }
        }

        assertTrue(probeCount <= 35, probeCount + " probes");
    }

    @Test
    void shouldNeverHoldBackASteadyStreamOnADistantLink()
    {
        final VirtualLink link = new VirtualLink(100, 80, 256, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        for (sender.frameLimit = 1; sender.frameLimit <= 10_000; sender.frameLimit++)
        {
            link.run(10);
            assertTrue(sender.frameLimit - sender.receivedBytes() / FRAME_LENGTH <= 4, "at " + sender.frameLimit);
        }
    }

    @Test
    void shouldKeepTheWindowOfRareBurstsWhoseReceiverIsSometimesLate()
    {
        final VirtualLink link = new VirtualLink(10_000, 0, 1024, SEED);
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        final long roundTripNs = link.roundTripNs;
        sender.frameLimit = 0;
        for (int i = 1; i <= 50; i++)
        {
            link.roundTripNs = 0 == i % 5 ? 5 * MS : roundTripNs;
            sender.frameLimit += 20;
            link.run(200);
            assertTrue(sender.table.ofStream(0, 0).windowLength() >= CongestionWindow.INITIAL_LENGTH, "at " + i);
        }
    }

    @Test
    void shouldShowTheSendersFiguresAtBothEnds()
    {
        final VirtualLink link = new VirtualLink(50, 20, 128, SEED);
        link.lossShare = 0.01;
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        link.run(3000);

        for (final PathStatus status : List.of(sender.table.ofStream(0, 0), sender.table.ofSource(VirtualSender.PEER)))
        {
            assertEquals(25_000, status.rttUs(), 5000);
            assertEquals(160_000, status.windowLength(), 60_000);
            assertEquals(10_000, status.lossPpm(), 7000);
            assertEquals(FRAME_LENGTH, status.datagramLength());
        }
    }

    private static double leastShareOfEight(final VirtualLink link, final int pauseMs)
    {
        final List<VirtualSender> senders = IntStream.range(0, 8).mapToObj((i) ->
        {
            link.run(pauseMs);
            return new VirtualSender(link, 1, FRAME_LENGTH);
        }).toList();
        link.run(3000);

        final List<Long> before = senders.stream().map(VirtualSender::receivedBytes).toList();
        assertAtLeast(0.85, shareOf(link, () -> senders.stream().mapToLong(VirtualSender::receivedBytes).sum(), 8000),
            "share of all");
        assertAtLeast(0.95, 1 - link.droppedShare(), "share that was not dropped");
        assertTrue(link.queueNs() < 300 * MS, link.queueNs() + " ns in the queue");
        return IntStream.range(0, senders.size()).mapToLong((i) -> senders.get(i).receivedBytes() - before.get(i))
            .min().orElseThrow() / 8.0 / link.bytesPerSecond;
    }

    private static double shareOf(final VirtualLink link, final LongSupplier bytes, final int milliseconds)
    {
        final long before = bytes.getAsLong();
        link.run(milliseconds);
        return (bytes.getAsLong() - before) * 1000.0 / milliseconds / link.bytesPerSecond;
    }

    private static void assertAtLeast(final double bound, final double value, final String what)
    {
        assertTrue(value >= bound, what + ": " + value);
    }
}
