package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Obstacle;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.ProgramFailure;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A {@link Subscriber} at each broker with a trait and without a listener. Its log must report each gap. */
final class OddSubscribing extends Workload
{
    private final boolean isMember = random.nextBoolean();
    private final Map<Place, Long> nextOffsets = new HashMap<>();
    private Reading reading;
    private ReaderCursor cursor;
    private String lastInput;
    private String gap;

    OddSubscribing(final World world)
    {
        super(world);
        program =
            new Program(world, "odd_subscriber", Trait.NONE, Trait.SLOW, Trait.OVERLONG, Trait.STUCK, Trait.THROWS);
    }

    @Override
    public Stream<Violation> debts()
    {
        return null == gap || program.hasReport(Obstacle.naming(World.ORDERS)) ? super.debts() :
            Stream.of(new Violation(Verdict.SILENT, "a subscriber without a listener has skipped " + gap));
    }

    @Override
    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        return reading.debts(queues);
    }

    @Override
    void open()
    {
        reading = isMember ?
            checker.group(name, World.ORDERS, Selection.ALL) : new Reading(checker, name, World.ORDERS, Selection.ALL);
        cursor = new ReaderCursor(reading, process.name, ReaderCursor.Order.ASCENDING);
        nextOffsets.clear();
        // A killed process loses the lines that its log has not written yet.
        gap = null;
        final PerigeeClient client = process.connect();
        for (final String broker : world.cluster.brokers)
        {
            final Subscription orders = new Subscription().broker(broker).topic(World.ORDERS);
            final Subscriber subscriber =
                process.subscribe(client, isMember ? orders.group(name).commitsDelivered(true) : orders);
            process.poll(() -> poll(subscriber, broker));
            process.onExit(subscriber::close);
        }
    }

    private int poll(final Subscriber subscriber, final String broker)
    {
        try
        {
            return subscriber.poll((message) -> onMessage(message, broker), 64);
        }
        catch (final ProgramFailure ex)
        {
            program.onThrown(process, "its own exception at " + lastInput);
            return 0;
        }
    }

    private void onMessage(final RecordView message, final String broker)
    {
        final Sent sent = checker.sends.identify(message);
        final Place place = new Place(broker, World.ORDERS, message.queueId());
        final long offset = message.queueOffset();
        lastInput = place + "#" + offset;
        cursor.onMessage(sent, place, offset);
        if (!isMember && offset > nextOffsets.getOrDefault(place, offset))
        {
            gap = "to " + lastInput;
        }
        nextOffsets.put(place, offset + 1);
        // After an exception the next poll delivers the same message.
        if (program.affects(sent, place, offset, (other) -> broker.equals(other.broker())))
        {
            program.delayOrThrow(process);
        }
        reading.onConsumed(checker.sends.identify(message));
        progress++;
    }
}
