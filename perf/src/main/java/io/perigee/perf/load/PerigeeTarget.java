package io.perigee.perf.load;

import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.Feed;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.client.WarmUpResult;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.Disturbance;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronCounters;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableReference;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IDLE_STRATEGY;

/**
 * Perigee through its low-latency client, with new topics at one broker. The client has its default settings, unless
 * the run names an idle strategy or needs a wider window. Subscribers have no group. Subclasses have the classic API,
 * and the use cases beyond publishing and subscribing.
 * <p>
 * Each simulated host is a further client. The load then sleeps when it is idle, and its subscribers use all cores, as
 * the clients of the peers do.
 */
class PerigeeTarget extends LoadTarget
{
    static final int QUEUE_ID = 0;

    private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(3);
    private static final int MORE_TOPICS = 10_000;

    private final PerigeeServer server;
    private final PerigeeClient client;
    /** The clients of the simulated hosts. Each starts its media driver with its first subscriber. */
    private final List<PerigeeClient> hosts;
    private final String topic;
    private final String brokerDriverDirectory;
    private final BrokerFigures figures;

    private boolean hasTopics;
    private int feedCount;

    PerigeeTarget(final LoadSettings settings)
    {
        super(settings);
        topic = !settings.get(LoadKey.TOPIC).isEmpty() ? settings.get(LoadKey.TOPIC) :
            "perf-" + ProcessHandle.current().pid() + "-" + Long.toString(System.currentTimeMillis(), 36);
        server = settings.has(LoadKey.SINGLE_JVM) ? EmbeddedServer.launch(settings) : null;
        client = connect(settings);
        hosts = IntStream.range(0, settings.get(LoadKey.SIMULATED_HOSTS))
            .mapToObj((host) -> connect(settings, "-host-" + host)).toList();
        try (Admin admin = firstBroker(client))
        {
            for (int i = 0; i < traffic.topics(); i++)
            {
                admin.createTopic(topic(i), traffic.queues());
                hasTopics = true;
            }
            for (int i = 0; Disturbance.TOPICS == settings.get(LoadKey.DURING) && i < MORE_TOPICS; i++)
            {
                admin.createTopic("perf-more-" + i, 1);
            }
            brokerDriverDirectory = first(admin).map((broker) -> broker.address().driverDirectory()).orElse("");
        }
        catch (final PerigeeException ex)
        {
            release();
            throw ex;
        }
        figures = new BrokerFigures(
            brokerDriverDirectory, settings.has(LoadKey.DETAILED) ? () -> firstBroker(client) : null);
    }

    static PerigeeClient connect(final LoadSettings settings)
    {
        return connect(settings, "");
    }

    private static PerigeeClient connect(final LoadSettings settings, final String idSuffix)
    {
        final AeronClientContext aeronContext = new AeronClientContext();
        if (!settings.has(LoadKey.ANY_CARRIER))
        {
            aeronContext.set(
                CHANNEL, Carrier.UDP == settings.get(LoadKey.CARRIER) ? ChannelPreference.UDP : ChannelPreference.IPC);
        }
        if (settings.has(LoadKey.IDLE_CHOSEN))
        {
            aeronContext.driver().set(IDLE_STRATEGY, settings.get(LoadKey.IDLE));
        }
        final ClientContext context = new ClientContext();
        if (settings.has(LoadKey.SECURE))
        {
            context.credentials(settings.get(LoadKey.CREDENTIALS));
        }
        return PerigeeClient.connect(context
            .nameServers(settings.get(LoadKey.NAMESERVER))
            .clientId("perf-" + ProcessHandle.current().pid() + idSuffix)
            .maxInFlight(Math.max(settings.get(LoadKey.WINDOW), context.get(ClientContext.MAX_IN_FLIGHT)))
            .aeronContext(aeronContext));
    }

    /** The broker with the lowest name, which is the same for all hosts. */
    static Admin firstBroker(final PerigeeClient client)
    {
        try (Admin any = client.admin().timeout(CONNECT_TIMEOUT))
        {
            return client.admin(first(any).map(BrokerInfo::name).orElse("")).timeout(CONNECT_TIMEOUT);
        }
    }

    /** Delete the groups and topics whose names have a part. A group can keep a member for a moment after its close. */
    static void deleteAll(final PerigeeClient client, final String namePart)
    {
        final Predicate<String> isMeant = (name) -> name.contains(namePart);
        final MutableReference<PerigeeException> failure = new MutableReference<>();
        final boolean isDone = Deadline.after(DELETE_TIMEOUT).await(() ->
        {
            try (Admin any = client.admin().timeout(DELETE_TIMEOUT);
                Admin admin = client.admin(first(any).map(BrokerInfo::name).orElse("")).timeout(DELETE_TIMEOUT))
            {
                admin.listTopics().stream().map(TopicInfo::name).filter(isMeant).forEach(admin::deleteTopic);
                admin.listGroups().stream().map(Admin.Group::name).filter(isMeant).forEach(admin::deleteGroup);
                return true;
            }
            catch (final PerigeeException ex)
            {
                failure.set(ex);
                return false;
            }
        });
        if (!isDone)
        {
            System.out.println(RunWatch.PROGRESS + "the topics and groups " + namePart + "* are left, because " +
                failure.get().getMessage());
        }
    }

    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        if (settings.get(LoadKey.FEED_STEP) > 0)
        {
            return newFeed(ackListener);
        }

        final boolean isIdempotent = settings.has(LoadKey.MIXED) || survivesElections();
        final Publisher publisher = isIdempotent ?
            client.addIdempotentPublisher(topic, "", QUEUE_ID) : client.addPublisher(topic, QUEUE_ID);
        publisher.awaitConnected(CONNECT_TIMEOUT);
        // An idempotent publisher has a limit of its own.
        if (!isIdempotent && publisher.maxInFlight() < settings.get(LoadKey.WINDOW) / settings.get(LoadKey.PRODUCERS))
        {
            throw new RunException("the broker grants a window of " + publisher.maxInFlight() + ", not of " +
                settings.get(LoadKey.WINDOW) + ": lower the window");
        }
        return new PerigeePublisher(publisher, attributesOf(publisher), ackListener, survivesElections());
    }

    /** A later run takes over the names of this one, so that a broker does not collect them. */
    private LoadPublisher newFeed(final AckListener ackListener)
    {
        final Feed feed = client.addFeed("perf-" + settings.get(LoadKey.ROLE).hashCode() + "-" + ++feedCount, topic);
        feed.awaitPosition(CONNECT_TIMEOUT);
        final PublishedTopic[] topics = IntStream.range(0, traffic.topics())
            .mapToObj((i) -> 0 == i ? feed.topic() : feed.addTopic(topic(i))).toArray(PublishedTopic[]::new);
        await(() -> feed.poll() >= 0 && Stream.of(topics).allMatch(PublishedTopic::isResolved),
            "the feed did not find all topics");
        return new FeedPublisher(
            feed, new TrafficAttributes(traffic, topics), ackListener, settings.get(LoadKey.FEED_STEP));
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final PerigeeSubscriber subscriber = new PerigeeSubscriber(settings.has(LoadKey.DIRECT));
        final boolean isWatching = settings.get(LoadKey.WATCHED_KEYS) > 0;
        final int members = Math.min(
            settings.get(LoadKey.CONSUMERS), isWatching ? settings.get(LoadKey.WATCHED_KEYS) : traffic.queues());
        final TrafficAttributes attributes = new TrafficAttributes(traffic);
        final PerigeeClient host = hosts.isEmpty() ? client : hosts.get(index % hosts.size());
        for (int i = 0; i < traffic.topics() * members; i++)
        {
            final int firstStream = i / members * MessageCheck.streamsPerTopic(settings) +
                (isWatching ? i % members * traffic.queues() : 0);
            subscriber.add(host.addSubscriber(subscription(i / members, i % members, members)), (message) ->
            {
                if (handler.onStored(firstStream + message.queueId(), message.queueOffset(), message.buffer(),
                    message.bodyOffset(), message.bodyLength()) && !attributes.hasLabels(message))
                {
                    handler.onWrongLabels();
                }
            });
        }
        return subscriber;
    }

    @Override
    void warmUp()
    {
        // A warm-up covers only the kinds of subscribers that the client has opened.
        if (settings.get(LoadKey.LATE_SUBSCRIBERS) > 0)
        {
            client.addSubscriber(subscription(0, 0, 1)).close();
        }
        report(client.warmUp());
    }

    static void report(final WarmUpResult result)
    {
        System.out.println(RunWatch.PROGRESS + (result.isComplete() ?
            "the client has warmed up in " + result.duration().toMillis() + " ms" : result.skipped()));
    }

    @Override
    public boolean needsCores()
    {
        return !hosts.isEmpty();
    }

    @Override
    public int subscriberThreads()
    {
        return hosts.isEmpty() ? 1 : Runtime.getRuntime().availableProcessors();
    }

    @Override
    public List<String> dataPathThreads()
    {
        return Carrier.UDP == settings.get(LoadKey.CARRIER) ? RawAeron.DRIVER_THREADS : List.of();
    }

    @Override
    public AllocationSnapshot brokerAllocation()
    {
        return BrokerFigures.allocation(brokerDriverDirectory);
    }

    @Override
    public AllocationSnapshot slaveAllocation()
    {
        if (0 == settings.get(LoadKey.SLAVES) + settings.get(LoadKey.REPLICAS))
        {
            return AllocationSnapshot.NONE;
        }
        try (Admin admin = client.admin())
        {
            return admin.replicas("").stream().filter((replica) -> !replica.isMaster()).findFirst()
                .map((replica) -> BrokerFigures.allocation(replica.address().driverDirectory()))
                .orElse(AllocationSnapshot.NONE);
        }
    }

    @Override
    public LongSupplier slaveLagNs()
    {
        return AeronCounters.watch(brokerDriverDirectory, BrokerCounters.TYPE_SLAVE_LAG_TIME);
    }

    @Override
    public void beginMeasurement()
    {
        figures.begin();
    }

    @Override
    public void endMeasurement(final LoadResult result, final long messages)
    {
        figures.end(result, messages);
    }

    @Override
    public void close()
    {
        release();
    }

    /** The first topic. The names of all other topics and groups of the run contain its name. */
    final String topic()
    {
        return topic;
    }

    final String topic(final int index)
    {
        return 0 == index ? topic : topic + "-" + index;
    }

    final PerigeeClient client()
    {
        return client;
    }

    /** Whether the publisher reconnects and repeats its sends, so that an election is latency, and not a failure. */
    boolean survivesElections()
    {
        return settings.has(LoadKey.IDEMPOTENT);
    }

    /** Null if the publisher sends only bodies. */
    Attributes attributesOf(final Publisher publisher)
    {
        return !TrafficAttributes.areNeeded(traffic) ? null : new TrafficAttributes(traffic,
            addTopics(publisher, IntStream.range(1, traffic.topics()).mapToObj(this::topic).toArray(String[]::new)));
    }

    /** Create a further topic with one queue, and return its name. */
    final String createTopic(final String suffix)
    {
        try (Admin admin = firstBroker(client))
        {
            admin.createTopic(topic + suffix, 1);
        }
        return topic + suffix;
    }

    /** Open a subscriber of bodies, which all belong to one stream. */
    final PerigeeSubscriber subscribe(final Subscription subscription, final LoadHandler handler)
    {
        return new PerigeeSubscriber(false).add(client.addSubscriber(subscription),
            (message) -> handler.onMessage(0, message.buffer(), message.bodyOffset(), message.bodyLength()));
    }

    /** Add topics to a publisher, and wait until they take messages. Returns its own topic, followed by these. */
    static PublishedTopic[] addTopics(final Publisher publisher, final String... names)
    {
        final PublishedTopic[] topics = Stream.concat(
            Stream.of(publisher.topic()), Stream.of(names).map(publisher::addTopic)).toArray(PublishedTopic[]::new);
        for (final PublishedTopic added : topics)
        {
            await(() -> publisher.poll() >= 0 && added.isResolved(), "the publisher did not find all topics");
        }
        return topics;
    }

    /** Whether an offer has succeeded; false if it must be repeated. */
    static boolean isSent(final long result, final Publisher publisher)
    {
        if (result < 0 && Publisher.BACK_PRESSURED != result)
        {
            final ErrorCode cause = ErrorCode.OK == publisher.fault() ? publisher.lastSessionEnd() : publisher.fault();
            if (Publisher.NOT_CONNECTED == result && ErrorCode.OK == cause)
            {
                // After a long wait for its turn, Aeron needs a status message first. The session lasts.
                return false;
            }
            throw new RunException(Publisher.MESSAGE_TOO_LARGE == result ?
                "a message is too long: the broker takes " + publisher.maxMessageLengthBytes() + " bytes" :
                "the broker has ended, is not reached, or has lost the topic: " + cause.label() + " " +
                cause.sentence());
        }
        return result > 0;
    }

    private static Optional<BrokerInfo> first(final Admin admin)
    {
        return admin.brokers().stream().min(Comparator.comparing(BrokerInfo::name));
    }

    private Subscription subscription(final int topicIndex, final int member, final int members)
    {
        final Subscription subscription = new Subscription().topic(topic(topicIndex)).fromEarliest();
        final int watchedKeys = settings.get(LoadKey.WATCHED_KEYS);
        final IntStream share =
            IntStream.range(0, watchedKeys > 0 ? watchedKeys : traffic.queues()).filter((i) -> member == i % members);
        if (watchedKeys > 0)
        {
            subscription.keys(share.mapToObj(Traffic::keyText).toArray(String[]::new));
        }
        else if (members > 1 || 1 == traffic.queues())
        {
            share.forEach(subscription::queue);
        }
        return settings.has(LoadKey.DIRECT) ? subscription.directRead(true) : subscription;
    }

    /** The data of a broker that the rig has started is deleted with its directory. */
    private void release()
    {
        if (hasTopics && null == server && settings.get(LoadKey.SERVER_PIDS).isEmpty())
        {
            deleteAll(client, topic);
        }
        CloseHelper.quietCloseAll(hosts);
        CloseHelper.quietCloseAll(client, server);
    }
}
