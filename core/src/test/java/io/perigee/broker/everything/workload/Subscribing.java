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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * A {@link Subscriber} at each broker, alone or as a member of a group. It is sometimes too busy to take messages, or
 * polls by a timer for a while.
 */
class Subscribing extends Workload
{
    private static final int MAX_INTERVAL_MS = 80;

    final List<String> topics = new ArrayList<>(List.of(World.ORDERS));

    private final Selection selection;
    private final boolean isMember;
    private final Map<String, Reading> readings = new TreeMap<>();
    private final Map<String, ReaderCursor> cursors = new HashMap<>();
    private RandomGenerator timerRandom;
    private boolean isBusy;
    /** Between two polls; 0 without a timer. */
    private long intervalNs;

    Subscribing(final World world, final Selection selection, final boolean isMember)
    {
        super(world);
        this.selection = selection;
        this.isMember = isMember;
    }

    @Override
    public Stream<Violation> debts()
    {
        return readings.values().stream().flatMap(Reading::debts);
    }

    @Override
    void open()
    {
        for (final String topic : topics)
        {
            readings.put(topic,
                isMember ? checker.group(name, topic, selection) : new Reading(checker, name, topic, selection));
            cursors.put(topic, new ReaderCursor(readings.get(topic), process.name, order()));
        }
        timerRandom = world.simulation.random(process.name + ".timer");
        final PerigeeClient client = connect();
        for (final String broker : nameBrokers())
        {
            final Events events = new Events(broker);
            final Subscription subscription = new Subscription().broker(broker);
            topics.forEach((topic) -> selection.apply(subscription.topic(topic)));
            final Subscriber subscriber = subscribe(
                client, (isMember ? subscription.group(name).commitsDelivered(true) : subscription).listener(events));
            events.subscriber = subscriber;
            process.poll(events::poll);
            process.onExit(subscriber::close);
        }
    }

    @Override
    void act()
    {
        isBusy = !world.isHealed && 0 == random.nextInt(isBusy ? 2 : 6);
        intervalNs = 0 == timerRandom.nextInt(4) ? MILLISECONDS.toNanos(timerRandom.nextInt(1, MAX_INTERVAL_MS)) : 0;
    }

    ReaderCursor.Order order()
    {
        return isMember ? ReaderCursor.Order.ASCENDING : ReaderCursor.Order.ONCE;
    }

    PerigeeClient connect()
    {
        return process.connect();
    }

    /** Whether it does not poll at all. */
    boolean isFrozen()
    {
        return false;
    }

    Subscriber subscribe(final PerigeeClient client, final Subscription subscription)
    {
        return process.subscribe(client, subscription);
    }

    void onConsumed()
    {
        progress++;
    }

    private final class Events implements MessageHandler, SubscriptionListener
    {
        private final String broker;
        private Subscriber subscriber;
        private long pollNs;

        Events(final String broker)
        {
            this.broker = broker;
        }

        int poll()
        {
            final boolean isTimed = 0 != intervalNs && !world.isHealed;
            if (isFrozen() || isTimed && world.simulation.nowNs() - pollNs < intervalNs)
            {
                return 0;
            }
            pollNs = world.simulation.nowNs();
            return subscriber.poll(this, isBusy ? 0 : random.nextInt(1, isTimed ? 1_000 : 16));
        }

        @Override
        public void onMessage(final RecordView message)
        {
            final Sent sent = checker.sends.identifyInput(message);
            final Place place = new Place(broker, subscriber.topic(message.topicId()), message.queueId());
            cursors.get(place.topic()).onMessage(sent, place, message.queueOffset());
            readings.get(place.topic()).onConsumed(sent);
            onConsumed();
        }

        @Override
        public void onOffsetMoved(final String topic, final int queueId, final long from, final long to,
            final ErrorCode code)
        {
            final Place place = new Place(broker, topic, queueId);
            world.note(() -> process.name + " moves in " + place + " from " + from + " to " + to + ": " + code);
            cursors.get(topic).onGapReported(place);
        }

        @Override
        public void onMessageDamaged(final String topic, final int queueId, final long offset, final long position,
            final String file)
        {
            onOffsetMoved(topic, queueId, offset, offset + 1, ErrorCode.CORRUPT);
        }

        @Override
        public void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
        {
            world.note(() -> process.name + " ends " + new Place(broker, topic, queueId) + ": " + code);
            cursors.get(topic).onEndReported(new Place(broker, topic, queueId));
        }

        @Override
        public void onDisconnected(final ErrorCode code, final String explanation)
        {
            world.note(() -> process.name + " is disconnected from " + broker + ": " + code);
        }
    }
}
