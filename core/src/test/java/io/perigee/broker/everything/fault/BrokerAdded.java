package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Feature;
import io.perigee.broker.everything.workload.Workload;

/** The operator adds a broker with all topics. It gets messages before the readers have noticed it. */
final class BrokerAdded extends Fault
{
    private boolean isAdded;

    BrokerAdded(final Scene scene)
    {
        super(scene);
    }

    @Override
    public boolean inject()
    {
        if (isAdded)
        {
            return false;
        }

        isAdded = true;
        final String broker = cluster.nameOf(cluster.addBroker());
        final Workload publisher = Feature.publisherAt(world, broker);
        world.operator.trySetUp(broker);
        scene.workloads().add(publisher);
        publisher.start();

        return true;
    }
}
