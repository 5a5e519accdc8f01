package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.broker.simulation.SimulatedWindowMapper;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.storage.SimulatedStorageIo;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reads from the mapped windows of the brokers. */
final class DirectSubscribing extends Subscribing
{
    private final Map<String, Subscriber> subscribers = new TreeMap<>();
    private final boolean isAskedFor;

    /** @param isAskedFor false for a default subscription in shared memory, which waits for the broker's offer. */
    DirectSubscribing(final World world, final boolean isAskedFor)
    {
        super(world, Selection.ALL, world.random.nextBoolean());
        this.isAskedFor = isAskedFor;
    }

    static void readDirectly(final Workload reader, final Subscription subscription, final Supplier<Subscriber> opened)
    {
        reader.process.readsDirectly = true;
        reader.world.network.makeLocal(reader.process.address);
        // A broker offers its window only to clients without credentials.
        reader.world.network.identify(reader.process.address, null);
        subscription.directRead(true).windowMapper(mapper(reader, opened));
    }

    @Override
    Subscriber subscribe(final PerigeeClient client, final Subscription subscription)
    {
        final Supplier<Subscriber> opened = () -> subscribers.get(subscription.broker());
        if (isAskedFor)
        {
            readDirectly(this, subscription, opened);
        }
        else
        {
            world.network.shareMemory(process.address);
            subscription.windowMapper(mapper(this, opened));
        }
        subscribers.put(subscription.broker(), process.subscribe(client, subscription));
        return subscribers.get(subscription.broker());
    }

    @Override
    void onConsumed()
    {
        progress += subscribers.values().stream().anyMatch((each) -> each.directMessages() > 0) ? 1 : 0;
    }

    private static SimulatedWindowMapper mapper(final Workload reader, final Supplier<Subscriber> opened)
    {
        final SimulatedWindowMapper mapper = new SimulatedWindowMapper(() -> storageOf(reader.world, opened.get()));
        reader.process.poll(() ->
        {
            mapper.followRestart();
            return 0;
        });
        return mapper;
    }

    private static SimulatedStorageIo storageOf(final World world, final Subscriber subscriber)
    {
        final String host = subscriber.broker().address().host();
        return world.cluster.set.replicas.stream().filter((replica) -> host.equals(replica.address()))
            .map((replica) -> replica.storage).findAny().orElseGet(SimulatedStorageIo::new);
    }
}
