package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.PlaceCheck;
import io.perigee.server.command.message.GainedBrokers;
import io.perigee.server.command.message.SubscriptionReporter;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.command.message.TypedPatterns;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;
import io.perigee.server.terminal.Terminal;
import org.agrona.concurrent.IdleStrategy;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * Arguments of verbs that read a part of a topic.
 */
final class ReadOptions
{
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final long LAST_ATTEMPT_NS = Duration.ofSeconds(1).toNanos();

    private Set<String> brokerNames;
    private final List<SubscriptionReporter> reporters = new ArrayList<>();
    private boolean isBrokerMissing;
    private boolean readsLastValues;
    private boolean conflates;
    private boolean changesKeys;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to read; it must exist.")
    private String topic;

    @Option(
        names = "--from", paramLabel = "WHERE", converter = StartConverter.class, defaultValue = "earliest",
        description = "earliest, latest, " + PlaceParser.TIMES + ", an offset of each queue, or -N " +
            "for the last N messages of each queue. Default: ${DEFAULT-VALUE}.")
    private Place from;

    @Option(
        names = "--until", paramLabel = "end|TIME", converter = EndConverter.class,
        description = "Exit after the messages that were stored before the command started, or before a time.")
    private Long untilMs;

    @Option(names = "--queue", paramLabel = "N", description = "Read only this queue; repeatable.")
    private List<Integer> queueIds = List.of();

    @Option(names = "--tag", paramLabel = "T", description = "Read only this tag, or those of 'A || B'; repeatable.")
    private List<String> tags = List.of();

    @Option(
        names = {"--key", "--keys"}, paramLabel = "PATTERN",
        description = "Read only this key, or those with a prefix such as 'eq.XNAS.>'; repeatable.")
    private List<String> keys = List.of();

    @Option(
        names = "--sql", paramLabel = "CONDITION",
        description = "Read only messages whose properties meet this condition, such as \"qty > 100\".")
    private String sql;

    String topic()
    {
        return topic;
    }

    /** Whether {@link #open} has started without a broker. */
    boolean isBrokerMissing()
    {
        return isBrokerMissing;
    }

    boolean hasEnd()
    {
        return null != untilMs;
    }

    boolean hasSkipped()
    {
        return reporters.stream().anyMatch(SubscriptionReporter::hasSkipped);
    }

    boolean areBrokersNamed()
    {
        return brokerNames.size() > 1 || isBrokerMissing;
    }

    void check(final boolean hasGroup)
    {
        if (queueIds.stream().anyMatch((queueId) -> queueId < 0))
        {
            throw new ParameterException(spec.commandLine(), "--queue is at least 0, not " + queueIds);
        }
        if (null != from.time() && null != untilMs && from.time().toEpochMilli() > untilMs)
        {
            throw new ParameterException(spec.commandLine(),
                "--from " + from.time() + " is after --until " + Instant.ofEpochMilli(untilMs));
        }
        if (hasGroup && from.lastCount() > 0)
        {
            throw new ParameterException(spec.commandLine(),
                "--from -" + from.lastCount() + " does not go with --group: move a group with 'groups reset-offset'");
        }
    }

    /** Start with the last values, and end after them if there is an end. */
    void fromLastValues(final boolean isConflated)
    {
        if (spec.commandLine().getParseResult().hasMatchedOption("--from") ||
            null != untilMs && TopicReader.NEVER != untilMs)
        {
            throw new ParameterException(
                spec.commandLine(), "--last-values and --conflate go with neither --from nor --until TIME");
        }
        readsLastValues = true;
        conflates = isConflated;
    }

    /** Read by a watch list, even if it starts empty. */
    void changeKeys(final boolean hasGroup)
    {
        if (hasGroup || null != untilMs)
        {
            throw new ParameterException(spec.commandLine(), "--watch-stdin goes with neither --group nor --until");
        }
        changesKeys = true;
    }

    /** Read no messages that are stored from now on. */
    void limitToStored()
    {
        untilMs = null == untilMs || untilMs > System.currentTimeMillis() ? TopicReader.NEVER : untilMs;
    }

    /**
     * Connect to all brokers of the topic that answer. The reader adds the silent ones when they answer, unless it
     * needs their offsets for its start or end.
     *
     * @param settings completes the subscription of each broker.
     */
    TopicReader open(final Terminal terminal, final PerigeeClient perigee, final UnaryOperator<Subscription> settings)
    {
        final long startMs = System.currentTimeMillis();
        keys.forEach((pattern) -> TypedPatterns.warn(pattern, terminal.err()));
        final Map<String, Subscriber> subscribers = new TreeMap<>();
        final TopicReader reader = new TopicReader(topic, subscribers);
        try (BrokerAdmins brokers = BrokerAdmins.find(perigee, topic))
        {
            brokerNames = brokers.areSeveral() ?
                brokers.request((admin) -> admin.describeTopic(topic)).keySet() : Set.copyOf(brokers.names());
            new PlaceCheck(brokers, topic, queueIds).check(from);
            final Map<TopicReader.Queue, Long> starts = from.lastCount() > 0 ? offsets(brokers, this::start) : Map.of();
            if (readsLastValues &&
                brokers.request((admin) -> admin.describeLastValues(topic).maxKeys()).containsValue(0))
            {
                throw new PerigeeException(ErrorCode.LAST_VALUES_NOT_KEPT, topic);
            }
            limit(reader, perigee, brokers);
            isBrokerMissing = ExitCode.OK != brokers.report(terminal);
            for (final String broker : brokerNames)
            {
                subscribers.put(broker, perigee.addSubscriber(
                    settings.apply(subscription().broker(broker).listener(addReporter(terminal, reader, broker)))));
            }
            connect(perigee, subscribers.values());
            starts.forEach(reader::seek);
            for (final String broker : null == untilMs && from.lastCount() <= 0 ? brokers.silent() : Set.<String>of())
            {
                final SubscriptionReporter reporter = addReporter(terminal, reader, broker);
                reporter.onSilentAtStart();
                subscribers.put(broker,
                    perigee.addSubscriber(settings.apply(lateSubscription(startMs).broker(broker).listener(reporter))));
            }
            if (null == untilMs)
            {
                reader.follow(new GainedBrokers(perigee.context(), topic, subscribers.keySet(), (broker) ->
                    subscribers.put(broker, perigee.addSubscriber(settings.apply(
                    lateSubscription(startMs).broker(broker).listener(addReporter(terminal, reader, broker)))))));
            }
            return reader;
        }
        catch (final RuntimeException ex)
        {
            reader.close();
            throw ex instanceof PerigeeException failure ? TopicErrors.explain(failure, perigee, topic) : ex;
        }
    }

    /** Whether the start and the end, if there is one, are ends of the topic. */
    boolean hasOnlyEnds()
    {
        return null == from.time() && from.offset() < 0 && from.lastCount() <= 0 &&
            (null == untilMs || TopicReader.NEVER == untilMs);
    }

    boolean hasFilter()
    {
        return hasSqlOrKeys() || !tags.isEmpty();
    }

    boolean hasSqlOrKeys()
    {
        return null != sql || !keys.isEmpty();
    }

    Subscription subscription()
    {
        return select(new Subscription().decompress(false).topic(topic));
    }

    /** Apply the filters and the start to the last topic of a subscription. */
    Subscription select(final Subscription subscription)
    {
        queueIds.forEach(subscription::queue);
        if (null != sql)
        {
            subscription.sql(sql);
        }
        if (changesKeys || !keys.isEmpty())
        {
            subscription.keys(keys.toArray(new String[0]));
        }
        subscription.tags(tags.toArray(new String[0]));

        if (readsLastValues)
        {
            return conflates ? subscription.conflate() : subscription.fromLastValues();
        }
        if (null != from.time())
        {
            return subscription.fromTime(from.time().toEpochMilli());
        }
        return Admin.EARLIEST == from.offset() ? subscription.fromEarliest() :
            Admin.LATEST == from.offset() ? subscription.fromLatest() : subscription.fromOffset(from.offset());
    }

    /** For a broker that answers after the start: its latest messages are those since that start. */
    private Subscription lateSubscription(final long startMs)
    {
        return null == from.time() && Admin.LATEST == from.offset() ?
            subscription().fromLatest(() -> startMs) : subscription();
    }

    private SubscriptionReporter addReporter(final Terminal terminal, final TopicReader reader, final String broker)
    {
        final SubscriptionReporter reporter =
            new SubscriptionReporter(terminal.err(), areBrokersNamed() ? broker + ": " : "").of(reader, broker);
        reporters.add(reporter);
        return reporter;
    }

    private void limit(final TopicReader reader, final PerigeeClient perigee, final BrokerAdmins brokers)
    {
        if (null == untilMs)
        {
            return;
        }

        if (readsLastValues)
        {
            reader.endAfterSnapshots(offsets(brokers, this::end).keySet());
            return;
        }
        if (TopicReader.NEVER == untilMs || untilMs <= System.currentTimeMillis())
        {
            reader.endAt(offsets(brokers, this::end));
            return;
        }
        reader.endAt(untilMs, () ->
        {
            try (BrokerAdmins later = new BrokerAdmins(brokerNames, perigee::admin))
            {
                final Map<TopicReader.Queue, Long> ends = offsets(later, this::end);
                later.checkAllAnswered("the time of --until has come");
                return ends;
            }
        });
    }

    private Map<TopicReader.Queue, Long> offsets(
        final BrokerAdmins brokers, final BiFunction<Admin, Integer, Long> lookup)
    {
        final Map<TopicReader.Queue, Long> offsets = new HashMap<>();
        brokers.request((admin) ->
        {
            final Map<Integer, Long> ofBroker = new HashMap<>();
            final int queueCount = admin.describeTopic(topic).queueCount();
            for (int queueId = 0; queueId < queueCount; queueId++)
            {
                if (queueIds.isEmpty() || queueIds.contains(queueId))
                {
                    ofBroker.put(queueId, lookup.apply(admin, queueId));
                }
            }
            return ofBroker;
        }).forEach((broker, ofBroker) ->
            ofBroker.forEach((queueId, offset) -> offsets.put(new TopicReader.Queue(broker, queueId), offset)));
        return offsets;
    }

    private long start(final Admin admin, final int queueId)
    {
        final QueueOffsets offsets = admin.queueOffsets(topic, queueId);
        return Math.max(offsets.minOffset(), offsets.maxOffset() - from.lastCount());
    }

    private long end(final Admin admin, final int queueId)
    {
        return TopicReader.NEVER == untilMs ?
            admin.queueOffsets(topic, queueId).maxOffset() : admin.searchOffset(topic, queueId, untilMs).queueOffset();
    }

    /** All at once: a group takes its start from the answers of all brokers. */
    private void connect(final PerigeeClient perigee, final Collection<Subscriber> subscribers)
    {
        final IdleStrategy idleStrategy = perigee.context().idleStrategy().get();
        final long deadlineNs = System.nanoTime() + CONNECT_TIMEOUT.toNanos();
        while (!subscribers.stream().allMatch(Subscriber::isConnected) && System.nanoTime() - deadlineNs < 0 &&
            subscribers.stream().noneMatch(ReadOptions::hasFailed))
        {
            subscribers.forEach((subscriber) -> subscriber.poll((message) -> {}, 0));
            idleStrategy.idle(0);
        }
        for (final Subscriber subscriber : subscribers)
        {
            // The wait below forgets the last error, and needs time to meet it again.
            connect(perigee, subscriber, Duration.ofNanos(Math.max(LAST_ATTEMPT_NS, deadlineNs - System.nanoTime())));
        }
    }

    private static boolean hasFailed(final Subscriber subscriber)
    {
        return !subscriber.isConnected() && PerigeeException.isFinal(subscriber.fault());
    }

    private void connect(final PerigeeClient perigee, final Subscriber subscriber, final Duration timeout)
    {
        try
        {
            subscriber.awaitConnected(timeout);
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.QUEUE_NOT_FOUND != ex.code())
            {
                throw ex;
            }
            try (Admin admin = perigee.admin())
            {
                throw TopicErrors.noSuchQueue(
                    topic, Collections.max(queueIds), admin.describeTopic(topic).queueCount());
            }
        }
    }

    /** Parses the value of {@code --from}. */
    static final class StartConverter implements ITypeConverter<Place>
    {
        @Override
        public Place convert(final String text)
        {
            return PlaceParser.local().placeOrLast(text);
        }
    }

    /**
     * Parses a time in milliseconds since the epoch; the end of the topic is {@link TopicReader#NEVER}.
     */
    static final class EndConverter implements ITypeConverter<Long>
    {
        @Override
        public Long convert(final String text)
        {
            return PlaceParser.named(text).filter(Place.LATEST::equals).isPresent() ?
                TopicReader.NEVER : PlaceParser.local().endTime(text, "end, or ").toEpochMilli();
        }
    }
}
