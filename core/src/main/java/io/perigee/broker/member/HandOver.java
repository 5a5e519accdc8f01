package io.perigee.broker.member;

import io.perigee.broker.append.AppendBudget;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.sequencer.LogSequencer;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.protocol.Obstacle;
import io.perigee.raft.Leadership;

import java.util.concurrent.TimeUnit;

/**
 * Moves the leadership of a group away from a member that is stopped, or is unfit: it cannot accept messages for a
 * reason that other members need not share. Without a fit successor an unfit leader stays, and serves readers. Part of
 * the sequencer.
 */
final class HandOver
{
    /** A member stays unfit this long, so that disks at the edge of being full do not pass the leadership around. */
    private static final long UNFIT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Requests wait during an attempt, so one that has failed is repeated only after this many election timeouts. */
    private static final int RETRY_TIMEOUTS = 4;

    private final RaftReplica raft;
    private final LogSequencer sequencer;
    private final RecordWriter writer;
    private final ReplicaState replica;
    private final BrokerPositions positions;
    private final long retryNs;
    private long fitNs;
    private long nextAttemptNs;
    private volatile boolean isLeaving;

    HandOver(final BrokerContext ctx, final RaftReplica raft, final LogSequencer sequencer)
    {
        this.raft = raft;
        this.sequencer = sequencer;
        writer = sequencer.writer();
        replica = ctx.replica();
        positions = ctx.positions();
        retryNs = RETRY_TIMEOUTS * ctx.get(BrokerContext.ELECTION_TIMEOUT);
        fitNs = ctx.nanoClock().nanoTime();
        nextAttemptNs = fitNs;
    }

    /** Hand over whenever this member leads. Any thread. */
    void leave()
    {
        isLeaving = true;
    }

    /** The leader serves clients in this cycle. */
    void onLead(final Leadership leadership, final long nowNs)
    {
        if (isLeaving && !leadership.isTransferring() && sequencer.isBetweenEvents())
        {
            sequencer.flush();
            if (!leadership.transferToFit(nowNs))
            {
                leadership.transfer(0, nowNs);
            }
        }
    }

    /**
     * The obstacles were sampled.
     *
     * @param leadership null unless this member serves clients.
     */
    void onSample(final Leadership leadership, final long nowNs)
    {
        final Obstacle obstacle = ownObstacle();
        fitNs = null == obstacle ? fitNs : nowNs + UNFIT_NS;
        raft.node().onStorage(writer.spaceLimit(), nowNs - fitNs < 0);
        writer.majorityLimit(null == leadership ? AppendBudget.UNLIMITED : leadership.majorityLimit(nowNs));

        if (null != leadership && null != obstacle && !leadership.isTransferring() && nowNs - nextAttemptNs >= 0 &&
            leadership.transferToFit(nowNs))
        {
            nextAttemptNs = nowNs + retryNs;
            raft.report("handing over, because this member cannot accept messages: " + obstacle.label());
            if (sequencer.isBetweenEvents())
            {
                sequencer.flush();
            }
        }
    }

    /** A commit that stands still is the fault of a majority, and would stop any other leader, too. */
    private Obstacle ownObstacle()
    {
        final int obstacles = replica.obstacles;
        final boolean isCommitted = positions.commit().get() >= positions.append().get();

        return Obstacle.DISK_FULL.isIn(obstacles) ? Obstacle.DISK_FULL :
            Obstacle.STALLED.isIn(obstacles) && isCommitted ? Obstacle.STALLED : null;
    }
}
