package io.perigee.broker.member;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.DamageRepairs;
import io.perigee.broker.replication.LogShipper;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.Freshness;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.Staleness;
import io.perigee.raft.Members;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftMessage;
import io.perigee.raft.RaftNode;
import io.perigee.raft.RaftRole;
import io.perigee.raft.Vote;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;

import java.util.Locale;

/** Connects the {@link RaftNode} of a broker to its peers, its vote file and its log. Stepped by the sequencer. */
public final class RaftReplica implements RaftNode.Effects, AutoCloseable
{
    // Its text is made on the conductor's thread.
    private record Transition(long term, RaftRole role, int leaderId, String reason)
    {
        @Override
        public String toString()
        {
            return "term " + term + ": " + role.name().toLowerCase(Locale.ROOT).replace('_', '-') +
                (RaftRole.FOLLOWER == role && 0 != leaderId ? " of member " + leaderId : ", as " + reason);
        }
    }

    private final ReplicaState replica;
    private final BrokerPositions positions;
    private final FlushGate flushGate;
    private final MembersRecords records;
    private final RaftLog log;
    private final VoteFile votes;
    private final RaftNode node;
    private final RaftConductor conductor;
    private final LogCutter cutter;
    private final LogShipper shipper;
    private final LeaderFetcher fetcher;
    private final LinkAcceptor acceptor;
    private final PeerReceiver receiver;
    private final Freshness freshness;
    private final long logId;
    private final boolean isDurable;
    /** As a leader: the last round of heartbeats that has counted as contact with a majority. */
    private long sampledRound;

    /** The members are the body of their last record before the snapshot. Waits for the disk. */
    public RaftReplica(
        final BrokerContext ctx,
        final CommitLog commitLog,
        final RecordWriter writer,
        final FlushGate flushGate,
        final DamageRepairs repairs,
        final byte[] members)
    {
        this.flushGate = flushGate;
        replica = ctx.replica();
        positions = ctx.positions();
        logId = commitLog.logId();
        isDurable = AckLevel.DURABLE == ctx.get(BrokerContext.LEVEL);
        records = new MembersRecords(ctx, commitLog, writer, members);
        log = records.log();
        votes = new VoteFile(ctx);
        final Vote vote = votes.recover(commitLog.lastTerm(), log.endPosition());
        node = new RaftNode(
            new RaftNode.Config(replica.brokerId(), isDurable, ctx.get(BrokerContext.ELECTION_TIMEOUT), votes.isCopy()),
            log, vote, ctx.masterAccess().random(), this, ctx.nanoClock().nanoTime());
        conductor = new RaftConductor(ctx, repairs);
        cutter = new LogCutter(commitLog, positions, flushGate, ctx.signals());
        // A member with cores to spare prefers the shorter tail of a race between all followers.
        final boolean isPaced = ctx.cpuBudget().areCoresShared();
        shipper = new LogShipper(
            ctx, commitLog, new FollowerQuorum(this, commitLog, positions.append(), isPaced), null);
        fetcher = new LeaderFetcher(ctx, this, commitLog, writer, records);
        acceptor = ctx.transport().listen(Lane.PEER);
        receiver = new PeerReceiver(ctx, acceptor, this, logId);
        freshness = new Freshness(positions.dispatch(), ctx.journal().get(JournalContext.SEGMENT_LENGTH),
            Staleness.NO_LEADER, ctx.nanoClock().nanoTime());
        replica.freshness = freshness;
        replica.memberCount = log.members().all().size();
        if (0 == log.endPosition())
        {
            conductor.report("the log is empty: waiting for a leader, or for all members to found the group");
        }
        else if (!log.members().hasAddressesOf(Members.parse(ctx.get(BrokerContext.MEMBERS))))
        {
            conductor.report("the log lists the members " + log.members() + ": update " + BrokerContext.MEMBERS);
        }
    }

    public RaftNode node()
    {
        return node;
    }

    public RaftLog log()
    {
        return log;
    }

    /** The duty for the flusher's thread. */
    public Duty voteFile()
    {
        return votes;
    }

    /** The duty for the thread of housekeeping. */
    public LogCutter cutter()
    {
        return cutter;
    }

    /** The duties for a further thread that may wait. */
    public Duty[] background()
    {
        return new Duty[] {conductor, shipper.loader()};
    }

    /** Whether the member only waits to be closed, and must not be stepped. */
    public boolean isRestarting()
    {
        return conductor.isRestarting();
    }

    /** Take the frames of the peers; the role may change. */
    public int receive(final long nowNs)
    {
        notePositions();
        node.onStored(votes.stored(), nowNs);
        int workCount = receiver.doWork(nowNs);
        for (final Peer peer : conductor.peers())
        {
            workCount += peer.poll(nowNs);
            if (peer.probe.isRefusedIn(node.isLate(peer.member.id(), nowNs) ? node.lastBeatNs() : PeerProbe.NO_SILENCE))
            {
                node.onLeaderGone(nowNs);
            }
        }

        return workCount;
    }

    /** Copy records of the leader, if there is one. */
    public int fetch(final long nowNs)
    {
        final long before = positions.append().get();
        final int workCount = fetcher.doWork(nowNs);
        if (isDurable && positions.append().get() > before)
        {
            flushGate.wakeFlusher();
        }

        return workCount;
    }

    /** Ship records, commit, and send the messages that are due; the role may change. */
    public int send(final long nowNs)
    {
        notePositions();
        final int workCount = shipper.doWork(nowNs);
        node.onTick(nowNs);
        if (freshness.isDue(nowNs))
        {
            sampleSource(nowNs);
        }
        final boolean isCatchingUp = null == node.leadership() && (node.isRecovering() || !fetcher.hasCaughtUp());
        if (isCatchingUp != replica.isCatchingUp)
        {
            replica.isCatchingUp = isCatchingUp;
        }

        return workCount;
    }

    /** Append a record with the members, with the result of the writer. The caller publishes the append position. */
    public long appendMembers(final Members members)
    {
        return records.append(members, replica.brokerId());
    }

    /** Report a sentence to the operator, unless it repeats a recent one. */
    public void report(final String notice)
    {
        conductor.report(notice);
    }

    /** The sequencer ends. */
    public void onClose()
    {
        fetcher.stop();
        receiver.close();
    }

    @Override
    public void close()
    {
        acceptor.close();
    }

    @Override
    public void send(final int memberId, final RaftMessage message)
    {
        final Peer peer = conductor.peer(memberId);
        if (null != peer)
        {
            peer.send(message, 0 == log.endPosition() && null == node.leadership() ? 0 : logId);
        }
    }

    @Override
    public void store(final Vote vote)
    {
        votes.store(vote);
        flushGate.wakeFlusher();
    }

    @Override
    public void onTransition(final String reason)
    {
        fetcher.stop();
        shipper.removeAll();
        sampledRound = 0;
        replica.leaderId = node.leaderId();
        conductor.report(new Transition(node.term(), node.role(), node.leaderId(), reason));
    }

    public LogShipper shipper()
    {
        return shipper;
    }

    RaftConductor conductor()
    {
        return conductor;
    }

    private void sampleSource(final long nowNs)
    {
        if (null == node.leadership() && 0 != node.leaderId())
        {
            freshness.sample(node.lastBeatNs(), node.lastBeatPosition(), nowNs);
        }
        else if (null != node.leadership() && node.leadership().confirmedRound() > sampledRound)
        {
            sampledRound = node.leadership().confirmedRound();
            freshness.sample(nowNs, 0, nowNs);
        }
    }

    private void notePositions()
    {
        if (!cutter.isCutting())
        {
            log.onPositions(records.next(positions.append().get()), records.next(positions.durable().get()));
        }
    }
}
