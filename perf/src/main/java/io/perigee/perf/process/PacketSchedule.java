package io.perigee.perf.process;

import io.perigee.transport.aeron.path.Resent;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * Decides whether and when each packet arrives under an {@link Impairment}. The link to each host has a queue of its
 * own, which drops at its tail. The reader of the {@link DelayLine} and its main thread share an instance.
 */
final class PacketSchedule
{
    private static final int ETHERNET_HEADER_LENGTH = 14;
    private static final int IP_HEADER_LENGTH = 20;
    private static final int PROTOCOL_OFFSET = 9;
    private static final int UDP = 17;
    private static final int UDP_PAYLOAD_OFFSET = IP_HEADER_LENGTH + 8;
    private static final int FRAGMENT_OFFSET = 6;
    /** The flag "more fragments", and the offset of the fragment. */
    private static final int FRAGMENT_MASK = 0x3FFF;
    /** The last byte of the destination. */
    private static final int HOST_OFFSET = 19;

    /** For each host, the time at which its link has sent all waiting packets. */
    private final long[] idleFromNs = new long[256];
    private final RandomGenerator random;
    private Impairment impairment = Impairment.NONE;
    private long offered;
    private long overflowed;
    private long lost;
    private long tooLong;
    private long reordered;
    private long duplicated;
    private long resent;
    private int longestBytes;

    PacketSchedule(final RandomGenerator random)
    {
        this.random = random;
    }

    /** Packets that are on their way keep their times. */
    synchronized void impair(final Impairment newImpairment)
    {
        impairment = newImpairment;
    }

    /**
     * Pass on the time of each arrival of a packet: none, one or two.
     *
     * @param packet from its IP header to the limit. All but IPv4 are ignored.
     * @param nowNs  not negative.
     */
    synchronized void onPacket(final ByteBuffer packet, final long nowNs, final LongConsumer arrivals)
    {
        final int length = packet.limit();
        if (length < IP_HEADER_LENGTH || 4 != packet.get(0) >> 4)
        {
            return;
        }

        offered++;
        resent += UDP == packet.get(PROTOCOL_OFFSET) && Resent.isMarked(packet, UDP_PAYLOAD_OFFSET) ? 1 : 0;
        final int host = packet.get(HOST_OFFSET) & 0xFF;
        if (isTooLong(packet))
        {
            tooLong++;
        }
        else if (happens(impairment.lossPercent()))
        {
            lost++;
        }
        else if (!enqueue(host, ETHERNET_HEADER_LENGTH + length, nowNs))
        {
            overflowed++;
        }
        else
        {
            longestBytes = Math.max(longestBytes, length);
            deliver(idleFromNs[host] + impairment.roundTripNs() / 2, arrivals);
        }
    }

    /** Since the last call. */
    synchronized PacketCounts takeCounts()
    {
        final PacketCounts counts =
            new PacketCounts(offered, overflowed, lost, tooLong, reordered, duplicated, resent, longestBytes);
        offered = 0;
        overflowed = 0;
        lost = 0;
        tooLong = 0;
        reordered = 0;
        duplicated = 0;
        resent = 0;
        longestBytes = 0;
        return counts;
    }

    private boolean isTooLong(final ByteBuffer packet)
    {
        return 0 != impairment.pathMtu() && packet.limit() > impairment.pathMtu() ||
            0 != impairment.mtu() && 0 != (packet.getShort(FRAGMENT_OFFSET) & FRAGMENT_MASK);
    }

    /** Returns false if the queue is full. */
    private boolean enqueue(final int host, final int lengthBytes, final long nowNs)
    {
        final long endNs = Math.max(idleFromNs[host], nowNs) + transmissionNs(lengthBytes);
        if (0 != impairment.bitsPerSecond() && endNs - nowNs > transmissionNs(impairment.queueLengthBytes()))
        {
            return false;
        }
        idleFromNs[host] = endNs;
        return true;
    }

    private void deliver(final long dueNs, final LongConsumer arrivals)
    {
        final boolean isHeld = happens(impairment.reorderPercent());
        reordered += isHeld ? 1 : 0;
        arrivals.accept(isHeld ? dueNs + impairment.lateNs() : dueNs);
        if (happens(impairment.duplicatePercent()))
        {
            duplicated++;
            arrivals.accept(dueNs);
        }
    }

    private long transmissionNs(final long lengthBytes)
    {
        return 0 == impairment.bitsPerSecond() ? 0 : (long)(8e9 * lengthBytes / impairment.bitsPerSecond());
    }

    private boolean happens(final double percent)
    {
        return percent > 0 && random.nextDouble(100) < percent;
    }
}
