package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Queries the master for the progress of retention, and for chunks that another instance is storing. */
final class SnapshotWatch
{
    private static final long INTERVAL_NS = MILLISECONDS.toNanos(250);
    private static final long STALE_NS = 4 * INTERVAL_NS;
    /** Equal answers in a row after which no snapshot counts as being stored. */
    private static final int QUIET_COUNT = 2;

    private final Connection connection;
    private final BoundCalls<Integer> queries;
    private final int topicId;
    private long queriedNs;
    private long answeredNs;
    private long logStart;
    private long chunkEnd = -1;
    private int equalCount;

    /** @param topicId of the chunks. */
    SnapshotWatch(final Connection connection, final int topicId, final long nowNs)
    {
        this.connection = connection;
        this.topicId = topicId;
        queries = connection.calls().bind(this::onAnswer);
        queriedNs = nowNs - INTERVAL_NS;
        answeredNs = nowNs;
    }

    /** @param watchesChunks whether {@link #isQuiet()} is needed. */
    void poll(final long nowNs, final boolean watchesChunks)
    {
        if (!watchesChunks)
        {
            chunkEnd = -1;
            equalCount = 0;
        }
        if (nowNs - queriedNs >= INTERVAL_NS && queries.isEmpty() && connection.session().isOpen())
        {
            queriedNs = nowNs;
            query(RequestProxy.LOG_START);
            if (watchesChunks)
            {
                query(RequestProxy.OFFSET_MAX);
            }
        }
    }

    boolean isExpired(final Manifest snapshot)
    {
        return snapshot.bookmark().nextPosition() < logStart;
    }

    /** Whether no chunk has arrived for a while. */
    boolean isQuiet()
    {
        return equalCount >= QUIET_COUNT;
    }

    boolean isStale(final long nowNs)
    {
        return nowNs - answeredNs > STALE_NS;
    }

    private void query(final int kind)
    {
        queries.add(kind, connection.calls().requests().offsetQuery(topicId, 0, 0, kind));
    }

    private void onAnswer(final int kind, final Answer answer)
    {
        answeredNs = queriedNs;
        if (RequestProxy.OFFSET_MAX == kind)
        {
            equalCount = chunkEnd == answer.queueOffset() ? equalCount + 1 : 0;
            chunkEnd = answer.queueOffset();
        }
        else if (ErrorCode.OK == answer.status())
        {
            logStart = answer.queueOffset();
        }
    }
}
