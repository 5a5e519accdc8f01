package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.check.WatchView;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.journal.record.RecordView;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A {@link Subscriber} of last values at each broker, whose watch list changes between polls and in its handler. */
final class Watching extends Workload
{
    private static final List<String> PREFIXES =
        List.of(">", "px.>", "px.0.>", "px.1.>", "px.2.>", "px.*.1*", "*.*.2*", "*.0.*", "px.*.3");
    private static final int SMALL_CREDIT = 256;

    private final boolean isConflated;
    private final List<Events> readers = new ArrayList<>();
    private WatchView view;
    private boolean isBusy;

    Watching(final World world, final boolean isConflated)
    {
        super(world);
        this.isConflated = isConflated;
    }

    /** A pattern to add or remove. Prefixes leave the list sooner than they return, as they hide the other changes. */
    static String nextPattern(final RandomGenerator random, final WatchView list)
    {
        final String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
        return list.has(prefix) || 0 == random.nextInt(5) ?
            prefix : ValuePublishing.key(random.nextInt(1 + random.nextInt(ValuePublishing.KEYS)));
    }

    @Override
    public Stream<String> waiting()
    {
        return readers.stream().filter((reader) -> !reader.awaited.isEmpty())
            .map((reader) -> process.name + " is not watching " + reader.awaited + " at " + reader.broker);
    }

    @Override
    public Stream<Violation> debts()
    {
        return view.debts();
    }

    @Override
    public void burst()
    {
        for (int i = world.isHealed || null == process || !process.isRunning() ? 0 : random.nextInt(1, 4); i > 0; i--)
        {
            change(nextPattern(random, view));
            process.actor.wake();
        }
    }

    @Override
    void open()
    {
        view = new WatchView(checker, process.name, World.PRICES, isConflated);
        final String first = nextPattern(random, view);
        final PerigeeClient client = process.connect();
        final boolean isDirect = random.nextBoolean();
        view.watch(first);
        readers.clear();
        for (final String broker : nameBrokers())
        {
            final Events events = new Events(broker);
            final Subscription values = new Subscription().broker(broker).listener(events).topic(World.PRICES)
                .keys(first).fromLastValues().creditBytes(random.nextBoolean() ? 0 : SMALL_CREDIT);
            if (isDirect)
            {
                DirectSubscribing.readDirectly(this, values, () -> events.subscriber);
            }
            events.subscriber = process.subscribe(client, isConflated ? values.conflate() : values);
            readers.add(events);
            process.poll(() -> events.subscriber.poll(events, isBusy ? 0 : random.nextInt(1, 4)));
            process.onExit(events.subscriber::close);
        }
        // An exit closes one subscriber after the other.
        process.onExit(readers::clear);
        process.repeat(100, this::burst);
    }

    @Override
    void act()
    {
        isBusy = !world.isHealed && 0 == random.nextInt(isBusy ? 2 : 4);
    }

    private void change(final String pattern)
    {
        final boolean wasListed = view.has(pattern);
        if (wasListed && !readers.isEmpty())
        {
            view.unwatch(pattern);
            readers.forEach((reader) -> reader.subscriber.unwatch(World.PRICES, pattern));
            readers.forEach((reader) -> reader.awaited.remove(pattern));
        }
        if (!wasListed || 0 == random.nextInt(4))
        {
            view.watch(pattern);
            readers.forEach((reader) -> reader.subscriber.watch(World.PRICES, pattern));
            readers.forEach((reader) -> reader.awaited.add(pattern));
        }
    }

    private final class Events implements MessageHandler, SubscriptionListener
    {
        private final String broker;
        private final Set<String> awaited = new TreeSet<>();
        private Subscriber subscriber;

        Events(final String broker)
        {
            this.broker = broker;
        }

        @Override
        public void onMessage(final RecordView message)
        {
            final Place place = new Place(broker, World.PRICES, message.queueId());
            view.onValue(checker.sends.identify(message), place, message.queueOffset());
            if (0 == random.nextInt(16))
            {
                burst();
            }
        }

        @Override
        public void onSnapshotStart(final String topic, final int queueId)
        {
            view.onSnapshotStart(new Place(broker, topic, queueId));
        }

        @Override
        public void onSnapshotEnd(final String topic, final int queueId, final long offset)
        {
            view.onSnapshotEnd(new Place(broker, topic, queueId));
        }

        @Override
        public void onWatching(final String topic, final String pattern)
        {
            checker.require(awaited.remove(pattern), Verdict.DOUBLED, () -> name + " has not awaited " + pattern);
            view.onWatching(broker, pattern);
            progress++;
        }
    }
}
