package io.perigee.broker.everything.world;

import io.perigee.broker.BrokerMonitor;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.everything.check.Checker;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.BrokerSwarm;
import io.perigee.broker.simulation.RaftSet;
import io.perigee.broker.simulation.ReplicaSet;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.broker.simulation.SimulatedSet;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.StoragePages;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.Simulation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** The brokers of a run in any topology, each with an observer of its log. */
public final class Cluster
{
    public static final List<Integer> DELAY_LEVELS_MS = List.of(1, 1, 50, 20_000);

    static final long KEEP_ALIVE_NS = MILLISECONDS.toNanos(200);

    private static final long REST_NS = MILLISECONDS.toNanos(12);
    private static final long ALERT_NS = MICROSECONDS.toNanos(200);

    /** Any start, election or lost link can cause these refusals. They must end with the faults. */
    private static final ErrorCode[] PASSING =
    {
        ErrorCode.BROKER_UNREACHABLE, ErrorCode.NAMESERVER_UNREACHABLE, ErrorCode.NO_BROKER, ErrorCode.ROUTE_INCOMPLETE,
        ErrorCode.SESSION_EXPIRED, ErrorCode.SHUTTING_DOWN, ErrorCode.TERM_ENDED, ErrorCode.NOT_MASTER,
        ErrorCode.NOT_LEADER, ErrorCode.SLAVES_BEHIND, ErrorCode.MESSAGE_UNFINISHED, ErrorCode.CONNECTION_SILENT,
        ErrorCode.BROKER_AWAY
    };

    public final Topology topology;
    public final BrokerSwarm swarm;
    public final SimulatedSet set;
    /** Changes when the operator adds or removes a broker. */
    public List<String> brokers;

    private final Simulation simulation;
    private final Checker checker;
    private final Map<String, LogObserver> observers = new TreeMap<>();
    private long keptLength = Long.MAX_VALUE;
    private boolean removesEarly;

    Cluster(final Simulation simulation, final Checker checker, final Topology topology, final FrameLength frames)
    {
        final RandomGenerator random = simulation.random("cluster");
        this.simulation = simulation;
        this.checker = checker;
        this.topology = topology;
        // Only these swarms have lengths of bodies and slabs that were drawn for a real frame.
        swarm = Stream.generate(() -> BrokerSwarm.draw(random))
            .filter((drawn) -> NetworkSettings.ETHERNET_FRAME_LENGTH == drawn.network().maxFrameLengthBytes())
            .findFirst().orElseThrow().withFrameLength(frames.lengthBytes());
        set = topology.create(simulation, swarm, random);
        set.network.settings(swarm.network().healed());
        set.settings = this::configure;
        set.nameServers.forEach((server) -> server.actor().coarse().idleMaxNs(KEEP_ALIVE_NS / 2));
        brokers = Topology.THREE_BROKERS == topology ? List.of("b0", "b1", "b2") : List.of("b0");
        brokers.forEach((name) -> observers.put(name, new LogObserver(checker, name)));
        set.replicas.forEach(this::watch);
        checker.explain(PASSING);
        checker.sends.isAckEarly = Topology.RAFT_LEADER == topology;
    }

    public String nameOf(final SimulatedReplica replica)
    {
        return set instanceof BrokerSet ? BrokerSet.nameOf(replica.number) : "b0";
    }

    /** Start a further broker, which has no topics yet. */
    public SimulatedReplica addBroker()
    {
        final SimulatedReplica added = ((BrokerSet)set).add();
        brokers = Stream.concat(brokers.stream(), Stream.of(nameOf(added))).toList();
        observers.put(nameOf(added), new LogObserver(checker, nameOf(added)));
        observer(added).keptLength = keptLength;
        watch(added);

        return added;
    }

    /** The operator gives up a broker that is down, with its messages. */
    public void removeBroker(final SimulatedReplica removed)
    {
        brokers = brokers.stream().filter((name) -> !name.equals(nameOf(removed))).toList();
        set.replicas.remove(removed);
        checker.log(nameOf(removed)).onGivenUp();
    }

    /** Before the first start: the operator limits the length of each log. */
    public void limitLength(final long length)
    {
        addSettings((ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, length));
        // The segments at both ends count in full.
        keptLength = length - 2L * swarm.segmentLength();
        observers.values().forEach((observer) -> observer.keptLength = keptLength);
    }

    /** Before the first start: the operator lets a nearly full disk remove messages before their retention ends. */
    public void allowEarlyRemoval()
    {
        removesEarly = true;
        addSettings((ctx) -> ctx.journal().set(JournalContext.DISK_DELETE_PERCENT, 85));
    }

    /** The disk of a replica is nearly full. Only an operator who has allowed that may lose messages by it. */
    public void onDiskFilled(final SimulatedReplica replica)
    {
        replica.hasBadDisk = true;
        if (removesEarly)
        {
            observer(replica).keptLength = 0;
        }
    }

    public LogObserver observer(final SimulatedReplica replica)
    {
        return observers.get(nameOf(replica));
    }

    /** Whether a replica is the master or a leader. */
    public boolean isWriter(final SimulatedReplica replica)
    {
        return set instanceof RaftSet ? replica.isLeader() :
            replica.isMaster() && (!(set instanceof ReplicaSet pair) || pair.master == replica);
    }

    /** Change the settings of all later starts. */
    public void addSettings(final Consumer<BrokerContext> settings)
    {
        set.settings = set.settings.andThen(settings);
    }

    /** Check the rules of the topology, and observe the log, after each step of a new replica. */
    public void watch(final SimulatedReplica replica)
    {
        final Runnable rules = set instanceof ReplicaSet pair ? () -> pair.check(replica) : replica.afterAgent;
        final LogObserver observer = observer(replica);
        replica.actor().coarse().idleMaxNs(REST_NS);
        replica.afterAgent = () ->
        {
            rules.run();
            if (null != replica.broker() && (isWriter(replica) || replica.number == replica.broker().leaderId()))
            {
                observer.follow(replica, set instanceof RaftSet, swarm.segmentLength());
            }
        };
    }

    /** Let the brokers poll as their hot threads do while messages flow. Otherwise they rest, which saves steps. */
    public void isAlert(final boolean isAlert)
    {
        set.replicas.forEach((replica) -> replica.actor().idleMaxNs(isAlert ? ALERT_NS : REST_NS).wake());
    }

    /**
     * How long a record can wait for the next force of async flush. Only a tail window of two pages can be too full for
     * a long message before the flusher counts as urgent. A record of Raft members is committed only from the disk, and
     * holds back those behind it.
     */
    public long flushWaitNs()
    {
        final boolean mayWait = swarm.segmentLength() <= 2 * StoragePages.PAGE_LENGTH ||
            set.replicas.stream().anyMatch(SimulatedReplica::isChangingMembers);

        return !mayWait ? 0 : set.replicas.stream()
            .map(SimulatedReplica::context).filter((ctx) -> FlushMode.ASYNC == ctx.get(BrokerContext.FLUSH_MODE))
            .mapToLong((ctx) -> ctx.get(BrokerContext.FLUSH_INTERVAL)).max().orElse(0);
    }

    /** Describes the replicas that are down. */
    public Stream<String> waiting()
    {
        return set.replicas.stream().filter((replica) -> !replica.isReady())
            .map((replica) -> "does not run: " + replica + " " + replica.refusal);
    }

    /** In the end no replica may count a delayed message or an open transaction. */
    public Stream<Violation> debts()
    {
        return set.replicas.stream().filter(SimulatedReplica::isReady).flatMap((replica) ->
        {
            final BrokerMonitor monitor = replica.broker().monitor();
            return 0 == monitor.delayedMessages() && 0 == monitor.openTransactions() ? Stream.empty() :
                Stream.of(new Violation(Verdict.STUCK, monitor.delayedMessages() + " timers and " +
                monitor.openTransactions() + " transactions wait at " + replica));
        });
    }

    private void configure(final BrokerContext ctx)
    {
        ctx.journal().set(JournalContext.RETENTION_LENGTH, 0L)
            .set(JournalContext.RETENTION_INTERVAL, MILLISECONDS.toNanos(10))
            .set(JournalContext.KEY_INDEX_MEMORY, 1L << 20)
            .set(JournalContext.SCRUB_INTERVAL, SECONDS.toNanos(simulation.random("scrub").nextInt(1, 9)));
        ctx.set(BrokerContext.SKIPPED_TIME, simulation.queue()::skippedNs)
            .set(BrokerContext.KEEP_ALIVE_INTERVAL, KEEP_ALIVE_NS)
            .set(BrokerContext.MAX_LONG_POLL, SECONDS.toNanos(1))
            .set(BrokerContext.CHECKPOINT_INTERVAL, 8 * swarm.checkpointIntervalNs())
            .set(BrokerContext.CHECKPOINT_LENGTH, Math.max(8_192, swarm.checkpointLength()))
            .set(BrokerContext.MAX_MESSAGE_LENGTH, swarm.segmentLength() / 2)
            .set(BrokerContext.MAX_ATTRIBUTES_LENGTH, 512)
            .set(BrokerContext.MAX_SESSIONS, 192)
            .set(BrokerContext.MAX_TOPICS, 48)
            .set(BrokerContext.MAX_QUEUES, 96)
            .set(BrokerContext.MAX_GROUPS, 32)
            .set(BrokerContext.DELAY_LEVELS, DELAY_LEVELS_MS.stream().map(MILLISECONDS::toNanos).toList())
            .set(BrokerContext.TRANSACTION_TIMEOUT, MILLISECONDS.toNanos(300))
            .set(BrokerContext.TRANSACTION_CHECK_INTERVAL, MILLISECONDS.toNanos(700));
    }
}
