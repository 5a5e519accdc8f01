package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.stream.Stream;

/** A {@link Subscriber} that names no broker. It must get the messages of all brokers, or have a fault. */
final class UnnamedSubscribing extends Workload implements MessageHandler, SubscriptionListener
{
    private Subscriber subscriber;
    private Reading reading;
    private ReaderCursor cursor;

    UnnamedSubscribing(final World world)
    {
        super(world);
    }

    @Override
    public Stream<Violation> debts()
    {
        return world.cluster.brokers.size() > 1 && ErrorCode.OK != subscriber.fault() ? Stream.empty() :
            reading.debts();
    }

    @Override
    public int trips()
    {
        return 0;
    }

    @Override
    public void onMessage(final RecordView message)
    {
        final Sent sent = checker.sends.identifyInput(message);
        cursor.onMessage(sent, place(message.queueId()), message.queueOffset());
        reading.onConsumed(sent);
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long from, final long to, final ErrorCode code)
    {
        cursor.onGapReported(place(queueId));
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long offset, final long position, final String file)
    {
        cursor.onGapReported(place(queueId));
    }

    @Override
    void open()
    {
        reading = new Reading(checker, name, World.ORDERS, Selection.ALL);
        cursor = new ReaderCursor(reading, process.name, ReaderCursor.Order.ASCENDING);
        final Subscriber own = process.connect().addSubscriber(new Subscription().topic(World.ORDERS).listener(this));
        subscriber = own;
        process.poll(() -> poll(own));
        process.onExit(own::close);
        progress++;
    }

    private int poll(final Subscriber own)
    {
        try
        {
            return own.poll(this, 16);
        }
        catch (final PerigeeException ex)
        {
            checker.require(ErrorCode.BROKER_NOT_NAMED == ex.code() && world.cluster.brokers.size() > 1,
                Verdict.REFUSED, () -> process.name + ": " + ex.getMessage());
            return 0;
        }
    }

    private Place place(final int queueId)
    {
        return new Place(subscriber.broker().name(), World.ORDERS, queueId);
    }
}
