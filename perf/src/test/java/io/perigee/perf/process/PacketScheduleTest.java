package io.perigee.perf.process;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class PacketScheduleTest
{
    private static final long MS = 1_000_000;
    /** With Ethernet's header it takes 1 ms of {@link #SLOW}. */
    private static final int LENGTH = 986;
    private static final Impairment SLOW = new Impairment(20 * MS, 8_000_000, 3_000, 0, 0, 0, 0, 0, 0);

    private final PacketSchedule schedule = new PacketSchedule(new SplittableRandom(1));
    private final List<Long> arrivalsNs = new ArrayList<>();

    @Test
    void shouldSpacePacketsAndDropAtAFullQueue()
    {
        schedule.impair(SLOW);
        IntStream.range(0, 5).forEach((i) -> offer(packet(1, LENGTH), 0));
        offer(packet(1, LENGTH), MS);
        offer(packet(1, LENGTH), 100 * MS);

        assertEquals(List.of(11 * MS, 12 * MS, 13 * MS, 14 * MS, 111 * MS), arrivalsNs);
        assertEquals(new PacketCounts(7, 2, 0, 0, 0, 0, 0, LENGTH), schedule.takeCounts());
        assertEquals(new PacketCounts(0, 0, 0, 0, 0, 0, 0, 0), schedule.takeCounts());
    }

    @Test
    void shouldGiveEachHostAQueueOfItsOwn()
    {
        schedule.impair(SLOW);
        List.of(1, 1, 200).forEach((host) -> offer(packet(host, LENGTH), 0));

        assertEquals(List.of(11 * MS, 12 * MS, 11 * MS), arrivalsNs);
    }

    @Test
    void shouldDropFragmentsOnlyWithAnMtu()
    {
        final ByteBuffer first = packet(1, 1_420).putShort(6, (short)0x2000);
        final ByteBuffer last = packet(1, 36).putShort(6, (short)175);
        final ByteBuffer unfragmentable = packet(1, 1_400).putShort(6, (short)0x4000);
        List.of(first, last, unfragmentable).forEach((packet) -> offer(packet, 0));
        assertEquals(new PacketCounts(3, 0, 0, 0, 0, 0, 0, 1_420), schedule.takeCounts());

        schedule.impair(new Impairment(0, 0, 0, 0, 0, 0, 0, 1_420, 0));
        List.of(first, last, unfragmentable).forEach((packet) -> offer(packet, 0));
        assertEquals(new PacketCounts(3, 0, 0, 2, 0, 0, 0, 1_400), schedule.takeCounts());
    }

    @Test
    void shouldLoseReorderAndDoubleTheirShares()
    {
        schedule.impair(new Impairment(0, 0, 0, 10, 20, 3 * MS, 30, 0, 0));
        IntStream.range(0, 10_000).forEach((i) -> offer(packet(1, LENGTH), 0));

        final PacketCounts counts = schedule.takeCounts();
        assertEquals(1_000, counts.lost(), 100);
        assertEquals(1_800, counts.reordered(), 150);
        assertEquals(2_700, counts.duplicated(), 150);
        assertEquals(counts.offered() - counts.lost() + counts.duplicated(), arrivalsNs.size());
        assertEquals(counts.reordered(), arrivalsNs.stream().filter((timeNs) -> 3 * MS == timeNs).count());
    }

    @Test
    void shouldPassEachFigureToTheDelayLineAndBack()
    {
        final Impairment impairment = new Impairment(1, 2, 30_000, 0.4, 5, 9, 6, 700, 800);
        final PacketCounts counts = new PacketCounts(1, 2, 3, 4, 5, 6, 8, 7);

        assertEquals(impairment, Impairment.decode(impairment.encode()));
        assertEquals(counts, PacketCounts.decode(counts.encode()));
    }

    @Test
    void shouldRefuseImpossibleLinks()
    {
        assertThrows(IllegalArgumentException.class, () -> new Impairment(0, 1_000, 100, 0, 0, 0, 0, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> new Impairment(0, 0, 0, 0, 101, 0, 0, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> new Impairment(0, 0, 0, 0, 0, 0, 0, 9_001, 0));
    }

    private void offer(final ByteBuffer packet, final long nowNs)
    {
        schedule.onPacket(packet, nowNs, arrivalsNs::add);
    }

    private static ByteBuffer packet(final int host, final int length)
    {
        return ByteBuffer.allocate(length).put(0, (byte)0x45).put(19, (byte)host);
    }
}
