package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.message.GainedBrokers;
import io.perigee.server.command.message.SqlCondition;
import io.perigee.server.command.message.SubscriptionReporter;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.command.message.TypedPatterns;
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
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * Arguments of verbs that read a part of a topic, or of several in log order.
 */
final class ReadOptions
{
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** In place of a time: the end of the stored messages. */
    private static final Instant LATEST = Instant.MAX;
    private static final long LAST_ATTEMPT_NS = Duration.ofSeconds(1).toNanos();

    private TopicPlaces places;
    private final List<SubscriptionReporter> reporters = new ArrayList<>();
    private boolean readsLastValues;
    private boolean conflates;
    private boolean changesKeys;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to read; in log order also a list.")
    private String topic;

    @Option(
        names = "--from", paramLabel = "WHERE", converter = StartConverter.class, defaultValue = "earliest",
        description = "earliest, latest, " + PlaceParser.TIMES + ", an offset of each queue, or -N " +
            "for the last N messages of each queue. Default: ${DEFAULT-VALUE}.")
    private Place from;

    @Option(
        names = "--until", paramLabel = "end|TIME", converter = EndConverter.class,
        description = "Exit after the messages that were stored before the command started, or before a time.")
    private Instant until;

    @Option(names = "--queue", paramLabel = "N", description = "Read only this queue; repeatable.")
    private List<Integer> queueIds = List.of();

    @Option(names = "--tag", paramLabel = "T", description = "Read only this tag, or those of 'A || B'; repeatable.")
    private List<String> tags = List.of();

    @Option(
        names = {"--key", "--keys"}, paramLabel = "PATTERN",
        description = "Read only this key, or those of a pattern such as 'fx.*.USD' or 'eq.>'; repeatable.")
    private List<String> keys = List.of();

    @Option(
        names = "--sql", paramLabel = "CONDITION",
        description = "Read only messages whose properties meet this condition, such as \"qty > 100\".")
    private String sql;

    List<String> topics()
    {
        return List.of(topic.split(",", -1));
    }

    /** Whether {@link #open} has started without a broker. */
    boolean isBrokerMissing()
    {
        return places.isBrokerMissing();
    }

    boolean hasSkipped()
    {
        return reporters.stream().anyMatch(SubscriptionReporter::hasSkipped);
    }

    boolean areBrokersNamed()
    {
        return places.brokers().size() > 1 || isBrokerMissing();
    }

    void check(final boolean hasGroup)
    {
        if (queueIds.stream().anyMatch((queueId) -> queueId < 0))
        {
            throw new ParameterException(spec.commandLine(), "--queue is at least 0, not " + queueIds);
        }
        if (null != from.time() && null != until && from.time().isAfter(until))
        {
            throw new ParameterException(spec.commandLine(), "--from " + from.time() + " is after --until " + until);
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
            null != until && !LATEST.equals(until))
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
        if (hasGroup || null != until)
        {
            throw new ParameterException(spec.commandLine(), "--watch-stdin goes with neither --group nor --until");
        }
        changesKeys = true;
    }

    /** Read no messages that are stored from now on. Returns false if that precedes the time of the end. */
    boolean limitToStored()
    {
        final boolean isFuture = null != until && !LATEST.equals(until) && until.isAfter(Instant.now());
        until = null == until || isFuture ? LATEST : until;

        return !isFuture;
    }

    /**
     * Connect to all brokers of the topics that answer. The reader adds the silent ones when they answer, unless it
     * needs their offsets for its start or end.
     *
     * @param settings completes the subscription of each broker.
     */
    TopicReader open(
        final Terminal terminal,
        final PerigeeClient perigee,
        final LogOrderOptions order,
        final UnaryOperator<Subscription> settings)
    {
        final long startMs = System.currentTimeMillis();
        keys.forEach((pattern) -> TypedPatterns.warn(pattern, terminal.err()));
        places = new TopicPlaces(perigee, terminal, from, queueIds);
        topics().forEach((name) -> places.add(name, order.broker(), order.needsOneBroker(), readsLastValues));
        final TopicReader reader = new TopicReader(topics(), null != until || order.hasEnd());
        final BiFunction<String, Subscription, SubscriptionReporter> add = (broker, subscription) ->
        {
            final SubscriptionReporter reporter = addReporter(terminal, reader, broker);
            reader.add(broker, perigee.addSubscriber(
                settings.apply(order.apply(subscription, broker).listener(reporter))));
            return reporter;
        };

        try
        {
            places.brokers().forEach((broker) -> add.apply(broker, subscription(broker, order.isChosen())));
            connect(perigee, reader.subscribers());
            if (null == until && !order.isChosen())
            {
                for (final String broker : from.lastCount() <= 0 ? places.silent() : Set.<String>of())
                {
                    add.apply(broker, lateSubscription(startMs)).onSilentAtStart();
                }
                reader.follow(new GainedBrokers(perigee.context(), topic, reader.brokers(),
                    (broker) -> add.apply(broker, lateSubscription(startMs))));
            }

            return reader;
        }
        catch (final RuntimeException ex)
        {
            reader.close();
            throw ex;
        }
    }

    boolean hasFilter()
    {
        return null != sql || !keys.isEmpty() || !tags.isEmpty();
    }

    /** Of a single topic, with the same start in each queue. */
    Subscription subscription()
    {
        return select(new Subscription().decompress(false).topic(topic), false);
    }

    private Subscription subscription(final String broker, final boolean isInLogOrder)
    {
        final Subscription subscription = new Subscription().decompress(false);
        for (final String name : places.topics(broker))
        {
            select(subscription.topic(name), isInLogOrder);
            if (from.lastCount() > 0)
            {
                subscription.topics().getLast().startAtOffsets(places.startOffsets(broker, name));
            }
        }

        return null == until ? subscription :
            LATEST.equals(until) ? subscription.untilLatest() : subscription.untilTime(until);
    }

    /** Apply the filters and the start to the last topic of a subscription. */
    private Subscription select(final Subscription subscription, final boolean isInLogOrder)
    {
        queueIds.forEach(subscription::queue);
        if (null != sql && isInLogOrder)
        {
            subscription.topics().getLast().condition(new SqlCondition(sql));
        }
        else if (null != sql)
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
            return subscription.fromTime(from.time());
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
            final String name =
                topics().contains(subscriber.faultDetail()) ? subscriber.faultDetail() : topics().get(0);
            if (ErrorCode.QUEUE_NOT_FOUND != ex.code())
            {
                throw TopicErrors.explain(ex, perigee, name);
            }
            try (Admin admin = perigee.admin())
            {
                throw TopicErrors.noSuchQueue(
                    name, Collections.max(queueIds), admin.describeTopic(name).queueCount());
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

    /** Parses the value of {@code --until}. */
    static final class EndConverter implements ITypeConverter<Instant>
    {
        @Override
        public Instant convert(final String text)
        {
            return PlaceParser.named(text).filter(Place.LATEST::equals).isPresent() ?
                LATEST : PlaceParser.local().endTime(text, "end, or ");
        }
    }
}
