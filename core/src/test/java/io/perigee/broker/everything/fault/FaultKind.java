package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.check.Risk;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.Topology;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The faults and operations that a seed draws from. Some exist only in the named topologies. */
public enum FaultKind
{
    CRASH(Crash::new),
    POWER_LOSS(PowerLoss::new),
    PAUSE(Pause::new),
    PARTITION(Partition::new),
    BAD_NETWORK(BadNetwork::new),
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
    RESTORE(Restore::new, Topology.ONE_BROKER, Topology.THREE_BROKERS),
    DRAIN(AdminChange::drain),
    TOPIC_DELETED(AdminChange::deleteTopic),
    TOPIC_CLOSED(AdminChange::closeTopic),
    QUEUES_REMOVED(AdminChange::removeQueues),
    OFFSET_RESET(OffsetReset::new),
    SLOW_LISTENER(SlowListener::new),
    CLIENT_KILLED((scene) -> new ClientEnd(scene, Application::kill)),
    CLIENT_LEAVES((scene) -> new ClientEnd(scene, Application::exit));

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
        return topologies.isEmpty() ? 0.22 : topologies.contains(topology) ? 0.4 : 0;
    }

    public Set<Risk> risks()
    {
        return switch (this)
        {
            case CLOCK_STEP, RETENTION, UNEQUAL_DISKS, OFFSET_RESET, SLOW_LISTENER, CLIENT_KILLED, CLIENT_LEAVES,
                NAMESERVER_CRASH -> Set.of();
            case DRAIN -> Set.of(Risk.ROUTES);
            case PARTITION, HAND_OVER, FULL_DISK, SMALL_DISK -> Set.of(Risk.LEASES);
            default -> EnumSet.allOf(Risk.class);
        };
    }

    public Fault create(final Scene scene)
    {
        return factory.apply(scene);
    }
}
