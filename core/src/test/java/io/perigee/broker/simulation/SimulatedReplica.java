package io.perigee.broker.simulation;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerLauncher;
import io.perigee.broker.MemberView;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.broker.history.LogComparison;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The process of a replica, with its restarts and changes of role. Each step runs its agents in a random order,
 * and leaves some out, as threads would.
 */
final class SimulatedReplica
{
    static final Path DIRECTORY = Path.of("/sim/data");

    static final int PORT = 9000;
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

    final List<String> notices = new ArrayList<>();
    SimulatedStorageIo storage = new SimulatedStorageIo();
    /** Why the master has refused it; it stays down then. */
    TransportException refusal;
    /** Whether its next start waits. */
    boolean isHeld;
    /** Whether its storage has had faults, which it may report. */
    boolean hasBadDisk;
    /** Runs after each step of an agent that may have changed something. */
    Runnable afterAgent = () -> {};
    final int number;

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final Consumer<BrokerContext> settings;
    private final String address;
    private final RandomGenerator random;
    private final SimulatedClock clock;
    private final SimulatedActor actor;
    private FaultyStorageIo faultyStorage;
    private SimulatedHost host;
    private BrokerContext ctx;
    private BrokerLauncher launcher;
    private Broker broker;
    private RegistrationAgent registration;
    private Throwable failure;
    private boolean isEnding;
    private long startNs;
    private long lives;
    private long boots;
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
        this.simulation = simulation;
        this.network = network;
        this.settings = settings;
        this.number = number;
        address = "10.0.0." + number;
        random = simulation.random(address);
        clock = simulation.clock(address);
        actor = simulation.actor(address, this::step).idleMaxNs(TimeUnit.MILLISECONDS.toNanos(3));
    }

    SimulatedActor actor()
    {
        return actor;
    }

    String address()
    {
        return address;
    }

    /** Null unless it runs. */
    Broker broker()
    {
        return broker;
    }

    /** Of the last start. */
    BrokerContext context()
    {
        return ctx;
    }

    boolean isReady()
    {
        return null != broker && broker.isReady();
    }

    boolean isMaster()
    {
        return null != ctx && !ctx.replica().isSlave();
    }

    boolean isFollowing()
    {
        return isReady() && !isMaster() && ctx.replica().peerCount > 0;
    }

    /** Null unless it runs as a member of a Raft group. */
    MemberView view()
    {
        return null == broker ? null : view;
    }

    /** Whether it serves clients as a leader. */
    boolean isLeader()
    {
        return isReady() && null != view.node().leadership() && !ctx.positions().term().isFollowing();
    }

    /** Hand over, as a leader does that is stopped. */
    void leave()
    {
        broker.endTerm();
    }

    /** Let one agent stand still, as behind a slow disk. */
    void stall(final int agent, final long durationNs)
    {
        record(TraceKind.AGENT_STALLED);
        stalledAgent = agent;
        stallEndNs = simulation.nowNs() + durationNs;
    }

    long logId()
    {
        return broker.logId();
    }

    /** Start of the next record. */
    long endPosition()
    {
        return next(ctx.positions().append().get());
    }

    long durablePosition()
    {
        return next(ctx.positions().durable().get());
    }

    /** Up to which it has ever had the log. */
    long highestPosition()
    {
        return highestPosition;
    }

    LogComparison log()
    {
        return new LogComparison(storage, DIRECTORY, ctx.journal().get(JournalContext.SEGMENT_LENGTH));
    }

    /** Die, and start again after a time. */
    void die(final boolean isPowerLoss, final long downNs)
    {
        if (null != host)
        {
            record(isPowerLoss ? TraceKind.BROKER_POWER_LOST : TraceKind.BROKER_KILLED);
            host.crash();
            host = null;
            broker = null;
            startNs = simulation.nowNs() + downNs;
            if (isPowerLoss)
            {
                boots++;
                storage.crash(random);
            }
            else
            {
                storage.kill();
            }
        }
    }

    /** Die in the middle of one of the next accesses to the storage. */
    void dieInStorage(final boolean isPowerLoss)
    {
        dieAt(null == host ? 0 : random.nextLong(1, 60), isPowerLoss);
    }

    void dieAt(final long access, final boolean isPowerLoss)
    {
        if (null != host)
        {
            faultyStorage.dieAfter(access, () ->
            {
                record(TraceKind.BROKER_DIED_IN_STORAGE);
                die(isPowerLoss, 0);
            });
        }
    }

    void close()
    {
        if (null != broker)
        {
            record(TraceKind.BROKER_CLOSED);
            faultyStorage.forgetDeath();
            registration.onClose();
            broker.close();
            die(false, 0);
        }
    }

    /** Flip a bit that a checksum covers, in a full segment; while it runs, only where it has verified the log. */
    void rot(final boolean isRestarted)
    {
        rot(isRestarted, random.nextInt(1, 4));
    }

    /** A start restores the last full segment from the window, as far as that still holds it. */
    void rot(final boolean isRestarted, final int segmentsBack)
    {
        final int segmentLength = log().segmentLength();
        final long count = (isRestarted ? durablePosition() : ctx.counters().checkpointPosition().get()) /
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
    void deleteSnapshots()
    {
        final SnapshotStore snapshots = new SnapshotStore(storage, DIRECTORY);
        LongStream.of(snapshots.positions()).mapToObj(snapshots::file).forEach(storage::delete);
    }

    void record(final TraceKind kind)
    {
        simulation.trace().record(kind, actor.id(), lives);
    }

    @Override
    public String toString()
    {
        return null == ctx || null == ctx.positions() ? address :
            address + (isReady() ? " ready " : " down ") + ctx.storedRole() + " append " + endPosition() +
            " dispatch " + ctx.positions().dispatch().get() + " peers " + ctx.replica().peerCount +
            (null != view() && view.node().isRecovering() ? " recovering " : " ") +
            notices.subList(Math.max(0, notices.size() - 3), notices.size());
    }

    private long next(final long position)
    {
        return RecordLayout.nextPosition(position, ctx.journal().get(JournalContext.SEGMENT_LENGTH));
    }

    private int step()
    {
        int workCount = 0;
        try
        {
            if (null == host && !isHeld && null == refusal && simulation.nowNs() >= startNs)
            {
                start();
            }
            workCount = null == host ? 0 : null == broker ? launch() : invoke();
        }
        catch (final RuntimeException ex)
        {
            onError(ex);
            die(false, TimeUnit.MILLISECONDS.toNanos(50));
        }

        if (isEnding)
        {
            close();
        }
        if (null != failure)
        {
            throw new AssertionError(this + " reported an error", failure);
        }
        return workCount;
    }

    private void start()
    {
        lives++;
        isEnding = false;
        host = network.host(address, actor);
        faultyStorage = new FaultyStorageIo(storage);
        ctx = new BrokerContext()
            .journal(new JournalContext()
                .set(JournalContext.DIRECTORY, DIRECTORY)
                .set(JournalContext.NEW_LOG_ID, 1_000L * actor.id() + lives)
                .storageIo(faultyStorage)
                .epochClock(clock))
            .transport(host.serverTransport(PORT, boots))
            .masterAccess(
                new MasterAccess(
                host.clientTransport(), host.datagramTransport(), SimulatedNameServer.addresses(), random))
            .counterFactory(new SimulatedCounters())
            .nanoClock(clock)
            .epochClock(clock)
            .errorHandler(this::onError)
            .noticeHandler(this::onNotice)
            .terminationHook((code) -> isEnding = true)
            .set(BrokerContext.THREADING, ThreadingMode.INVOKER)
            .set(BrokerContext.ADMIN_TOKEN, "token")
            .set(BrokerContext.SLAVE_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(300))
            .set(BrokerContext.INCARNATION, lives);
        settings.accept(ctx);
        launcher = new BrokerLauncher(ctx);
    }

    private int launch()
    {
        final int workCount = launcher.doWork();
        if (null != host && null != launcher.broker())
        {
            broker = launcher.broker();
            view = MemberView.of(broker);
            highestPosition = Math.max(highestPosition, endPosition());
            record(TraceKind.BROKER_STARTED);
            registration = new RegistrationAgent(broker.registration()
                .transport(host.datagramTransport())
                .nameServers(SimulatedNameServer.addresses())
                .incarnation(1_000L * actor.id() + lives)
                .set(RegistrationContext.BEAT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(300))
                .set(RegistrationContext.RESEND_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20))
                .errorHandler((refused) -> notices.add(refused.getMessage())));
        }
        return workCount;
    }

    private int invoke()
    {
        int workCount = registration.doWork();
        final int agentCount = null == broker ? 0 : broker.agentCount();
        // Time stands still in a step, so an idle agent stays idle until another one has worked.
        int idleAgents = 0;
        for (int i = 0; null != broker && i < 2 * agentCount; i++)
        {
            final int agent = random.nextInt(agentCount);
            if (0 != (idleAgents & 1 << agent))
            {
                continue;
            }
            final int done = stalledAgent == agent && simulation.nowNs() < stallEndNs ? 0 : broker.invoke(agent);
            workCount += done;
            idleAgents = done > 0 ? 0 : idleAgents | 1 << agent;
            if (done > 0 || RaftSet.SEQUENCER == agent)
            {
                afterAgent.run();
            }
        }
        highestPosition = Math.max(highestPosition, endPosition());
        return workCount;
    }

    private void onNotice(final String notice)
    {
        notices.add(notice);
        Stream.concat(NOTICES.entrySet().stream(), MEMBER_NOTICES.entrySet().stream())
            .filter((known) -> notice.contains(known.getKey())).map(Map.Entry::getValue).sorted().forEach(this::record);
    }

    private void onError(final Throwable error)
    {
        if (error instanceof TransportException refused)
        {
            refusal = ErrorCode.SESSION_TOO_SLOW == refused.code() ? refusal : refused;
        }
        else if (null != host && !isExpected(error))
        {
            failure = null == failure ? error : failure;
        }
    }

    private boolean isExpected(final Throwable error)
    {
        return error instanceof JournalException fault && (fault.getMessage().contains("built again") ||
            hasBadDisk && (JournalException.Kind.FULL == fault.kind() || fault.getMessage().contains("not served")));
    }
}
