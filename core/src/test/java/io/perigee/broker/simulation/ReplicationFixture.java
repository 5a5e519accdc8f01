package io.perigee.broker.simulation;

import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.Simulation;

import java.util.concurrent.TimeUnit;

/**
 * A master and a publisher on a network without faults.
 */
abstract class ReplicationFixture
{
    static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    static final int SEGMENT_LENGTH = 32 * 1024;
    static final BrokerSwarm CALM = swarm(0);

    final ReplicaSet set = new ReplicaSet(new Simulation(1), CALM, 0);
    final SimulatedReplica master = set.master;
    final SimulatedPublisher publisher = set.addPublisher(ErrorCode.OUTCOME_UNKNOWN);

    ReplicationFixture()
    {
        publisher.finish(0);
    }

    SimulatedReplica addSlave()
    {
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        set.awaitEqualLogs();
        return slave;
    }

    void shortenRetention()
    {
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, 4L * SEGMENT_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, SECOND_NS / 100);
    }

    static void stop(final SimulatedReplica replica)
    {
        replica.isHeld = true;
        replica.close();
    }

    void send(final int count)
    {
        publisher.finish(count);
        set.await(publisher::isDone, "the publisher still waits");
    }

    static BrokerSwarm swarm(final double largeProbability)
    {
        return new BrokerSwarm(NetworkSettings.calm(), FlushMode.SYNC, SEGMENT_LENGTH, 64, 16 * 1024, 32, 1, 2, 1, 1,
            false, 4096, 200, largeProbability, 0, 0, 0, SECOND_NS / 10, 64 * 1024, 0, 1 << 20, SECOND_NS / 10);
    }
}
