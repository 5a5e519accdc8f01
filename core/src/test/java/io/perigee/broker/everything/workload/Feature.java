package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.world.World;
import io.perigee.remoting.protocol.heartbeat.MessageModel;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The features that a seed draws from, each with its processes. */
public enum Feature
{
    PUBLISH((world) -> List.of(new Publishing(world, World.ORDERS, false))),
    IDEMPOTENT((world) -> List.of(new Publishing(world, World.ORDERS, true))),
    CLAIM((world) -> List.of(new Claiming(world))),
    BATCH((world) -> List.of(new BatchPublishing(world))),
    STEPS((world) -> members(world, () -> new StepPublishing(world))),
    LARGE((world) -> List.of(new LargePublishing(world))),
    LONG_MESSAGES((world) ->
    {
        world.hasLongMessages = true;
        return List.of(new AsyncProducing(world, World.ORDERS), new Subscribing(world, Selection.ALL, false));
    }),
    SLOW_SENDER((world) -> members(world, () -> new SlowPublishing(world))),
    DELAY((world) -> List.of(new DelayedPublishing(world))),
    TRANSACTION((world) -> TransactionPublishing.group(world)),
    REQUEST((world) -> List.of(new Requesting(world))),
    RIGHTS((world) -> List.of(new Restricted(world))),
    SERVICE(Serving::group),
    ODD_SERVICE(Serving::oddGroup),
    LATE_SERVICE(Serving::lateGroup),
    RELAY(Relaying::group),
    CHANGED_RELAY(ChangedRelaying::withPublisher),
    TWO_WAY_RELAY(Amending::withRelays),
    CLOSE((world) -> List.of(new Closing(world))),
    ODD_PUBLISHER((world) -> List.of(new OddPublishing(world))),
    SYNC((world) -> List.of(new SyncProducing(world, false))),
    ASYNC((world) -> List.of(new AsyncProducing(world, World.ORDERS))),
    KEYED((world) -> members(world, () -> new KeyedProducing(world))),
    KEYED_VALUES((world) -> List.of(new ValueProducing(world, false))),
    COMPRESSED((world) -> List.of(new CompressedProducing(world))),
    ONE_WAY((world) -> List.of(new OneWayProducing(world))),
    CLASSIC_BATCH((world) -> List.of(new SyncProducing(world, true))),
    CLASSIC_DELAY((world) -> List.of(new DelayedProducing(world))),
    CLASSIC_TRANSACTION((world) -> List.of(new TransactionProducing(world))),
    CLASSIC_REQUEST((world) -> List.of(new RequestProducing(world))),
    SUBSCRIBE((world) -> List.of(new Subscribing(world, Selection.ALL, false))),
    TWO_TOPICS((world) -> List.of(new TwoTopicSubscribing(world), new Publishing(world, World.TRADES, true))),
    LOG_ORDER((world) -> List.of(new LogOrderSubscribing(world), new Publishing(world, World.TRADES, true))),
    DIRECT((world) -> List.of(new DirectSubscribing(world, true))),
    PASS((world) ->
    {
        world.useLargeShares(3);
        // Messages with one user flag travel as short sends.
        world.checker.sends.areAlike = true;
        final Subscribing reader = new Subscribing(world, Selection.ALL, false);
        reader.topics.add(World.TRADES);
        world.operator.requireTopic(World.TRADES, World.QUEUES);
        return List.of(reader, new DirectSubscribing(world, false),
            new Publishing(world, World.ORDERS, false), new Publishing(world, World.TRADES, true));
    }),
    LATE_STREAM(Streaming::late),
    PROCESS_STREAM(Streaming::ofProcess),
    CLASSIC_STREAM(Streaming::ofClassicProcess),
    SHARED_STREAM(Streaming::shared),
    GROUP((world) -> members(world, () -> new Subscribing(world, Selection.ALL, true))),
    TAGS((world) -> List.of(new Subscribing(world, Selection.TAGS, world.random.nextBoolean()))),
    SQL((world) -> List.of(new Subscribing(world, Selection.SQL, world.random.nextBoolean()))),
    LAST_VALUES((world) -> List.of(new ValueSubscribing(world, false), new ValuePublishing(world))),
    CONFLATION((world) -> List.of(new ValueSubscribing(world, true), new ValuePublishing(world))),
    WATCH((world) -> List.of(new Watching(world, world.random.nextBoolean()), new ValuePublishing(world))),
    CLASSIC_WATCH((world) -> List.of(new WatchPushing(world, world.random.nextBoolean()), new ValuePublishing(world))),
    ADDED_KEYS(StreamWatching::withPublisher),
    FIXED_LIST((world) -> List.of(new Subscribing(
        world, world.random.nextBoolean() ? Selection.KEYS : Selection.MANY_TAGS, world.random.nextBoolean()))),
    CLASSIC_LAST_VALUES((world) -> List.of(new ValuePushing(world), new ValuePublishing(world))),
    CONCURRENT((world) -> members(world, () -> new ConcurrentPushing(world, Selection.ALL))),
    CLASSIC_TAGS((world) -> members(world, () -> new ConcurrentPushing(world, Selection.TAGS))),
    CLASSIC_SQL((world) -> members(world, () -> new ConcurrentPushing(world, Selection.SQL))),
    ORDERLY((world) -> members(world, () -> new OrderlyPushing(world))),
    PROCESSOR(Processing::group),
    STEP_LISTENER(StepPushing::group),
    ODD_PROCESSOR(Processing::oddGroup),
    ODD_LISTENER(StepPushing::oddGroup),
    ODD_SUBSCRIBER((world) -> List.of(new OddSubscribing(world))),
    RETRIES((world) -> members(world, () -> new Retrying(world, 16))),
    DEAD_LETTERS((world) -> members(world, () -> new Retrying(world, 1))),
    NEW_GROUP((world) -> List.of(new LateJoining(world, MessageModel.CLUSTERING))),
    LATEST_START(LatestStart::withSubscribers),
    CLASSIC_LATEST_START(LatestStart::withConsumer),
    NO_BROKER_NAME((world) -> List.of(new UnnamedSubscribing(world))),
    NEW_BROADCAST((world) -> List.of(new LateJoining(world, MessageModel.BROADCASTING))),
    BROADCAST((world) -> List.of(new Broadcasting(world))),
    LITE_PULL((world) -> members(world, () -> new LitePulling(world, false))),
    MANUAL_COMMIT((world) -> members(world, () -> new LitePulling(world, true))),
    PULL((world) -> List.of(new Pulling(world))),
    SEARCH((world) -> List.of(new Searching(world))),
    VALUE_SEARCH((world) -> List.of(new ValueSearching(world), new ValuePublishing(world))),
    LISTINGS(Listing::withPublishers),
    BROKER_LISTS((world) -> List.of(new Surveying(world))),
    WARM_UP((world) -> List.of(new WarmingUp(world))),
    PERIOD((world) -> List.of(new Backtesting(world))),
    VENUE(VenueServing::group),
    FEED((world) -> List.of(new Feeding(world))),
    PACKING((world) ->
    {
        world.checker.sends.areAlike = true;
        return List.of(new Publishing(world, World.ORDERS, false), new Subscribing(world, Selection.SQL, false));
    }),
    SHARED_LINKS((world) ->
    {
        world.shareLinks();
        return inOneProcess(List.of(new Publishing(world, World.ORDERS, true), new LargePublishing(world),
            new Subscribing(world, Selection.ALL, false), new Subscribing(world, Selection.TAGS, true)));
    });

    private final Function<World, List<Workload>> factory;

    Feature(final Function<World, List<Workload>> factory)
    {
        this.factory = factory;
    }

    /** The share of the seeds that draw it. The loads of the log streams and of a warm-up make a run longer. */
    public double share()
    {
        return switch (this)
        {
            case LATE_STREAM, PROCESS_STREAM, CLASSIC_STREAM, SHARED_STREAM, WARM_UP, VENUE -> 0.05;
            default -> 0.14;
        };
    }

    /** The progress of the first workload counts as a use of the feature. */
    public List<Workload> create(final World world)
    {
        final List<Workload> workloads = factory.apply(world);
        workloads.forEach((workload) -> workload.name = name().toLowerCase(Locale.ROOT));
        return workloads;
    }

    /** An idempotent publisher of orders at one broker. */
    public static Workload publisherAt(final World world, final String broker)
    {
        final Publishing publisher = new Publishing(world, World.ORDERS, true, broker);
        publisher.name = "publisher_" + broker;

        return publisher;
    }

    static List<Workload> members(final World world, final Supplier<Workload> member)
    {
        return Stream.generate(member).limit(world.random.nextInt(1, 3)).toList();
    }

    private static List<Workload> inOneProcess(final List<Workload> workloads)
    {
        workloads.stream().skip(1).forEach((guest) -> guest.host = workloads.get(0));
        return workloads;
    }
}
