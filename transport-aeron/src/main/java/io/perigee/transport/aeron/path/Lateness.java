package io.perigee.transport.aeron.path;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * How long after later ones the overtaken datagrams of a path have arrived, in this epoch and the last one. It serves
 * as the reordering window of TCP's RACK does.
 */
final class Lateness
{
    /** A datagram that is later counts as lost. */
    static final long MAX_NS = MILLISECONDS.toNanos(50);
    static final long EPOCH_NS = SECONDS.toNanos(1);
    /** For the jitter of the receiver's thread. */
    private static final long MARGIN_NS = MICROSECONDS.toNanos(250);

    private long epochStartNs;
    private long waitNs;
    private long lastWaitNs;

    void onOvertaken(final long lateNs, final long nowNs)
    {
        age(nowNs);
        if (lateNs <= MAX_NS)
        {
            waitNs = Math.max(waitNs, Math.min(MAX_NS, lateNs + lateNs / 4 + MARGIN_NS));
        }
    }

    /** The time after which a missing datagram is lost; zero on a path that keeps its order. */
    long waitNs(final long nowNs)
    {
        age(nowNs);
        return Math.max(waitNs, lastWaitNs);
    }

    private void age(final long nowNs)
    {
        final long epochs = Math.abs(nowNs - epochStartNs) / EPOCH_NS;
        if (epochs > 0)
        {
            lastWaitNs = 1 == epochs ? waitNs : 0;
            waitNs = 0;
            epochStartNs = 1 == epochs ? epochStartNs + EPOCH_NS : nowNs;
        }
    }
}
