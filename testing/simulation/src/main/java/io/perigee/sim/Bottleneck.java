package io.perigee.sim;

import java.util.concurrent.TimeUnit;

/** One direction of a slow host's connection to the network. The frames of all its links wait in one queue. */
final class Bottleneck
{
    private final long bytesPerSecond;
    private long idleFromNs;

    Bottleneck(final long bytesPerSecond)
    {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Returns the time at which the last byte has passed. */
    long pass(final long timeNs, final long lengthBytes)
    {
        idleFromNs = Math.max(idleFromNs, timeNs) + TimeUnit.SECONDS.toNanos(lengthBytes) / bytesPerSecond;
        return idleFromNs;
    }
}
