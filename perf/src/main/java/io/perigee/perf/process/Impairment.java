package io.perigee.perf.process;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults of the paths between the hosts of {@link Namespaces}, in each direction. A value of 0 turns a fault off.
 *
 * @param roundTripNs      between any two hosts.
 * @param bitsPerSecond    of the router's link to each host, with Ethernet's header.
 * @param queueLengthBytes that can wait for such a link; further packets are dropped.
 * @param lossPercent      of the packets, at random.
 * @param reorderPercent   of the packets are late, so that later ones overtake them.
 * @param lateNs           of each of those packets.
 * @param duplicatePercent of the packets arrive twice.
 * @param mtu              of each host's interface, in the place of 1,500. The router then drops fragments.
 * @param pathMtu          above which the router drops a packet, and sends no ICMP error.
 */
public record Impairment(
    long roundTripNs,
    long bitsPerSecond,
    long queueLengthBytes,
    double lossPercent,
    double reorderPercent,
    long lateNs,
    double duplicatePercent,
    int mtu,
    int pathMtu)
{
    public static final Impairment NONE = distant(0, 0);
    public static final int ETHERNET_MTU = 1_500;
    public static final int MIN_MTU = 576;
    public static final int MAX_MTU = 9_000;

    public Impairment
    {
        require(roundTripNs >= 0 && bitsPerSecond >= 0 && lateNs >= 0, "a time and a rate cannot be negative");
        require(Stream.of(lossPercent, reorderPercent, duplicatePercent).allMatch((each) -> each >= 0 && each <= 100),
            "a share of the packets must be 0 to 100 %");
        require(Stream.of(mtu, pathMtu).allMatch((each) -> 0 == each || each >= MIN_MTU && each <= MAX_MTU),
            "an MTU must be " + MIN_MTU + " to " + MAX_MTU);
        require(0 == bitsPerSecond || queueLengthBytes >= 2L * Math.max(mtu, ETHERNET_MTU),
            "the queue of a slow link must hold two packets");
    }

    /** Only delay and loss. */
    public static Impairment distant(final long roundTripNs, final double lossPercent)
    {
        return new Impairment(roundTripNs, 0, 0, lossPercent, 0, 0, 0, 0, 0);
    }

    static Impairment decode(final String line)
    {
        final String[] words = line.split(" ");
        return new Impairment(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]),
            Double.parseDouble(words[3]), Double.parseDouble(words[4]), Long.parseLong(words[5]),
            Double.parseDouble(words[6]), Integer.parseInt(words[7]), Integer.parseInt(words[8]));
    }

    String encode()
    {
        return Stream.<Number>of(roundTripNs, bitsPerSecond, queueLengthBytes, lossPercent, reorderPercent, lateNs,
            duplicatePercent, mtu, pathMtu).map(Number::toString).collect(Collectors.joining(" "));
    }

    int interfaceMtu()
    {
        return 0 == mtu ? ETHERNET_MTU : mtu;
    }

    private static void require(final boolean isValid, final String rule)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(rule);
        }
    }
}
