package io.perigee.broker.simulation;

import io.perigee.broker.MemberView;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.history.LogComparison;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedNameServer;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The process of a replica, with its faults, restarts and changes of role.
 */
public final class SimulatedReplica extends SimulatedServer
{
    private static final Map<String, TraceKind> NOTICES = Map.of(
        "copying", TraceKind.SLAVE_COPYING, "has deleted", TraceKind.SLAVE_OUTDATED,
        "is damaged at", TraceKind.SLAVE_DAMAGED_AT_START, "repaired", TraceKind.SLAVE_REPAIRED,
        "promoted to", TraceKind.SLAVE_PROMOTED, "new identity", TraceKind.SLAVE_BRANCHED,
        "is kept in", TraceKind.MASTER_REPLACED);
    private static final Map<String, TraceKind> MEMBER_NOTICES = Map.of(
        "no quorum has answered", TraceKind.LEADER_DEPOSED,
        "the leader hands over", TraceKind.LEADER_TRANSFERRED,
        "cutting", TraceKind.FOLLOWER_CUT,
        "has restarted with", TraceKind.MEMORY_LOST,
        "vote is damaged", TraceKind.VOTE_DAMAGED);

    public final List<String> notices = new ArrayList<>();
    public SimulatedStorageIo storage = new SimulatedStorageIo();
    /** Why the master has refused it; it stays down then. */
    public TransportException refusal;
    /** Whether its next start waits. */
    public boolean isHeld;
    /** Whether its storage has had faults, which it may report. */
    public boolean hasBadDisk;
    /** Positions of damaged records without another copy, which it may report as lost. */
    public final List<Long> lostPositions = new ArrayList<>();
    /** Runs after each step of an agent that may have changed something. */
    public Runnable afterAgent = () -> {};
    /** Agents that stand still, besides one that is stalled for a time. */
    public final BitSet heldAgents = new BitSet();
    public final int number;

    private final Consumer<BrokerContext> settings;
    private FaultyStorageIo faultyStorage;
    private Throwable failure;
    private long startNs;
    private MemberView view;
    private int stalledAgent;
    private long stallEndNs;
    private long highestPosition;

    SimulatedReplica(
        final Simulation simulation,
        final SimulatedNetwork network,
        final int number,
        final Consumer<BrokerContext> settings)
    {
        super(simulation, network, number, SimulatedNameServer.addresses());
        this.settings = settings;
        this.number = number;
    }

    public boolean isMaster()
    {
        return null != context() && !context().replica().isSlave();
    }

    public boolean isFollowing()
    {
        return isReady() && !isMaster() && context().replica().peerCount > 0;
    }

    /** Null unless it runs as a member of a Raft group. */
    MemberView view()
    {
        return null == broker() ? null : view;
    }

    /** Whether its log has a record of Raft members that is not committed. */
    public boolean isChangingMembers()
    {
        return isReady() && null != view && view.log().isChanging();
    }

    /** Whether it serves clients as a leader. */
    public boolean isLeader()
    {
        return isReady() && null != view.node().leadership() && !context().positions().term().isFollowing();
    }

    /** Hand over, as a leader does that is stopped. */
    void leave()
    {
        broker().endTerm();
    }

    /** Let one agent stand still, as behind a slow disk. */
    public void stall(final int agent, final long durationNs)
    {
        record(TraceKind.AGENT_STALLED);
        stalledAgent = agent;
        stallEndNs = simulation.nowNs() + durationNs;
    }

    public long logId()
    {
        return broker().logId();
    }

    /** Start of the next record. */
    public long endPosition()
    {
        return next(context().positions().append().get());
    }

    public long durablePosition()
    {
        return next(context().positions().durable().get());
    }

    /** Up to which it has ever had the log. */
    public long highestPosition()
    {
        return null == broker() ? highestPosition : Math.max(highestPosition, endPosition());
    }

    public LogComparison log()
    {
        return new LogComparison(storage, DIRECTORY, context().journal().get(JournalContext.SEGMENT_LENGTH));
    }

    /** Die, and start again after a time. */
    public void die(final boolean isPowerLoss, final long downNs)
    {
        if (isAlive())
        {
            crash(isPowerLoss);
            startNs = simulation.nowNs() + downNs;
            if (isPowerLoss)
            {
                storage.crash(random);
            }
            else
            {
                storage.kill();
            }
        }
    }

    /** Die in the middle of one of the next accesses to the storage. */
    public void dieInStorage(final boolean isPowerLoss)
    {
        dieAt(isAlive() ? random.nextLong(1, 60) : 0, isPowerLoss);
    }

    void dieAt(final long access, final boolean isPowerLoss)
    {
        if (isAlive())
        {
            faultyStorage.dieAfter(access, () ->
            {
                record(TraceKind.BROKER_DIED_IN_STORAGE);
                die(isPowerLoss, 0);
            });
        }
    }

    public void close()
    {
        if (null != broker())
        {
            record(TraceKind.BROKER_CLOSED);
            faultyStorage.forgetDeath();
            closeBroker();
            die(false, 0);
        }
    }

    /** Flip a bit that a checksum covers, in a full segment; while it runs, only where it has verified the log. */
    public void rot(final boolean isRestarted)
    {
        rot(isRestarted, random.nextInt(1, 4));
    }

    /** A start restores the last full segment from the window, as far as that still holds it. */
    public void rot(final boolean isRestarted, final int segmentsBack)
    {
        final int segmentLength = log().segmentLength();
        final long count = (isRestarted ? durablePosition() : context().counters().checkpointPosition().get()) /
            segmentLength;
        final Path file = log().segment(Math.max(0, count - segmentsBack) * segmentLength);
        if (count > 0 && storage.exists(file))
        {
            if (isRestarted)
            {
                die(false, 0);
            }
            final UnsafeBuffer bytes = new UnsafeBuffer(storage.content(file));
            int record = 0;
            while (random.nextBoolean() && record + RecordLayout.length(bytes, record) + 64 <= segmentLength)
            {
                record += RecordLayout.length(bytes, record);
            }
            hasBadDisk = true;
            record(TraceKind.SLAVE_DAMAGED);
            storage.flipBit(file, record + random.nextInt(RecordLayout.CRC_BEGIN_OFFSET, 64), random.nextInt(8));
        }
    }

    /** Let the next start of a dead replica read its whole log. */
    public void deleteSnapshots()
    {
        final SnapshotStore snapshots = new SnapshotStore(storage, DIRECTORY);
        snapshots.deleteAbove(-1);
    }

    @Override
    public String toString()
    {
        return null == context() || null == context().positions() ? address() :
            address() + (isReady() ? " ready " : " down ") + context().roleFile().state() + " append " + endPosition() +
            " dispatch " + context().positions().dispatch().get() + " peers " + context().replica().peerCount +
            (null != view() && view.node().isRecovering() ? " recovering " : " ") +
            notices.subList(Math.max(0, notices.size() - 3), notices.size());
    }

    private long next(final long position)
    {
        return RecordLayout.nextPosition(position, context().journal().get(JournalContext.SEGMENT_LENGTH));
    }

    @Override
    protected int step()
    {
        int workCount = 0;
        try
        {
            if (!isAlive() && !isHeld && null == refusal && simulation.nowNs() >= startNs)
            {
                start();
            }
            final boolean isLaunched = null != broker();
            workCount = doWork();
            highestPosition = isLaunched ? Math.max(highestPosition, endPosition()) : highestPosition;
        }
        catch (final RuntimeException ex)
        {
            onError(ex);
            die(false, TimeUnit.MILLISECONDS.toNanos(50));
        }

        if (isEnding())
        {
            close();
        }
        if (null != failure)
        {
            throw new AssertionError(this + " reported an error", failure);
        }
        return workCount;
    }

    @Override
    protected void configure(final BrokerContext starting)
    {
        faultyStorage = new FaultyStorageIo(storage);
        starting.journal().storageIo(faultyStorage);
        settings.accept(starting.errorHandler(this::onError).noticeHandler(this::onNotice)
            .set(BrokerContext.SLAVE_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(300)));
    }

    @Override
    protected void onLaunched()
    {
        view = MemberView.of(broker());
        highestPosition = Math.max(highestPosition, endPosition());
    }

    @Override
    protected void onRefused(final String reason)
    {
        notices.add(reason);
    }

    @Override
    protected int invoke(final int agent)
    {
        final boolean isStalled = heldAgents.get(agent) || stalledAgent == agent && simulation.nowNs() < stallEndNs;
        final int done = isStalled ? 0 : super.invoke(agent);
        if (done > 0 || RaftSet.SEQUENCER == agent)
        {
            afterAgent.run();
        }

        return done;
    }

    private void onNotice(final String notice)
    {
        notices.add(notice);
        hasBadDisk |= notice.contains("copying the damaged record");
        Stream.concat(NOTICES.entrySet().stream(), MEMBER_NOTICES.entrySet().stream())
            .filter((known) -> notice.contains(known.getKey())).map(Map.Entry::getValue).sorted().forEach(this::record);
    }

    private void onError(final Throwable error)
    {
        if (error instanceof TransportException refused)
        {
            final boolean isReport = ErrorCode.SERVICE_HOLDS_LOG == refused.code() ||
                ErrorCode.SESSION_TOO_SLOW == refused.code() || ErrorCode.TRANSACTION_GIVEN_UP == refused.code();
            refusal = isReport ? refusal : refused;
        }
        else if (isAlive() && !isExpected(error))
        {
            failure = null == failure ? error : failure;
        }
    }

    private boolean isExpected(final Throwable error)
    {
        return hasBadDisk && error instanceof JournalException fault && (JournalException.Kind.FULL == fault.kind() ||
            fault.getMessage().contains("built again") || fault.getMessage().contains("not served") ||
            fault.getMessage().contains("cannot be applied") ||
            lostPositions.stream().anyMatch((position) -> fault.getMessage().contains("position " + position + " ")));
    }
}
