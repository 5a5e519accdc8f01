package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Sent;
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

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** A {@link Subscriber} at each broker with a trait and without a listener. It must wait at each gap. */
final class OddSubscribing extends Workload
{
    private final boolean isMember = random.nextBoolean();
    /** By broker: the end of the pause after an exception. */
    private final Map<String, Long> retryNs = new HashMap<>();
    private Reading reading;
    private ReaderCursor cursor;
    private String lastInput;

    OddSubscribing(final World world)
    {
        super(world);
        program =
            new Program(world, "odd_subscriber", Trait.NONE, Trait.SLOW, Trait.OVERLONG, Trait.STUCK, Trait.THROWS);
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
        cursor = new ReaderCursor(reading, process.name,
            skipsGaps ? ReaderCursor.Order.ASCENDING : ReaderCursor.Order.GAPLESS);
        reading.skipsGaps = skipsGaps;
        reading.addReports(process.reports);
        final PerigeeClient client = process.connect();
        for (final String broker : nameBrokers())
        {
            final Subscription orders = new Subscription().broker(broker).topic(World.ORDERS);
            final Subscriber subscriber =
                process.subscribe(client, isMember ? orders.group(name).commitsDelivered(true) : orders);
            process.poll(() -> poll(subscriber, broker));
            process.onExit(subscriber::close);
        }
    }

    @Override
    void act()
    {
        if (!isMember)
        {
            skipIfWaiting();
        }
    }

    private int poll(final Subscriber subscriber, final String broker)
    {
        try
        {
            return world.simulation.nowNs() < retryNs.getOrDefault(broker, 0L) ?
                0 : subscriber.poll((message) -> onMessage(message, broker), 64);
        }
        catch (final ProgramFailure ex)
        {
            // Only its thread pauses. A pause of the process would also stop the client's log and the operator.
            process.report("its own exception at " + lastInput);
            retryNs.put(broker, world.simulation.nowNs() + MILLISECONDS.toNanos(Program.RETRY_PAUSE_MS));
            return 0;
        }
    }

    private void onMessage(final RecordView message, final String broker)
    {
        final Sent sent = checker.sends.identifyInput(message);
        final Place place = new Place(broker, World.ORDERS, message.queueId());
        final long offset = message.queueOffset();
        lastInput = place + "#" + offset;
        cursor.onMessage(sent, place, offset);
        // After an exception the next poll delivers the same message.
        if (program.affects(sent, place, offset, (other) -> broker.equals(other.broker())))
        {
            program.delayOrThrow(process);
        }
        reading.onConsumed(checker.sends.identifyInput(message));
        progress++;
    }
}
