package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ValueView;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;

import java.util.stream.Stream;

/** A {@link Subscriber} of last values at each broker. */
final class ValueSubscribing extends Workload
{
    /** Less than a snapshot, so that keys change during it. */
    private static final int SMALL_CREDIT = 256;

    private final boolean isConflated;
    private ValueView view;
    private boolean isBusy;

    ValueSubscribing(final World world, final boolean isConflated)
    {
        super(world);
        this.isConflated = isConflated;
    }

    @Override
    public Stream<Violation> debts()
    {
        return view.debts();
    }

    @Override
    void open()
    {
        act();
        view = new ValueView(checker, process.name, World.PRICES);
        final PerigeeClient client = process.connect();
        for (final String broker : nameBrokers())
        {
            final Events events = new Events(broker);
            final Subscription values = new Subscription().broker(broker).listener(events).topic(World.PRICES)
                .creditBytes(random.nextBoolean() ? 0 : SMALL_CREDIT);
            final Subscriber subscriber =
                process.subscribe(client, isConflated ? values.conflate() : values.fromLastValues());
            process.poll(() -> subscriber.poll(events, isBusy ? 0 : random.nextInt(1, 4)));
            process.onExit(subscriber::close);
        }
    }

    @Override
    void act()
    {
        isBusy = !world.isHealed && 0 == random.nextInt(isBusy ? 2 : 4);
    }

    private final class Events implements MessageHandler, SubscriptionListener
    {
        private final String broker;

        Events(final String broker)
        {
            this.broker = broker;
        }

        @Override
        public void onMessage(final RecordView message)
        {
            final Place place = new Place(broker, World.PRICES, message.queueId());
            view.onValue(checker.sends.identify(message), place, message.queueOffset());
            progress++;
        }

        @Override
        public void onSnapshotStart(final String topic, final int queueId)
        {
            view.onSnapshotStart(new Place(broker, topic, queueId));
        }

        @Override
        public void onSnapshotEnd(final String topic, final int queueId, final long offset)
        {
            if (!isConflated)
            {
                view.onExactSnapshotEnd(new Place(broker, topic, queueId), offset);
            }
        }
    }
}
