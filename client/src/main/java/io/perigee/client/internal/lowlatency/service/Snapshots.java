package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Decides when an instance takes a snapshot: by time, by distance, and when the broker has moved the newest one or
 * retention has passed it. The active instance waits twice as long, and while chunks arrive, so that a standby comes
 * first.
 */
final class Snapshots
{
    /** Snapshots that are due by length take at most one part in so many of the log. */
    private static final int SPACING = 4;
    private static final long PAUSE_NS = MILLISECONDS.toNanos(500);
    /** The active instance waits no longer for chunks that lead to no snapshot. */
    private static final long MAX_DEFERRAL_NS = SECONDS.toNanos(60);

    private final ServiceSetup setup;
    private final ServicePublisher publisher;
    private final Replica replica;
    private final SnapshotWatch watch;
    private final long intervalNs;
    private final long distanceBytes;
    private SnapshotPublisher writer;
    private long pauseNs = PAUSE_NS;
    private long pauseEndNs;
    private long notDueNs;

    Snapshots(
        final ServiceSetup setup,
        final ServicePublisher publisher,
        final Replica replica,
        final Connection connection,
        final long nowNs)
    {
        this.setup = setup;
        this.publisher = publisher;
        this.replica = replica;
        intervalNs = setup.context().get(ClientContext.SERVICE_SNAPSHOT_INTERVAL);
        distanceBytes = setup.context().get(ClientContext.SERVICE_SNAPSHOT_DISTANCE);
        watch = new SnapshotWatch(connection, replica.chunksTopicId, nowNs);
        publisher.clearSnapshotFault();
        pauseEndNs = nowNs;
        notDueNs = nowNs;
    }

    /** Whether retention has passed the newest snapshot, so that the state may exist in memory only. */
    boolean isExpired()
    {
        return watch.isExpired(replica.newestSnapshot());
    }

    /**
     * Whether slow inputs are to wait for further polls.
     *
     * @param hasHadShare whether they have waited as long as they took. A snapshot that they have broken gets more.
     */
    boolean needsPolls(final long nowNs, final boolean hasHadShare)
    {
        if (null != writer && writer.isSending(nowNs))
        {
            return !hasHadShare || writer.isRepeated();
        }
        return !hasHadShare && (watch.isStale(nowNs) || null == writer && isExpired() && nowNs - pauseEndNs >= 0);
    }

    int poll(final long nowNs, final boolean isActive)
    {
        final boolean isDue = null == writer && isDue(nowNs, isActive ? 2 : 1);
        notDueNs = isDue ? notDueNs : nowNs;
        watch.poll(nowNs, isDue && isActive);
        if (null != writer)
        {
            return write(nowNs);
        }

        final boolean isDeferred = isActive && !watch.isQuiet() && nowNs - notDueNs < MAX_DEFERRAL_NS;
        if (!isDue || isDeferred || nowNs - pauseEndNs < 0 || !publisher.isReady() || null == replica.term())
        {
            return 0;
        }
        // A snapshot that is longer than the retained log removes itself, and must not fill the log without end.
        final boolean hasRemovedItself = isExpired() && readBytes() < 2L * replica.newestSnapshot().length();
        pauseNs = hasRemovedItself ? Math.min(2 * pauseNs, intervalNs) : PAUSE_NS;
        reportExpiry();
        writer = SnapshotPublisher.of(setup, publisher, replica);
        return 1;
    }

    /** No poll reports the fault during a slow save. */
    private void reportExpiry()
    {
        if (isExpired() && setup.guard().reporter().isNew(ErrorCode.SNAPSHOT_MISSING, ""))
        {
            setup.guard().reporter().log(ErrorCode.SNAPSHOT_MISSING,
                "retention has passed the last one; keep this instance running until it has stored the next");
        }
    }

    private int write(final long nowNs)
    {
        final int workCount = writer.poll(nowNs);
        if (writer.isEnded())
        {
            writer = null;
            publisher.clearSnapshotFault();
            pauseEndNs = nowNs + pauseNs;
        }
        return workCount;
    }

    private boolean isDue(final long nowNs, final int factor)
    {
        final Manifest newest = replica.newestSnapshot();
        final long dueBytes = Math.max(distanceBytes, (long)SPACING * newest.length());
        final long readBytes = readBytes();

        // A tail would grow with each move, and the broker holds no inputs that are unknown or have waited.
        final Manifest.Inputs inputs = newest.inputs();
        final boolean isOutdated = inputs.topics().isEmpty() || inputs.areWaiting() || inputs.tailLength() > 0;

        return readBytes > 0 && (isOutdated || isExpired() ||
            nowNs - replica.newestSnapshotNs() >= factor * intervalNs || readBytes >= factor * dueBytes);
    }

    private long readBytes()
    {
        return replica.readPosition() - replica.newestSnapshot().bookmark().position();
    }
}
