package io.perigee.broker.member;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.Fetch;
import io.perigee.broker.replication.RecordCopier;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.Member;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftNode;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

/** Makes the log of a follower a prefix of its leader's, and keeps it up to date. Part of the sequencer. */
final class LeaderFetcher
{
    private static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(1);

    private final RaftNode node;
    private final RaftLog log;
    private final RaftConductor conductor;
    private final LogCutter cutter;
    private final CommitLog commitLog;
    private final MembersRecords records;
    private final RecordWriter writer;
    private final RecordCopier copier;
    private final BrokerPositions positions;
    private final AtomicCounter lagBytes;
    private final boolean isDurable;
    private final long pauseNs;
    private final long windowLength;
    /** Null without a fetch. */
    private Peer leader;
    private boolean hasCaughtUp;
    /** An end of the leader's log, and when it became known. */
    private long goalPosition;
    private long goalNs;
    private long sessionCount;
    private long pausedTerm;
    private long pauseEndNs;

    LeaderFetcher(
        final BrokerContext ctx,
        final RaftReplica raft,
        final CommitLog commitLog,
        final RecordWriter writer,
        final MembersRecords records)
    {
        this.commitLog = commitLog;
        this.records = records;
        this.writer = writer;
        node = raft.node();
        log = raft.log();
        conductor = raft.conductor();
        cutter = raft.cutter();
        copier = new RecordCopier(ctx, commitLog, writer, false, records);
        positions = ctx.positions();
        lagBytes = ctx.counters().slaveLagBytes();
        isDurable = AckLevel.DURABLE == ctx.get(BrokerContext.LEVEL);
        pauseNs = ctx.get(BrokerContext.ELECTION_TIMEOUT);
        windowLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
    }

    int doWork(final long nowNs)
    {
        if (null == leader)
        {
            return start(nowNs);
        }
        if (!hasSession())
        {
            stop();
            return 1;
        }
        if (ErrorCode.OK != leader.fetch.failure())
        {
            onFailure(leader.member, leader.fetch, nowNs);
            return 1;
        }

        return leader.fetch.isAccepted() ? copy(leader.fetch, nowNs) : 0;
    }

    /** Whether the log has reached the leader's end during the current fetch, and not fallen behind since. */
    boolean hasCaughtUp()
    {
        return hasCaughtUp;
    }

    /** Append and acknowledge nothing more of this leader. */
    void stop()
    {
        if (null != leader)
        {
            if (hasSession())
            {
                leader.fetch.renew(0);
            }
            leader = null;
            hasCaughtUp = false;
            goalPosition = 0;
            copier.takeBack();
        }
    }

    private boolean hasSession()
    {
        return !leader.isDropped && sessionCount == leader.sessionCount();
    }

    private int start(final long nowNs)
    {
        final Peer peer = conductor.peer(node.followedId());
        if (null == peer || !peer.isOpen() || cutter.isCutting() ||
            pausedTerm == node.term() && nowNs - pauseEndNs < 0)
        {
            return 0;
        }

        leader = peer;
        sessionCount = peer.sessionCount();
        peer.fetch.renew(node.term());
        peer.fetch.requestLog(commitLog.logId(), log.endPosition(), log.lastTerm(), commitLog.appender().lastCrc(), 0);

        return 1;
    }

    private int copy(final Fetch fetch, final long nowNs)
    {
        // Keep undispatched records in the tail window, unless they wait for a commit or for space on the disk.
        final long dispatchPosition = positions.dispatch().get();
        final boolean isHeld = records.next(dispatchPosition) >= log.commitPosition() || writer.isStorageLimited();
        final int count = copier.copy(fetch, isHeld ? Long.MAX_VALUE : dispatchPosition + windowLength / 2);
        log.onPositions(records.next(positions.append().get()), records.next(positions.durable().get()));
        noteLag(fetch.masterPosition(), nowNs);
        log.commit(fetch.visiblePosition());
        fetch.exchangeState(commitLog.retention());
        // One report for each force: received records do not count at this level.
        fetch.acknowledge(isDurable ? log.durablePosition() : log.endPosition(), log.durablePosition());
        lagBytes.setRelease(Math.max(0, fetch.masterPosition() - log.endPosition()));

        return count;
    }

    private void noteLag(final long leaderPosition, final long nowNs)
    {
        if (log.endPosition() >= goalPosition)
        {
            // Under full load the leader's end is always a little ahead.
            hasCaughtUp |= goalPosition > 0 && nowNs - goalNs < MAX_LAG_NS / 2;
            goalPosition = leaderPosition;
            goalNs = nowNs;
        }
        hasCaughtUp = log.endPosition() >= leaderPosition || hasCaughtUp && nowNs - goalNs < MAX_LAG_NS;
    }

    private void onFailure(final Member member, final Fetch fetch, final long nowNs)
    {
        final ErrorCode code = fetch.failure();
        final RaftLog.Conflict conflict = fetch.conflict();
        stop();
        if (ErrorCode.LOG_DIVERGED == code && null != conflict)
        {
            cut(conflict);
            conductor.report("cutting uncommitted records from position " + log.endPosition());
        }
        else if (ErrorCode.LOG_DIVERGED == code || ErrorCode.OFFSET_TOO_SMALL == code)
        {
            conductor.copyFrom(member, StoredRole.State.OUTDATED, "has deleted the records or terms that are needed");
        }
        else
        {
            pausedTerm = node.term();
            pauseEndNs = nowNs + pauseNs;
            if (ErrorCode.CORRUPT == code)
            {
                conductor.report("waiting for the leader: " + fetch.damage() + " (" + code.label() + ")");
            }
        }
    }

    private void cut(final RaftLog.Conflict conflict)
    {
        try
        {
            log.cut(conflict);
        }
        catch (final IllegalStateException ex)
        {
            throw new JournalException(JournalException.Kind.CORRUPT, ex.getMessage() + ", so a majority has lost " +
                "records: keep this directory, and start the member with an empty one", ex);
        }
        cutter.cut(log.endPosition());
    }
}
