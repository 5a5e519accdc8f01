package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.stream.Stream;

/** A {@link Subscriber} at each broker, alone or as a member of a group. It is sometimes too busy to take messages. */
class Subscribing extends Workload
{
    private final Selection selection;
    private final boolean isMember;
    private Reading reading;
    private ReaderCursor cursor;
    private boolean isBusy;

    Subscribing(final World world, final Selection selection, final boolean isMember)
    {
        super(world);
        this.selection = selection;
        this.isMember = isMember;
    }

    @Override
    public Stream<Violation> debts()
    {
        return reading.debts();
    }

    @Override
    void open()
    {
        reading = isMember ?
            checker.group(name, World.ORDERS, selection) : new Reading(checker, name, World.ORDERS, selection);
        cursor = new ReaderCursor(
            reading, process.name, isMember ? ReaderCursor.Order.ASCENDING : ReaderCursor.Order.ONCE);
        final PerigeeClient client = process.connect();
        for (final String broker : world.cluster.brokers)
        {
            final Events events = new Events(broker);
            final Subscription subscription = selection.apply(new Subscription().broker(broker).topic(World.ORDERS));
            final Subscriber subscriber = subscribe(
                client, (isMember ? subscription.group(name).commitsDelivered(true) : subscription).listener(events));
            process.poll(() -> subscriber.poll(events, isBusy ? 0 : random.nextInt(1, 16)));
            process.onExit(subscriber::close);
        }
    }

    @Override
    void act()
    {
        isBusy = !world.isHealed && 0 == random.nextInt(isBusy ? 2 : 6);
    }

    Subscriber subscribe(final PerigeeClient client, final Subscription subscription)
    {
        return client.addSubscriber(subscription);
    }

    void onConsumed()
    {
        progress++;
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
            final Sent sent = checker.sends.identify(message);
            cursor.onMessage(sent, new Place(broker, World.ORDERS, message.queueId()), message.queueOffset());
            reading.onConsumed(sent);
            onConsumed();
        }

        @Override
        public void onOffsetMoved(final String topic, final int queueId, final long from, final long to,
            final ErrorCode code)
        {
            final Place place = new Place(broker, topic, queueId);
            world.note(() -> process.name + " moves in " + place + " from " + from + " to " + to + ": " + code);
            cursor.onGapReported(place);
        }

        @Override
        public void onMessageDamaged(final String topic, final int queueId, final long offset, final long position,
            final String file)
        {
            onOffsetMoved(topic, queueId, offset, offset + 1, ErrorCode.CORRUPT);
        }

        @Override
        public void onDisconnected(final ErrorCode code, final String explanation)
        {
            world.note(() -> process.name + " is disconnected from " + broker + ": " + code);
        }
    }
}
