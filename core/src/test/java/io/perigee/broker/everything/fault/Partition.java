package io.perigee.broker.everything.fault;

import io.perigee.broker.simulation.BrokerSet;
import io.perigee.broker.simulation.SimulatedReplica;

import java.util.List;

/** A broker or a client is cut off from some or all brokers, in one direction or both. */
final class Partition extends Fault
{
    Partition(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        final boolean isClient = cluster.set instanceof BrokerSet || 0 == random.nextInt(3);
        final String address = drawClient((each) -> isClient).map((client) -> client.address)
            .orElseGet(() -> drawReplica().address());
        final long durationNs = drawDurationNs();
        final int direction = random.nextInt(4);
        for (final SimulatedReplica other : random.nextInt(3) > 0 ? replicas : List.of(drawReplica()))
        {
            switch (direction)
            {
                case 0 -> world.network.partitionOneWay(address, other.address(), durationNs);
                case 1 -> world.network.partitionOneWay(other.address(), address, durationNs);
                default -> world.network.partition(address, other.address(), durationNs);
            }
        }
        return true;
    }
}
