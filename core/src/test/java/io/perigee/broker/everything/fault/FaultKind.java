package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Risk;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.Topology;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The faults and operations that a seed draws from. Some exist only in the named topologies. */
public enum FaultKind
{
    CRASH(Crash::new),
    POWER_LOSS(PowerLoss::new),
    PAUSE(Pause::new),
    SLOW_AGENT(SlowAgent::new),
    PARTITION(Partition::new),
    BAD_NETWORK(BadNetwork::new),
    SLOW_NETWORK(SlowNetwork::new),
    SLOW_LINK(SlowLink::new),
    LOAD_PEAK(LoadPeak::new),
    NAMESERVER_CRASH(NameServerCrash::new),
    CLOCK_STEP(ClockStep::new),
    DAMAGE(Damage::new),
    INDEX_LOSS(IndexLoss::new),
    FULL_DISK((scene) -> new FullDisk(scene, false)),
    SMALL_DISK((scene) -> new FullDisk(scene, true)),
    UNEQUAL_DISKS(UnequalDisks::new, Topology.SLAVES, Topology.RAFT),
    RETENTION(Retention::new),
    WIPE(Wipe::new, Topology.SLAVES, Topology.RAFT),
    NEW_REPLICA(NewReplica::new, Topology.SLAVES, Topology.RAFT),
    HAND_OVER(HandOver::new, Topology.RAFT),
    PROMOTION(Promotion::new, Topology.SLAVES),
    RESTORE(Restore::new, Topology.ONE_BROKER, Topology.THREE_BROKERS, Topology.SLAVES),
    DRAIN(AdminChange::drain),
    TOPIC_DELETED(AdminChange::deleteTopic),
    TOPIC_CLOSED(AdminChange::closeTopic),
    QUEUES_REMOVED(AdminChange::removeQueues),
    OFFSET_RESET(OffsetReset::new),
    SLOW_LISTENER(SlowListener::new),
    CLIENT_KILLED((scene) -> new ClientEnd(scene, Application::kill)),
    CLIENT_LEAVES((scene) -> new ClientEnd(scene, Application::exit)),
    DISCONNECT(Disconnect::new),
    OUTAGE(Outage::new, Topology.SLAVES, Topology.RAFT),
    EXPIRY(Expiry::new),
    CLEAN_STOP(CleanStop::new),
    WRONG_CLOCK(WrongClock::new),
    LONG_WAIT(LongWait::new),
    SHORT_RETENTION(ShortRetention::new),
    BROKER_ADDED(BrokerAdded::new, Topology.ONE_BROKER, Topology.THREE_BROKERS),
    BROKER_REMOVED(BrokerRemoved::new, Topology.THREE_BROKERS);

    private final Function<Scene, Fault> factory;
    private final List<Topology> topologies;

    FaultKind(final Function<Scene, Fault> factory, final Topology... topologies)
    {
        this.factory = factory;
        this.topologies = List.of(topologies);
    }

    /** The share of the runs of a topology that have this fault. */
    public double share(final Topology topology)
    {
        return switch (topology)
        {
            case RAFT_REPLICATED -> share(Topology.RAFT);
            case RAFT_LEADER -> sparesLeader() ? share(Topology.RAFT) : 0;
            default -> weight() * (topologies.isEmpty() ? 0.22 : topologies.contains(topology) ? 0.4 : 0);
        };
    }

    public Set<Risk> risks()
    {
        return switch (this)
        {
            case CLOCK_STEP, RETENTION, UNEQUAL_DISKS, OFFSET_RESET, SLOW_LISTENER, CLIENT_KILLED, CLIENT_LEAVES,
                NAMESERVER_CRASH, LOAD_PEAK, OUTAGE, DRAIN, LONG_WAIT, SHORT_RETENTION -> Set.of();
            case TOPIC_DELETED, QUEUES_REMOVED, RESTORE -> Set.of(Risk.LEASES, Risk.QUEUES);
            case BROKER_ADDED -> Set.of(Risk.BROKERS);
            default -> Set.of(Risk.LEASES);
        };
    }

    public Fault create(final Scene scene)
    {
        return factory.apply(scene);
    }

    /** Some faults take the most time to simulate, some let keys move, and a promotion is often not possible. */
    private double weight()
    {
        return switch (this)
        {
            case LOAD_PEAK, UNEQUAL_DISKS, SHORT_RETENTION, BROKER_ADDED -> 0.6;
            case PROMOTION -> 1.3;
            default -> 1;
        };
    }

    /** Whether it causes no election, which the level {@code leader} does not survive. */
    private boolean sparesLeader()
    {
        return switch (this)
        {
            case LOAD_PEAK, NAMESERVER_CRASH, CLOCK_STEP, RETENTION, HAND_OVER, DRAIN, TOPIC_DELETED, TOPIC_CLOSED,
                QUEUES_REMOVED, OFFSET_RESET, SLOW_LISTENER, CLIENT_KILLED, CLIENT_LEAVES, DISCONNECT, EXPIRY,
                LONG_WAIT, SHORT_RETENTION -> true;
            default -> false;
        };
    }
}
