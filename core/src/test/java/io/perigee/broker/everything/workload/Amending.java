package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.journal.record.RecordView;

import java.util.List;

/**
 * Relays run in both directions. At the far site this program sends each copy again, with its properties and another
 * body. That is a new message, which must reach the near site.
 */
final class Amending extends Workload
{
    private static final String NEAR = "near";
    private static final String FAR = "far";

    private final String broker;

    private Amending(final World world, final String broker)
    {
        super(world);
        this.broker = broker;
        skipsGaps = true;
    }

    static List<Workload> withRelays(final World world)
    {
        final Orders orders = new Orders(world);
        final String far = world.any(world.cluster.brokers);
        world.operator.requireTopic(NEAR, World.QUEUES);
        world.operator.requireTopic(FAR, World.QUEUES);
        orders.relays = List.of(new TopicRelaying(world, orders.broker, far, new RelaySetup.Topic(NEAR, FAR)),
            new TopicRelaying(world, far, orders.broker, new RelaySetup.Topic(FAR, NEAR)));
        return List.of(new Amending(world, far), orders, orders.relays.get(0), orders.relays.get(1));
    }

    @Override
    void open()
    {
        final PerigeeClient client = process.connect();
        final Publisher publisher = client.addIdempotentPublisher(FAR, broker, 0);
        final Subscriber subscriber = process.subscribe(client, new Subscription().broker(broker).topic(FAR));
        process.poll(() -> publisher.poll() + subscriber.poll((copy) -> amend(copy, publisher), 8));
        process.onExit(publisher::close);
        process.onExit(subscriber::close);
    }

    private void amend(final RecordView copy, final Publisher publisher)
    {
        if (NEAR.equals(checker.sends.identify(copy).topic))
        {
            final Sent amended = checker.sends.create(process.name, FAR, Long.BYTES);
            amended.place = new Place(broker, FAR, copy.queueId());
            progress += publisher.offer(Messages.forwarded(amended, copy)) > 0 ? 1 : 0;
        }
    }

    /** Waits for both relays, because a new relay refuses a target with messages. */
    private static final class Orders extends Publishing
    {
        private List<TopicRelaying> relays;

        Orders(final World world)
        {
            super(world, NEAR, true);
        }

        @Override
        boolean isActive()
        {
            return super.isActive() && relays.stream().allMatch(TopicRelaying::hasStarted);
        }

        @Override
        boolean allowsLongMessages()
        {
            return false;
        }
    }
}
