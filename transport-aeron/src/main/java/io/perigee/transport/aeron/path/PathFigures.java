package io.perigee.transport.aeron.path;

import io.perigee.protocol.PathStatus;

import java.net.InetAddress;

/**
 * The last figures of a path. One agent of the media driver writes them, and any thread reads them.
 */
final class PathFigures
{
    private final InetAddress host;
    private volatile long updatedNs;
    private volatile int rttUs;
    /** The shortest recent round trip, which no busy host lengthens. */
    private volatile int baseUs;
    private volatile int windowLength;
    private volatile int lossPpm;
    private volatile int datagramLength;

    /** @param host at the other end. */
    PathFigures(final InetAddress host)
    {
        this.host = host;
    }

    void set(
        final int newRttUs,
        final int newBaseUs,
        final int newWindowLength,
        final int newLossPpm,
        final int newDatagramLength,
        final long nowNs)
    {
        updatedNs = nowNs;
        windowLength = newWindowLength;
        lossPpm = newLossPpm;
        datagramLength = newDatagramLength;
        baseUs = newBaseUs;
        rttUs = newRttUs;
    }

    InetAddress host()
    {
        return host;
    }

    long updatedNs()
    {
        return updatedNs;
    }

    int rttUs()
    {
        return rttUs;
    }

    int baseUs()
    {
        return baseUs;
    }

    int windowLength()
    {
        return windowLength;
    }

    int lossPpm()
    {
        return lossPpm;
    }

    int datagramLength()
    {
        return datagramLength;
    }

    /** Null until the round trip was measured. */
    PathStatus status()
    {
        return 0 == rttUs ? null : new PathStatus(rttUs, windowLength, lossPpm, datagramLength);
    }
}
