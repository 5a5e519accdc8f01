package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;

import java.util.List;
import java.util.stream.Stream;

/** Lists the brokers of a topic and of the cluster. A list that succeeds must also name those that are away. */
final class Surveying extends Workload
{
    private final List<String> firstBrokers;
    private boolean hasRecovered;

    Surveying(final World world)
    {
        super(world);
        firstBrokers = world.cluster.brokers;
    }

    @Override
    public Stream<String> waiting()
    {
        return hasRecovered ? Stream.empty() : Stream.of("no list of brokers succeeds");
    }

    @Override
    void open()
    {
    }

    @Override
    void act()
    {
        hasRecovered = hasRecovered || world.operator.attempt(world.any(firstBrokers), this::survey) && world.isHealed;
    }

    private void survey(final Admin admin)
    {
        for (final String topic : List.of(World.ORDERS, ""))
        {
            final List<String> listed = admin.brokers(topic).stream().map(BrokerInfo::name).toList();
            checker.onListed(listed, firstBrokers);
            progress++;
        }
    }
}
