package io.perigee.client.internal.service;

import io.perigee.client.ClientContext;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Decides when an instance takes a snapshot. The active one waits twice as long, so that a standby comes first. */
final class Snapshots
{
    /** Snapshots that are due by length take at most one part in so many of the log. */
    private static final int SPACING = 4;
    private static final long PAUSE_NS = MILLISECONDS.toNanos(500);

    private final ServiceSetup setup;
    private final ServicePublisher publisher;
    private final Replica replica;
    private final long intervalNs;
    private final long distanceBytes;
    private SnapshotWriter writer;
    private long pauseEndNs;

    Snapshots(final ServiceSetup setup, final ServicePublisher publisher, final Replica replica, final long nowNs)
    {
        this.setup = setup;
        this.publisher = publisher;
        this.replica = replica;
        intervalNs = setup.context().get(ClientContext.SERVICE_SNAPSHOT_INTERVAL);
        distanceBytes = setup.context().get(ClientContext.SERVICE_SNAPSHOT_DISTANCE);
        pauseEndNs = nowNs;
    }

    int poll(final long nowNs, final boolean isActive)
    {
        if (null == writer)
        {
            if (nowNs - pauseEndNs < 0 || !publisher.isReady() || !isDue(nowNs, isActive ? 2 : 1) ||
                null == replica.term())
            {
                return 0;
            }
            writer = SnapshotWriter.of(setup, publisher, replica);
        }

        final int workCount = writer.poll(nowNs);
        if (writer.isEnded())
        {
            writer = null;
            pauseEndNs = nowNs + PAUSE_NS;
        }
        return workCount;
    }

    private boolean isDue(final long nowNs, final int factor)
    {
        final Manifest newest = replica.newestSnapshot();
        final long readBytes = replica.readPosition() - newest.bookmark().position();

        return readBytes > 0 && (nowNs - replica.newestSnapshotNs() >= factor * intervalNs ||
            readBytes >= factor * Math.max(distanceBytes, (long)SPACING * newest.length()));
    }
}
