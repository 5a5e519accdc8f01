package io.perigee.broker.member;

import io.perigee.broker.replication.FetchRule;
import io.perigee.broker.replication.FetchSession;
import io.perigee.broker.state.ReplicaDisks;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftNode;

import java.util.concurrent.TimeUnit;

/** Ships the appended log of a leader, in parallel with its own disk, and passes the reports on to the commit rule. */
final class FollowerQuorum implements FetchRule
{
    /** The commit position travels with the next records, or alone after this time. */
    private static final long ANNOUNCE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final RaftReplica raft;
    private final RaftNode node;
    private final RaftLog log;
    private final CommitLog commitLog;
    private final Position append;
    private final LogCutter cutter;
    private final boolean isPaced;
    private final FollowerPace pace = new FollowerPace();
    private long announcedPosition;
    private long lastEndPosition;
    private long lastEndNs;

    /** @param isPaced whether only the followers that a majority needs get each record at once. */
    FollowerQuorum(final RaftReplica raft, final CommitLog commitLog, final Position append, final boolean isPaced)
    {
        this.isPaced = isPaced;
        this.raft = raft;
        this.node = raft.node();
        this.log = raft.log();
        this.cutter = raft.cutter();
        this.commitLog = commitLog;
        this.append = append;
    }

    @Override
    public ErrorCode decide(final FetchSession fetch)
    {
        final FetchSession.Start start = fetch.start;
        fetch.brokerId = ((PeerSession)fetch.session).member.id();
        if (null == node.leadership() || fetch.term != node.term() || start.logId() != commitLog.logId() ||
            cutter.isCutting())
        {
            return ErrorCode.NOT_LEADER;
        }
        if (start.position() < commitLog.minPosition())
        {
            return ErrorCode.OFFSET_TOO_SMALL;
        }
        if (!log.covers(start.lastTerm()))
        {
            return null;
        }
        fetch.conflict = log.conflict(start.lastTerm(), start.position());

        return null == fetch.conflict ? ErrorCode.OK : ErrorCode.LOG_DIVERGED;
    }

    @Override
    public boolean isAtRest()
    {
        return true;
    }

    @Override
    public Position shipped()
    {
        return append;
    }

    @Override
    public ReplicaDisks disks(final ReplicaState state)
    {
        return state.followerDisks;
    }

    @Override
    public void update(final FetchSession[] fetches, final long endPosition, final long nowNs)
    {
        for (final FetchSession fetch : fetches)
        {
            if (fetch.isCounted())
            {
                fetch.isLearner = !log.members().isVoter(fetch.brokerId);
                node.leadership().onProgress(fetch.brokerId, fetch.acknowledgedPosition, fetch.durablePosition);
            }
        }
        if (isPaced && null != node.leadership())
        {
            pace.update(fetches, eagerCount(), endPosition, log.commitPosition(), nowNs);
        }

        if (endPosition != lastEndPosition || nowNs - lastEndNs >= ANNOUNCE_NS)
        {
            lastEndPosition = endPosition;
            lastEndNs = nowNs;
            announcedPosition = log.commitPosition();
        }
    }

    @Override
    public long visiblePosition(final FetchSession fetch)
    {
        return announcedPosition;
    }

    /** The followers that make a majority with the leader; all while the leadership starts, ends or changes members. */
    private int eagerCount()
    {
        int voters = 0;
        for (int i = 0; i < log.members().all().size(); i++)
        {
            voters += log.members().all().get(i).isVoter() ? 1 : 0;
        }

        return node.leadership().mayChangeMembers() ? voters / 2 : Integer.MAX_VALUE;
    }
}
