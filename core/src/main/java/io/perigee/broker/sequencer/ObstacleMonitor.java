package io.perigee.broker.sequencer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.topic.TopicTable;
import io.perigee.pipeline.RingStage;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SecurityMode;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

/**
 * Publishes the reasons why this broker cannot accept sends, such as a full disk. Health checks and the hand-over of
 * leadership read them. Part of the sequencer.
 */
public final class ObstacleMonitor
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(1500);
    /**
     * The monitor measures how long requests have been stuck by adding up the intervals between its samples. Each
     * interval counts at most this long, because a longer one may mean that the whole process was paused.
     */
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ReplicaState replica;
    private final BrokerPositions positions;
    private final AtomicCounter sessions;
    private final RingStage stage;
    private final RecordWriter writer;
    private final TopicTable topics;
    /** Null without access control. */
    private final AccessState access;
    private final int maxSessions;
    private long sampleNs;
    private long stalledNs;
    private long lastCommitPosition;
    private long lastSequence;

    ObstacleMonitor(final BrokerContext ctx, final RingStage stage, final RecordWriter writer, final TopicTable topics)
    {
        this.stage = stage;
        this.writer = writer;
        this.topics = topics;
        replica = ctx.replica();
        positions = ctx.positions();
        sessions = ctx.counters().sessions();
        access = SecurityMode.OFF == ctx.securityMode() ? null : ctx.access();
        maxSessions = ctx.get(BrokerContext.MAX_SESSIONS);
        sampleNs = ctx.nanoClock().nanoTime();
    }

    public boolean isDue(final long nowNs)
    {
        return nowNs - sampleNs >= INTERVAL_NS;
    }

    /**
     * Check which conditions keep the broker from accepting sends now, and publish them.
     *
     * @param isServing whether requests should make progress now.
     */
    public void sample(final long nowNs, final boolean isServing)
    {
        stalledNs = isStuck() && isServing ? stalledNs + Math.min(nowNs - sampleNs, MAX_STEP_NS) : 0;
        sampleNs = nowNs;
        final int obstacles =
            Obstacle.DISK_FULL.bit(writer.isStorageLimited()) |
            Obstacle.MAJORITY_FULL.bit(writer.isMajorityFull()) |
            Obstacle.STALLED.bit(stalledNs >= STALL_NS) |
            Obstacle.DRAINED.bit(!Permission.isWritable(topics.permission())) |
            Obstacle.REMOVED.bit(isServing && replica.isRemoved && !Permission.isWritable(topics.permission())) |
            Obstacle.LACKS_SLAVES.bit(replica.lacksSlaves) |
            Obstacle.NO_USERS.bit(null != access && access.policy().isWithdrawn()) |
            Obstacle.SESSIONS_FULL.bit(sessions.get() >= maxSessions);
        if (obstacles != replica.obstacles)
        {
            replica.obstacles = obstacles;
        }
    }

    /**
     * Whether nothing has progressed since the last sample: the commit position has not moved, and either records wait
     * for their commit or the same request still waits to be appended.
     */
    private boolean isStuck()
    {
        final long commitPosition = positions.commit().get();
        final boolean isStuck = commitPosition == lastCommitPosition &&
            (commitPosition < positions.append().get() || stage.hasNext() && stage.next() == lastSequence);
        lastCommitPosition = commitPosition;
        lastSequence = stage.next();

        return isStuck;
    }
}
