package io.perigee.broker.member;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Server;
import io.perigee.broker.sequencer.LogSequencer;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Term;
import io.perigee.pipeline.Duty;
import io.perigee.platform.invariant.Transitions;
import io.perigee.raft.Leadership;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftNode;

/**
 * The single writer of a member's log. It steps the Raft node, and does what the role requires. A follower applies
 * records only when they are committed, so a cut takes back no metadata. A new leader does the same until its first
 * record is committed; then the {@link LogSequencer} serves the clients, with the commit position of the quorum.
 */
public final class RaftSequencer implements Duty
{
    /** Election timeouts for which a leader's disk may stand still. */
    private static final int MAX_STALL_TIMEOUTS = 20;

    private enum State
    {
        /** Copies records, or waits for a leader. */
        FOLLOWING,
        /** Appends the first record of its term. */
        ELECTED,
        /** Waits until the whole log is committed and can be read. */
        COMMITTING,
        /** Serves clients. */
        LEADING
    }

    /** A leadership can end and the next one start between two cycles. */
    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.FOLLOWING, State.ELECTED)
        .from(State.ELECTED, State.COMMITTING, State.FOLLOWING, State.ELECTED)
        .from(State.COMMITTING, State.LEADING, State.FOLLOWING, State.ELECTED)
        .from(State.LEADING, State.FOLLOWING, State.ELECTED);

    private final RaftReplica raft;
    private final RaftNode node;
    private final RaftLog log;
    private final LogSequencer sequencer;
    private final HandOver handOver;
    private final RecordWriter writer;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final long maxStallNs;
    private State state = State.FOLLOWING;
    private Leadership leadership;
    private long lastDurablePosition;
    private long progressNs;

    public RaftSequencer(final BrokerContext ctx, final RaftReplica raft, final LogSequencer sequencer)
    {
        this.raft = raft;
        this.sequencer = sequencer;
        writer = sequencer.writer();
        handOver = new HandOver(ctx, raft, sequencer);
        node = raft.node();
        log = raft.log();
        positions = ctx.positions();
        replica = ctx.replica();
        maxStallNs = MAX_STALL_TIMEOUTS * ctx.get(BrokerContext.ELECTION_TIMEOUT);
        positions.term(Term.following(node.term()));
    }

    /** Hand the leadership over, whenever this member has it. Any thread. */
    public void leave()
    {
        handOver.leave();
    }

    @Override
    public void onStart(final long nowNs)
    {
        sequencer.onStart(nowNs);
    }

    @Override
    public int perform(final long nowNs)
    {
        int workCount = raft.receive(nowNs);
        if (raft.isRestarting())
        {
            return 0;
        }

        followRole(nowNs);
        if (sequencer.obstacles().isDue(nowNs))
        {
            final boolean isLeading = State.LEADING == state;
            sequencer.obstacles().sample(nowNs, isLeading && !leadership.isTransferring());
            handOver.onSample(isLeading ? leadership : null, nowNs);
        }
        workCount += switch (state)
        {
            case FOLLOWING -> follow(nowNs);
            case ELECTED -> appendFirstRecord(nowNs);
            case COMMITTING -> awaitCommit(nowNs);
            case LEADING -> lead(nowNs);
        };
        workCount += raft.send(nowNs) + commit();
        if (null != leadership && leadership == node.leadership())
        {
            checkDisk(nowNs);
        }

        return workCount + (State.LEADING == state ? 0 : sequencer.follow(Server.FOLLOWER, nowNs));
    }

    @Override
    public void onClose()
    {
        raft.onClose();
        if (State.LEADING == state)
        {
            resign();
            transition(State.FOLLOWING, 0);
        }
        while (commit() > 0)
        {
            // The last checkpoint must not lie inside a batch.
        }
    }

    @Override
    public String roleName()
    {
        return "sequencer";
    }

    private void followRole(final long nowNs)
    {
        if (leadership != node.leadership())
        {
            if (State.LEADING == state)
            {
                resign();
            }
            leadership = node.leadership();
            transition(null == leadership ? State.FOLLOWING : State.ELECTED, nowNs);
        }
        if (positions.term().isEnded() || positions.term().number() != node.term())
        {
            replaceTerm(Term.following(node.term()));
        }
    }

    /** The uncommitted records stay in the log, but leave the tables. */
    private void resign()
    {
        sequencer.endTerm();
        sequencer.revert(positions.commit().get());
    }

    private void transition(final State newState, final long nowNs)
    {
        state = TRANSITIONS.check(state, newState);
        progressNs = nowNs;
    }

    private void replaceTerm(final Term term)
    {
        positions.term().end(positions.commit().get());
        positions.term(term);
    }

    private int follow(final long nowNs)
    {
        sequencer.standBy();
        return raft.fetch(nowNs);
    }

    private int appendFirstRecord(final long nowNs)
    {
        if (raft.cutter().isCutting())
        {
            return 0;
        }

        writer.term(node.term());
        writer.continueStoreTime();
        if (raft.appendMembers(log.members()) > 0)
        {
            transition(State.COMMITTING, nowNs);
        }
        sequencer.publish();

        return State.ELECTED == state ? 0 : 1;
    }

    private int awaitCommit(final long nowNs)
    {
        // Consume queues may wait for space on a full disk, and no request must wait for them then.
        if ((writer.isStorageLimited() ? positions.commit() : positions.dispatch()).get() < positions.append().get())
        {
            return 0;
        }

        replaceTerm(Term.elected(node.term()));
        sequencer.begin(leadership);
        transition(State.LEADING, nowNs);

        return 1;
    }

    private int lead(final long nowNs)
    {
        handOver.onLead(leadership, nowNs);

        return !positions.term().hasBegun() ? sequencer.appendFirstRecords(nowNs) :
            leadership.isTransferring() ? 0 : sequencer.lead(nowNs);
    }

    private int commit()
    {
        final long position = Math.min(log.commitPosition(), positions.append().get());
        if (State.LEADING == state)
        {
            final Term term = positions.term();
            final int workCount = sequencer.commit(position);
            term.confirm(leadership.confirmedRound());
            if (replica.leaderTerm != term.number() && position >= term.readyPosition())
            {
                replica.leaderTerm = term.number();
            }
            return workCount;
        }

        return sequencer.replay(position);
    }

    /** Heartbeats would keep a leader in place whose disk hangs, or is too full to start the term. */
    private void checkDisk(final long nowNs)
    {
        final long position = State.LEADING == state ? log.durablePosition() : positions.dispatch().get();
        if (position != lastDurablePosition || replica.leaderTerm == node.term() && position == log.endPosition())
        {
            lastDurablePosition = position;
            progressNs = nowNs;
        }
        else if (nowNs - progressNs > maxStallNs)
        {
            node.resign("its log has made no progress");
        }
    }
}
