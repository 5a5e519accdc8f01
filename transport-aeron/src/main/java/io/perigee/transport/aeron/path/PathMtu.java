package io.perigee.transport.aeron.path;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The longest datagram that a path is known to carry. It starts at Ethernet's length and falls after losses. A
 * <em>search</em> raises it: one padded probe for each usual length above it, repeated at growing intervals.
 * <p>
 * A frame that is longer still leaves whole, unless the path is <em>narrow</em>: it has dropped the same datagram
 * several times, and carried the short probes in between.
 */
public final class PathMtu
{
    /** Fits an Ethernet frame with its IP and UDP headers, and with those of most tunnels. */
    public static final int ETHERNET_LENGTH = 1408;
    /** Fits the packets that every IPv4 host accepts. */
    public static final int MIN_LENGTH = 512;
    /** A narrow path is reported after so many searches, because chance can drop a datagram several times too. */
    static final int SEARCHES_BEFORE_REPORT = 6;

    /** From the longest down. */
    private static final int[] USUAL_LENGTHS = {4096, ETHERNET_LENGTH, 1376, 1344, 1280, 1216, 896};
    private static final long MIN_INTERVAL_NS = MILLISECONDS.toNanos(20);
    private static final long LOSS_INTERVAL_NS = SECONDS.toNanos(1);
    private static final long MAX_INTERVAL_NS = SECONDS.toNanos(60);

    private final boolean mayFragment;
    private int length = ETHERNET_LENGTH;
    private int wantedLength;
    /** Of the longest frame that did not fit a narrow path. */
    private int neededLength;
    /** What the last search of a narrow path had found before it was repeated. */
    private int formerLength;
    private boolean isNarrow;
    private int searchCount;
    private long searchNs;
    private long intervalNs;

    /** @param mayFragment whether the kernel may send a long datagram in IP fragments, which it does not report. */
    PathMtu(final boolean mayFragment)
    {
        this.mayFragment = mayFragment;
    }

    /** The next usual length below another; 0 if there is none. */
    public static int usualLengthBelow(final int otherLength)
    {
        for (final int usualLength : USUAL_LENGTHS)
        {
            if (usualLength < otherLength)
            {
                return usualLength;
            }
        }
        return 0;
    }

    /** A stream with datagrams of up to this length uses the path. */
    void onStream(final int mtuLength)
    {
        wantedLength = Math.max(wantedLength, mtuLength);
    }

    /** Whether the kernel may fragment datagrams of a length, although shorter ones would fit. */
    boolean risksFragments(final int datagramLength)
    {
        return mayFragment && datagramLength > ETHERNET_LENGTH;
    }

    /** A datagram was lost, or the kernel has refused to segment a call. The path may have become shorter. */
    void onDoubt(final long nowNs)
    {
        if (risksFragments(length))
        {
            length = ETHERNET_LENGTH;
            searchNs = nowNs;
            intervalNs = LOSS_INTERVAL_NS;
        }
    }

    /** The path has dropped the same datagram several times. */
    void onRepeatedLoss()
    {
        if (!isNarrow || length > MIN_LENGTH)
        {
            searchCount = isNarrow ? searchCount : 0;
            formerLength = isNarrow ? length : MIN_LENGTH;
            isNarrow = true;
            length = MIN_LENGTH;
            intervalNs = 0;
        }
    }

    /** Whether a search is due; the caller then sends its probes. */
    boolean trySearch(final long rttNs, final long nowNs)
    {
        if (length >= wantedLength || 0 != intervalNs && nowNs - searchNs < intervalNs)
        {
            return false;
        }

        searchCount++;
        searchNs = nowNs;
        intervalNs = Math.min(MAX_INTERVAL_NS, Math.max(MIN_INTERVAL_NS, 2 * Math.max(rttNs, intervalNs)));
        return true;
    }

    /** A padded probe of this length was answered. */
    void onAnswer(final int probeLength)
    {
        if (probeLength > length && probeLength <= wantedLength)
        {
            length = probeLength;
            isNarrow &= length < (0 == neededLength ? wantedLength : neededLength);
        }
    }

    /** Whether a part of a datagram, which is one frame if it is too long, must be sent in pieces. */
    boolean needsPieces(final int partLength)
    {
        final boolean isTooLong = isNarrow && partLength > length;
        neededLength = isTooLong ? Math.max(neededLength, partLength) : neededLength;
        return isTooLong;
    }

    int length()
    {
        return length;
    }

    /** The length for a report. A receiver that drops pieces makes {@link #length()} fall again and again. */
    int carriedLength()
    {
        return Math.max(length, formerLength);
    }

    int wantedLength()
    {
        return wantedLength;
    }

    boolean isNarrow()
    {
        return isNarrow;
    }

    boolean isSurelyNarrow()
    {
        return isNarrow && searchCount >= SEARCHES_BEFORE_REPORT;
    }
}
