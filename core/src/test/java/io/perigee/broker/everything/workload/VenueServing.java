package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Requester;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An instance of a {@link Venue}. After a fault that stops the service, its instances start a new one. */
final class VenueServing extends Workload
{
    private static final String NAME = "venue";

    private final History history;
    private PerigeeClient client;
    private ServiceInstance instance;
    private int generation;

    /** Each reply must be stored once. */
    private static final class History implements BrokerLog.Tap
    {
        private final Map<String, Long> replyPositions = new HashMap<>();
        private final World world;
        private final BrokerLog log;
        private int generation;

        History(final World world, final BrokerLog log)
        {
            this.world = world;
            this.log = log;
            log.taps.add(this);
        }

        @Override
        public boolean onMessage(final String topic, final RecordView message, final long position)
        {
            if ("%REPLY%".equals(topic) && Venue.REQUESTS.equals(world.checker.sends.identify(message).topic))
            {
                final String reply = world.checker.sends.identify(message).id + " " + Requester.isLast(message);
                // An instance of the former service may still run.
                world.checker.require(null == replyPositions.put(reply, position) || generation > 0,
                    Verdict.DOUBLED, () -> "the reply " + reply + " at " + position);
            }

            return topic.startsWith(NAME);
        }

        @Override
        public void onTakenBack(final long position)
        {
            replyPositions.values().removeIf((stored) -> stored >= position);
        }
    }

    private VenueServing(final World world, final History history)
    {
        super(world);
        this.history = history;
    }

    /** A requester, a publisher of prices, and one or two instances. */
    static List<Workload> group(final World world)
    {
        final ValuePublishing prices = new ValuePublishing(world);
        final History history = new History(world, world.checker.log(prices.broker));

        return Stream.concat(Stream.of(new Quoting(world, prices.broker), prices),
            Feature.members(world, () -> new VenueServing(world, history)).stream()).toList();
    }

    /** The service starts among the faults, when the prices have a history. */
    @Override
    public void attend()
    {
        if (null != process || world.isHealed || 0 == random.nextInt(3))
        {
            super.attend();
        }
    }

    @Override
    void open()
    {
        client = process.connect();
        add();
        process.onExit(() -> instance.close());
        process.poll(this::poll);
    }

    private void add()
    {
        generation = history.generation;
        instance = client.addService(NAME + generation, new Subscription().broker(history.log.broker)
            .topic(World.PRICES).keys(Venue.PATTERN).fromLastValues().topic(Venue.REQUESTS).fromLatest(),
            new Venue(world, history.log));
    }

    private int poll()
    {
        try
        {
            return ServiceInstance.Role.STOPPED == instance.role() ? 0 : instance.poll();
        }
        catch (final PerigeeException ex)
        {
            if (ex.getCause() instanceof final AssertionError violation)
            {
                throw violation;
            }
            world.note(() -> process.name + " stops: " + ex.getMessage());
            checker.require(isExplained(ex), Verdict.REFUSED, () -> process.name + ": " + ex.getMessage());
            history.generation = Math.max(history.generation, generation + 1);
            add();
            return 1;
        }
    }

    private boolean isExplained(final PerigeeException stop)
    {
        final BrokerLog log = history.log;
        final boolean isDamaged = log.records.stream().anyMatch((record) -> record.wasHit);

        return switch (stop.code())
        {
            case TOPIC_DELETED, TOPIC_NOT_FOUND, BOOKMARK_OF_OTHER_LOG ->
                checker.mayLoseQueues() || log.takeBackCount > 0;
            // A step with many replies does not fit twice into the shortest segment.
            case MESSAGE_TOO_LARGE -> world.cluster.swarm.segmentLength() < 16 * 1024;
            case LOG_DAMAGED -> isDamaged;
            case BOOKMARK_EXPIRED, SNAPSHOT_MISSING -> log.mayHaveRemoved() || isDamaged || log.takeBackCount > 0;
            default -> false;
        };
    }
}
