package io.perigee.broker.member;

import io.perigee.transport.PortProbe;

import java.util.concurrent.TimeUnit;

/**
 * Checks whether the process of a silent leader has ended. The sequencer names a silence by the time of the last
 * heartbeat, and the conductor probes.
 */
final class PeerProbe
{
    static final long NO_SILENCE = Long.MIN_VALUE;

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(4);

    private volatile long silence = NO_SILENCE;
    private volatile long refusedSilence = NO_SILENCE;
    private PortProbe port = PortProbe.NONE;
    private long lastProbeNs;

    /** Sequencer: probe during a silence, or stop that; returns whether the port was refused in it. */
    boolean isRefusedIn(final long newSilence)
    {
        if (newSilence != silence)
        {
            silence = newSilence;
        }

        return NO_SILENCE != newSilence && refusedSilence == newSilence;
    }

    /** Conductor: use another probe, and close the last one. */
    void replace(final PortProbe newPort, final long nowNs)
    {
        port.close();
        port = newPort;
        lastProbeNs = nowNs;
    }

    /** Conductor. */
    int doWork(final long nowNs)
    {
        final long probed = silence;
        if (probed == refusedSilence || NO_SILENCE == probed || nowNs - lastProbeNs < INTERVAL_NS)
        {
            return 0;
        }

        lastProbeNs = nowNs;
        refusedSilence = port.isRefused() ? probed : NO_SILENCE;

        return 1;
    }

    /** Conductor. */
    void close()
    {
        port.close();
    }
}
