package io.perigee.transport.aeron.path;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Limits the bytes in flight on a path, and spreads them over its round trip.
 * <p>
 * A probe follows the data through the same queues, so its answer shows that all earlier bytes have <em>passed</em>:
 * they have arrived or were dropped. A <em>round</em> ends when bytes that were sent in it have passed.
 * {@link RoundTrips} defines the target and the floor, and {@link Phase} lists the phases.
 * <ol>
 * <li>A window that is in use grows while round trips meet the target.</li>
 * <li>A loss behind a queue is congestion. The window loses a fifth, once in a round, and the lost bytes.</li>
 * <li>A loss without a queue is noise, unless such losses are frequent. Then the window loses the excess.</li>
 * <li>If all round trips of an interval miss the target, the window shrinks to meet it. So votes, beats and other
 *     programs find a short queue. A backlog in the receiver's socket does not count: flow control limits it, and it
 *     keeps the receiver busy while the sender's thread pauses.</li>
 * <li>If the queue may be that of other flows, the path <em>drains</em> instead: it lets its bytes pass, to measure
 *     the floor.</li>
 * </ol>
 */
final class CongestionWindow
{
    enum Phase
    {
        /** The window has met no congestion, and doubles in each round. */
        START,
        /** As in CUBIC, the window grows slowly near its <em>ceiling</em>, where it last met congestion. */
        AVOIDANCE,
        /** The window was reduced. Answers and losses of the bytes that left before say nothing about it. */
        RECOVERY,
        /** No new data leaves until all bytes have passed. */
        DRAIN
    }

    static final int DATAGRAM_LENGTH = PathMtu.ETHERNET_LENGTH;
    static final int MIN_LENGTH = 3 * DATAGRAM_LENGTH;
    static final int INITIAL_LENGTH = 32 * 1024;
    /** Lost and short datagrams may exceed the window by so many bytes. */
    private static final int RESERVE_LENGTH = 16 * 1024;

    private static final int MAX_LENGTH = 1 << 29;
    /** Longer than the pauses of threads, which delay round trips like a queue. It lasts at least a round. */
    private static final long INTERVAL_NS = MILLISECONDS.toNanos(100);
    /** A drain costs a round trip, so it waits for so many, and for this time. */
    private static final int ROUND_TRIPS_FOR_DRAIN = 10;
    private static final long MIN_DRAIN_INTERVAL_NS = MILLISECONDS.toNanos(500);
    /** After so many reductions in vain, the queue is probably not the path's own. */
    private static final int MISSES_FOR_DRAIN = 2;
    /** A raised floor is measured again after this time. */
    private static final long RAISED_FLOOR_NS = SECONDS.toNanos(3);
    /** A receiver that is never idle overstates its backlog, and must not hide a longer queue of the network. */
    private static final long MAX_BACKLOG_NS = MILLISECONDS.toNanos(15);
    private static final int FREQUENT_LOSS_PPM = 20_000;
    /** The share of losses is that of about so many bytes, or of so much time. */
    private static final int RECENT_LENGTH = 1024 * 1024;
    private static final long RECENT_NS = SECONDS.toNanos(10);
    /**
     * A sender may catch up with so much time, for which its thread can sleep, or with so many bytes. Such bursts can
     * overflow a short queue again and again, so losses halve the time.
     */
    private static final long BURST_NS = MILLISECONDS.toNanos(4);
    private static final int BURST_LENGTH = 16 * 1024;
    private static final int PROBE_SPACING_LENGTH = 8 * 1024;
    private static final int FAST_LENGTH = 64 * 1024;
    /** Bytes without a probe count as in flight, so the window of a fast path grows until it holds so many. */
    private static final int FAST_SPACING_LENGTH = 256 * 1024;
    /** Sparse traffic has a probe after so many bytes, or after this time. */
    private static final int SPARSE_LENGTH = 128 * 1024;
    private static final long SPARSE_NS = SECONDS.toNanos(1);
    private static final long MIN_PROBE_INTERVAL_NS = MILLISECONDS.toNanos(1);
    private static final long MAX_PROBE_INTERVAL_NS = MILLISECONDS.toNanos(100);
    private static final long UNKNOWN_NS = Long.MAX_VALUE;

    private final RoundTrips roundTrips = new RoundTrips();
    private Phase phase = Phase.START;
    /** The bytes that were sent before the last recovery or drain. */
    private long phaseStartBytes;
    private int length = INITIAL_LENGTH;
    private long ceilingLength;
    /** The passed bytes that the window has grown for. */
    private long grownBytes;
    private long sentBytes;
    private long passedBytes;
    /** The passed bytes at the last two times at which they were noted, and the later time. */
    private long settledBytes;
    private long settlingBytes;
    private long settlingNs;
    /** The last time at which a pause ended, or a datagram's length had been sent; and the bytes up to then. */
    private long markNs;
    private long markBytes;
    private long nextSendNs;
    /** The bytes before the last probe. */
    private long probedBytes;
    private long probeNs;
    private long probeIntervalNs;
    private long roundEndBytes;
    private long peakBytes;
    private long lastPeakBytes;
    private long roundRttNs = UNKNOWN_NS;
    private long intervalRttNs = UNKNOWN_NS;
    private long intervalStartNs;
    /** Whether the window has held data back in this interval. Otherwise the floor needs no drain to be seen. */
    private boolean wasFull;
    /** Whether the window has held data back in the last interval, or all its round trips have met a queue. */
    private boolean isLinkFull;
    private int missCount;
    private long drainedNs;
    private long recentBytes;
    private long recentLostBytes;
    private long halvedNs;

    CongestionWindow(final long nowNs)
    {
        markNs = nowNs;
        settlingNs = nowNs;
        nextSendNs = nowNs;
        halvedNs = nowNs;
        intervalStartNs = nowNs;
        drainedNs = nowNs;
        probeNs = nowNs - SPARSE_NS;
    }

    /** Whether a datagram may leave now. */
    boolean admits(final Urgency urgency, final long nowNs)
    {
        wasFull |= isFull();
        final boolean hasRoom = Urgency.NEW == urgency ? !isFull() : sentBytes - passedBytes < length + RESERVE_LENGTH;
        return hasRoom && (Urgency.SHORT == urgency || nowNs - nextSendNs >= 0);
    }

    boolean isFull()
    {
        return Phase.DRAIN == phase || sentBytes - passedBytes >= length;
    }

    void onSent(final int bytes, final long nowNs)
    {
        final long rttNs = roundTrips.smoothNs();
        final boolean isPause = 0 != rttNs && nowNs - markNs > 2 * rttNs;
        if (isPause && passedBytes >= probedBytes)
        {
            // Less than a datagram in two round trips builds no queue. Such a pause saves sparse traffic most probes.
            passedBytes = sentBytes;
            grownBytes = sentBytes;
            isLinkFull = false;
            startInterval(nowNs);
        }
        sentBytes += bytes;
        if (isPause || sentBytes - markBytes >= DATAGRAM_LENGTH)
        {
            markNs = nowNs;
            markBytes = sentBytes;
        }
        recentBytes += bytes;
        peakBytes = Math.max(peakBytes, sentBytes - passedBytes);

        if (roundTrips.floorNs() > BURST_NS)
        {
            final long burstNs = lossPpm() > FREQUENT_LOSS_PPM / 4 ? BURST_NS / 2 : BURST_NS;
            final long earliestNs = nowNs - Math.max(burstNs, paceNs(BURST_LENGTH));
            nextSendNs = (nextSendNs - earliestNs < 0 ? earliestNs : nextSendNs) + paceNs(bytes);
        }
    }

    /** Whether a probe should follow the datagram that was just sent. */
    boolean isProbeDue(final long nowNs)
    {
        final long waitedNs = nowNs - probeNs;
        final long unprobedBytes = sentBytes - Math.max(probedBytes, passedBytes);
        final int spacingLength = isFast() ? Math.min(length / 4 * 3, FAST_SPACING_LENGTH) :
            Math.max(length / 16, Math.min(length / 4, PROBE_SPACING_LENGTH));

        return waitedNs >= MIN_PROBE_INTERVAL_NS && (waitedNs >= SPARSE_NS || unprobedBytes >= spacingLength ||
            sentBytes - probedBytes >= Math.max(length, SPARSE_LENGTH));
    }

    /** Whether the path is a LAN with room, and its window holds a whole bundle. It then needs few probes. */
    boolean isFast()
    {
        return length >= FAST_LENGTH && roundTrips.isLocal() && !wasFull && !areBytesScarce();
    }

    /** Whether a sender that waits for bytes to pass needs a probe, because none is on its way or that one is late. */
    boolean isProbeMissing(final long nowNs)
    {
        return passedBytes >= probedBytes || nowNs - probeNs >= probeIntervalNs;
    }

    void onProbe(final long nowNs)
    {
        final long intervalNs = sentBytes == probedBytes ? 2 * probeIntervalNs : roundTrips.smoothNs();
        probeIntervalNs = Math.max(MIN_PROBE_INTERVAL_NS, Math.min(MAX_PROBE_INTERVAL_NS, intervalNs));
        probedBytes = sentBytes;
        probeNs = nowNs;
    }

    /**
     * @param bytes     that were sent before the probe.
     * @param backlogNs the longest time that it and its answer can have waited in their sockets.
     */
    void onAnswer(final long bytes, final long fullRttNs, final long backlogNs, final long nowNs)
    {
        if (bytes < passedBytes || bytes > probedBytes)
        {
            return;
        }

        roundTrips.add(fullRttNs, nowNs);
        final long excusedNs = Math.max(0, Math.min(backlogNs, MAX_BACKLOG_NS));
        roundRttNs = Math.min(roundRttNs, Math.max(roundTrips.floorNs(), fullRttNs - excusedNs));
        if (Phase.RECOVERY == phase && bytes > phaseStartBytes)
        {
            enter(Phase.AVOIDANCE);
        }
        grow(bytes, fullRttNs - excusedNs);
        passedBytes = bytes;
        settledBytes(nowNs);
        if (Phase.DRAIN == phase)
        {
            drain(nowNs);
        }
        else if (bytes > roundEndBytes)
        {
            endRound(nowNs);
        }
        if (recentBytes > RECENT_LENGTH || nowNs - halvedNs > RECENT_NS)
        {
            recentBytes /= 2;
            recentLostBytes /= 2;
            halvedNs = nowNs;
        }
    }

    void onLoss(final int bytes)
    {
        recentLostBytes += bytes;
        final int excessPpm = lossPpm() - FREQUENT_LOSS_PPM;
        if (roundTrips.hasQueue())
        {
            if (Phase.START == phase || Phase.AVOIDANCE == phase)
            {
                ceilingLength = usedLength() * 9 / 10;
                reduce(usedLength() * 4 / 5);
            }
            resize(usedLength() - bytes);
            ceilingLength = Math.max(length, ceilingLength - bytes);
        }
        else if (excessPpm > 0)
        {
            final boolean isBusy = roundTrips.smoothNs() > roundTrips.busyNs();
            resize(usedLength() - (isBusy ? bytes : (long)bytes * excessPpm / lossPpm()));
            onCeiling();
        }
    }

    /** The most bytes that may leave in one call. They reach a router at once, so frequent losses allow none. */
    int bundleLength()
    {
        return lossPpm() > FREQUENT_LOSS_PPM ? 0 : isFast() ? length : length / 2;
    }

    /** Whether bytes on the path are dearer than system calls, because it is full, loses data or is distant. */
    boolean areBytesScarce()
    {
        return isLinkFull || recentLostBytes > 0 || roundTrips.floorNs() > BURST_NS;
    }

    long sentBytes()
    {
        return sentBytes;
    }

    /**
     * The bytes that had passed at least a quarter of a round trip ago. A probe can overtake data, and its answer a
     * request, so a request proves the loss only of these bytes.
     */
    long settledBytes(final long nowNs)
    {
        if (nowNs - settlingNs >= roundTrips.floorNs() / 4)
        {
            settledBytes = settlingBytes;
            settlingBytes = passedBytes;
            settlingNs = nowNs;
        }
        return settledBytes;
    }

    int length()
    {
        return length;
    }

    /** Zero until the first answer. */
    long rttNs()
    {
        return roundTrips.smoothNs();
    }

    /** Zero until the first answer. */
    long baseNs()
    {
        return roundTrips.baseNs();
    }

    /** The lost share of the recent bytes, in parts per million. */
    int lossPpm()
    {
        return (int)(1_000_000 * recentLostBytes / Math.max(Math.max(SPARSE_LENGTH, recentBytes), recentLostBytes));
    }

    /** A single late answer may have been overtaken, so the next one earns its growth too. */
    private void grow(final long bytes, final long rttNs)
    {
        final boolean isLate = rttNs > roundTrips.targetNs();
        if (isLate && roundTrips.currentNs() <= roundTrips.targetNs())
        {
            return;
        }
        if (isInUse() && (Phase.START == phase || Phase.AVOIDANCE == phase))
        {
            resize(length + stepLength(isLate) * Math.min(length, bytes - grownBytes) / length);
        }
        grownBytes = bytes;
    }

    private void endRound(final long nowNs)
    {
        if (roundRttNs > roundTrips.targetNs())
        {
            onCeiling();
        }
        if (roundEndBytes >= phaseStartBytes)
        {
            intervalRttNs = Math.min(intervalRttNs, roundRttNs);
            if (nowNs - intervalStartNs >= INTERVAL_NS)
            {
                endInterval(nowNs);
            }
        }

        roundRttNs = UNKNOWN_NS;
        lastPeakBytes = peakBytes;
        peakBytes = sentBytes - passedBytes;
        roundEndBytes = sentBytes;
    }

    private void endInterval(final long nowNs)
    {
        final long fittingLength = usedLength() * roundTrips.targetNs() / intervalRttNs;
        final boolean isMissed = fittingLength < usedLength() - DATAGRAM_LENGTH;
        final boolean isBusy = flightPeakBytes() >= MIN_LENGTH;
        if (isBusy && isDrainDue(isMissed, nowNs - drainedNs))
        {
            enter(Phase.DRAIN);
        }
        else if (isBusy && isMissed)
        {
            reduce(Math.max(usedLength() / 2, fittingLength));
            onCeiling();
        }
        missCount = isMissed ? missCount + 1 : 0;
        isLinkFull = wasFull || intervalRttNs > roundTrips.busyNs();
        startInterval(nowNs);
    }

    private void startInterval(final long nowNs)
    {
        intervalRttNs = UNKNOWN_NS;
        intervalStartNs = nowNs;
        wasFull = false;
    }

    private boolean isDrainDue(final boolean isMissed, final long undrainedNs)
    {
        if (isMissed && (missCount >= MISSES_FOR_DRAIN || roundTrips.hasRaisedFloor()))
        {
            return undrainedNs >= Math.max(MIN_DRAIN_INTERVAL_NS, ROUND_TRIPS_FOR_DRAIN * roundTrips.smoothNs());
        }
        return wasFull && undrainedNs >= (roundTrips.hasRaisedFloor() ? RAISED_FLOOR_NS : RoundTrips.EPOCH_NS / 2);
    }

    private void drain(final long nowNs)
    {
        if (passedBytes >= phaseStartBytes)
        {
            enter(Phase.RECOVERY);
            drainedNs = nowNs;
            startInterval(nowNs);
            roundTrips.onDrained();
            probeNs = nowNs - SPARSE_NS; // The next datagram gets a probe.
        }
    }

    private void reduce(final long newLength)
    {
        resize(newLength);
        enter(Phase.RECOVERY);
    }

    private void onCeiling()
    {
        ceilingLength = length;
        if (Phase.START == phase)
        {
            enter(Phase.AVOIDANCE);
        }
    }

    private void enter(final Phase newPhase)
    {
        phase = newPhase;
        if (Phase.AVOIDANCE != newPhase)
        {
            phaseStartBytes = sentBytes;
        }
    }

    private void resize(final long newLength)
    {
        length = (int)Math.max(MIN_LENGTH, Math.min(MAX_LENGTH, newLength));
    }

    private boolean isInUse()
    {
        return 3 * flightPeakBytes() > 2L * length;
    }

    private long usedLength()
    {
        return Math.min(length, flightPeakBytes());
    }

    /** The growth in a round. Beside flows that fill the queue the floor is uncertain, so it never stops there. */
    private long stepLength(final boolean isLate)
    {
        if (isLate)
        {
            return roundTrips.hasLongForeignQueue() ? DATAGRAM_LENGTH : 0;
        }

        final long distance = length < ceilingLength ? (ceilingLength - length) / 2 : length - ceilingLength;
        return Phase.START == phase ? length : Math.max(DATAGRAM_LENGTH, Math.min(length, distance));
    }

    private long flightPeakBytes()
    {
        return Math.max(peakBytes, lastPeakBytes);
    }

    /** A window takes four fifths of the floor, so that the window limits the rate, and can grow. */
    private long paceNs(final int bytes)
    {
        return 4 * roundTrips.floorNs() * bytes / (5L * length);
    }
}
