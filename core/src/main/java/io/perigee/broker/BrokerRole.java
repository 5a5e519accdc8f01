package io.perigee.broker;

import io.perigee.broker.ack.AckPolicy;
import io.perigee.broker.append.FlushGate;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.member.MembersTable;
import io.perigee.broker.member.RaftReplica;
import io.perigee.broker.member.RaftSequencer;
import io.perigee.broker.replication.DamageRepairs;
import io.perigee.broker.replication.LogShipper;
import io.perigee.broker.replication.RepairSources;
import io.perigee.broker.replication.SlaveQuorum;
import io.perigee.broker.sequencer.LogSequencer;
import io.perigee.broker.sequencer.MasterSequencer;
import io.perigee.broker.slave.LogFetcher;
import io.perigee.broker.slave.SlaveConductor;
import io.perigee.broker.slave.SlaveSequencer;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayUtil;

/** What differs between a master, a slave and a member of a Raft group. This is where the role is chosen. */
abstract class BrokerRole implements AutoCloseable
{
    final BrokerContext ctx;
    final DamageRepairs repairs;

    BrokerRole(final BrokerContext ctx, final CommitLog log, final RepairSources sources)
    {
        this.ctx = ctx;
        repairs = new DamageRepairs(ctx, log, sources);
        log.repairs(repairs);
    }

    /** Waits for the disk. */
    static BrokerRole of(
        final BrokerContext ctx,
        final CommitLog log,
        final LogSequencer sequencer,
        final FlushGate flushGate,
        final MembersTable members)
    {
        if (ctx.replica().isMember())
        {
            return new Member(ctx, log, sequencer, flushGate, members);
        }

        return ctx.replica().isSlave() ? new Slave(ctx, log, sequencer) : new Master(ctx, log, sequencer, flushGate);
    }

    /** The single writer of the log. */
    abstract Duty sequencer();

    /** The shipper of the delivery lane. */
    abstract LogShipper newShipper(CommitLog log);

    /** Start the agents that wait for the disk, with the duties that the role adds. */
    abstract void start(BrokerThreads threads, Duty flusher, Duty... housekeeping);

    abstract void endTerm();

    /** Null without a Raft group. */
    RaftReplica raft()
    {
        return null;
    }

    AckPolicy ackPolicy()
    {
        final boolean isSync = FlushMode.SYNC == ctx.get(BrokerContext.FLUSH_MODE);
        return new AckPolicy(isSync ? AckLevel.DURABLE : AckLevel.LEADER, false, ErrorCode.OUTCOME_UNKNOWN);
    }

    /** Whether the hot thread also polls links to other brokers. */
    boolean hasPeers()
    {
        return true;
    }

    /** Whether the broker leads, or may do so later. */
    boolean canLead()
    {
        return true;
    }

    boolean isReady()
    {
        return ctx.positions().commit().get() >= ctx.positions().term().readyPosition();
    }

    /** The last term in which the broker has led its group; -1 without one. */
    long leaderTerm()
    {
        return -1;
    }

    /** Up to here the log of a stopped broker is never cut. */
    long finalPosition()
    {
        return ctx.positions().append().get();
    }

    @Override
    public void close()
    {
        CloseHelper.close(raft());
    }

    private static final class Master extends BrokerRole
    {
        private final MasterSequencer sequencer;

        Master(final BrokerContext ctx, final CommitLog log, final LogSequencer shared, final FlushGate flushGate)
        {
            super(ctx, log, RepairSources.ofMaster(ctx, log));
            sequencer = new MasterSequencer(ctx, shared, flushGate);
        }

        @Override
        Duty sequencer()
        {
            return sequencer;
        }

        @Override
        LogShipper newShipper(final CommitLog log)
        {
            return new LogShipper(ctx, log, SlaveQuorum.ofMaster(ctx), null);
        }

        @Override
        void start(final BrokerThreads threads, final Duty flusher, final Duty... housekeeping)
        {
            threads.startFlusher(flusher);
            threads.startHousekeeping(ArrayUtil.add(housekeeping, repairs));
        }

        @Override
        void endTerm()
        {
            sequencer.endTerm();
        }

        @Override
        boolean hasPeers()
        {
            return false;
        }
    }

    private static final class Slave extends BrokerRole
    {
        private final SlaveConductor conductor;
        private final SlaveSequencer sequencer;

        Slave(final BrokerContext ctx, final CommitLog log, final LogSequencer shared)
        {
            super(ctx, log, RepairSources.ofSlave(ctx));
            final LogFetcher fetcher = new LogFetcher(ctx, log, shared.writer());
            conductor = new SlaveConductor(ctx, log, fetcher, repairs);
            sequencer = new SlaveSequencer(ctx, shared, fetcher);
        }

        @Override
        Duty sequencer()
        {
            return sequencer;
        }

        @Override
        LogShipper newShipper(final CommitLog log)
        {
            return new LogShipper(ctx, log, SlaveQuorum.ofSlave(ctx), null);
        }

        @Override
        void start(final BrokerThreads threads, final Duty flusher, final Duty... housekeeping)
        {
            threads.startFlusher(flusher);
            threads.startHousekeeping(housekeeping);
            threads.startConductor(conductor);
        }

        @Override
        void endTerm()
        {
            throw new IllegalStateException("a slave has the terms of its master");
        }

        @Override
        boolean canLead()
        {
            return false;
        }
    }

    private static final class Member extends BrokerRole
    {
        private final RaftReplica raft;
        private final RaftSequencer sequencer;

        Member(
            final BrokerContext ctx,
            final CommitLog log,
            final LogSequencer shared,
            final FlushGate flushGate,
            final MembersTable members)
        {
            super(ctx, log, RepairSources.ofMember(ctx));
            raft = new RaftReplica(ctx, log, shared.writer(), flushGate, repairs, members.body());
            sequencer = new RaftSequencer(ctx, raft, shared);
        }

        @Override
        Duty sequencer()
        {
            return sequencer;
        }

        @Override
        LogShipper newShipper(final CommitLog log)
        {
            return new LogShipper(ctx, log, SlaveQuorum.ofMember(ctx), raft.shipper());
        }

        @Override
        void start(final BrokerThreads threads, final Duty flusher, final Duty... housekeeping)
        {
            threads.startFlusher(flusher, raft.voteFile());
            threads.startHousekeeping(ArrayUtil.add(housekeeping, raft.cutter()));
            threads.startConductor(raft.background());
        }

        @Override
        void endTerm()
        {
            sequencer.leave();
        }

        @Override
        RaftReplica raft()
        {
            return raft;
        }

        @Override
        AckPolicy ackPolicy()
        {
            final AckLevel level = ctx.get(BrokerContext.LEVEL);
            return new AckPolicy(level, AckLevel.LEADER == level, ErrorCode.NOT_LEADER);
        }

        @Override
        boolean isReady()
        {
            return super.isReady() && ctx.positions().append().get() > 0;
        }

        @Override
        long leaderTerm()
        {
            return ctx.replica().leaderTerm;
        }

        @Override
        long finalPosition()
        {
            return ctx.positions().commit().get();
        }
    }
}
