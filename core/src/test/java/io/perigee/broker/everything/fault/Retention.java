package io.perigee.broker.everything.fault;

import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.simulation.SimulatedReplica;

import java.nio.file.Path;

/** The logs are limited to a few segments, and a flood pushes old messages out. */
final class Retention extends Fault
{
    private final long length;

    Retention(final Scene scene)
    {
        super(scene);
        length = random.nextLong(3, 8) * cluster.swarm.segmentLength();
        cluster.limitLength(length);
        world.operator.requireTopic(Flood.TOPIC, 1);
    }

    @Override
    public boolean inject()
    {
        Flood.send(world, world.any(cluster.brokers), random.nextLong(length / 2, 2 * length), 0, MAX_DURATION_NS / 4);
        return replicas.stream().anyMatch((each) -> each.isReady() && LogAccess.of(each.broker()).minPosition() > 0);
    }

    /** No reader may keep the file of a removed segment. */
    @Override
    public void beforeComparison()
    {
        for (final SimulatedReplica replica : replicas)
        {
            final long start = replica.isReady() ? LogAccess.of(replica.broker()).minPosition() : 0;
            if (start > 0)
            {
                final Path file = replica.log().segment(start - cluster.swarm.segmentLength());
                world.checker.require(world.await(() -> !replica.storage.exists(file), 4 * MAX_DURATION_NS),
                    Verdict.STUCK, () -> file + " is not deleted at " + replica);
            }
        }
    }
}
