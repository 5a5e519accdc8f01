package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.broker.simulation.SimulatedWindowMapper;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.storage.SimulatedStorageIo;

import java.util.Map;
import java.util.TreeMap;

/** Reads from the mapped windows of the brokers. */
final class DirectSubscribing extends Subscribing
{
    private final Map<String, Subscriber> subscribers = new TreeMap<>();

    DirectSubscribing(final World world)
    {
        super(world, Selection.ALL, world.random.nextBoolean());
    }

    @Override
    Subscriber subscribe(final PerigeeClient client, final Subscription subscription)
    {
        final SimulatedWindowMapper mapper = new SimulatedWindowMapper(() -> storageOf(subscription.broker()));
        world.network.makeLocal(process.address);
        process.poll(() ->
        {
            mapper.followRestart();
            return 0;
        });
        subscribers.put(subscription.broker(),
            client.addSubscriber(subscription.directRead(true).windowMapper(mapper)));
        return subscribers.get(subscription.broker());
    }

    @Override
    void onConsumed()
    {
        progress += subscribers.values().stream().anyMatch((each) -> each.directMessages() > 0) ? 1 : 0;
    }

    private SimulatedStorageIo storageOf(final String broker)
    {
        final String host = subscribers.get(broker).broker().address().host();
        return world.cluster.set.replicas.stream().filter((replica) -> host.equals(replica.address()))
            .map((replica) -> replica.storage).findAny().orElseGet(SimulatedStorageIo::new);
    }
}
