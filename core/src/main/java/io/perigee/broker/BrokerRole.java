package io.perigee.broker;

import io.perigee.broker.append.FlushGate;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.DamageRepairs;
import io.perigee.broker.replication.LogFetcher;
import io.perigee.broker.replication.MembersTable;
import io.perigee.broker.replication.RaftReplica;
import io.perigee.broker.replication.SlaveConductor;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.LogSequencer;
import io.perigee.broker.request.MessageAppender;
import io.perigee.broker.request.MetadataCoordinator;
import io.perigee.broker.request.RaftSequencer;
import io.perigee.broker.request.SlaveSequencer;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.RingStage;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayUtil;

import java.util.function.LongConsumer;

/** Wires the parts that differ between a master, a slave and a member of a Raft group. */
final class BrokerRole implements AutoCloseable
{
    private final BrokerContext ctx;
    private final CommitLog log;
    private final DamageRepairs repairs;
    private LogSequencer sequencer;
    private SlaveConductor slave;
    private RaftReplica raft;
    private RaftSequencer member;

    BrokerRole(final BrokerContext ctx, final CommitLog log)
    {
        this.ctx = ctx;
        this.log = log;
        repairs = new DamageRepairs(ctx, log);
    }

    /** The single writer of the log. Called once, before the other methods. */
    Duty newSequencer(
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final RecordWriter writer,
        final MessageAppender messages,
        final MetadataCoordinator coordinator,
        final UncommittedMetadata uncommitted,
        final FlushGate flushGate,
        final MembersTable members)
    {
        if (ctx.replica().isSlave())
        {
            final LogFetcher fetcher = new LogFetcher(ctx, log, writer);
            slave = new SlaveConductor(ctx, log, fetcher, repairs);
            return new SlaveSequencer(ctx, stage, ring, writer, messages, coordinator, uncommitted, fetcher);
        }

        sequencer = new LogSequencer(ctx, stage, ring, writer, messages, coordinator, uncommitted, flushGate);
        if (!ctx.replica().isMember())
        {
            return sequencer;
        }
        raft = new RaftReplica(ctx, log, writer, flushGate, repairs, members.body());
        member = new RaftSequencer(ctx, raft, sequencer, writer, uncommitted);

        return member;
    }

    /** Null without a Raft group. */
    RaftReplica raft()
    {
        return raft;
    }

    /** Gets the positions of damaged records; null if no other replica can repair them. */
    LongConsumer repairs()
    {
        return null == slave && null == raft ? null : repairs::onDamage;
    }

    /** Start the agents that wait for the disk, with the duties that the role adds. */
    void start(final BrokerThreads threads, final Duty flusher, final Duty... housekeeping)
    {
        threads.startFlusher(null == raft ? new Duty[] {flusher} : new Duty[] {flusher, raft.voteFile()});
        threads.startBackground(null == raft ? housekeeping : ArrayUtil.add(housekeeping, raft.cutter()));
        if (null != raft || null != slave)
        {
            threads.startBackground(null == raft ? new Duty[] {slave} : raft.background());
        }
    }

    void endTerm()
    {
        if (null == member)
        {
            sequencer.endTerm();
        }
        else
        {
            member.leave();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(raft);
    }
}
