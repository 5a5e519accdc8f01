package io.perigee.faultlab.live;

import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.perf.Converters;
import io.perigee.process.RunException;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/** The experiment {@code periods}: how soon, how fast and how evenly a backtest gets its messages. */
@Command(
    name = "periods",
    description = "Store a minute of 10,000 ticks and orders a second in the middle of a log. Measure the time to " +
        "its first message, its spacing at speed 1, and the rate of a period beside that of a plain replay. Then " +
        "make the log ten times as long, and measure that time again.",
    mixinStandardHelpOptions = true)
public final class PeriodsCommand extends ExperimentCommand
{
    private static final int ROUNDS = 9;
    private static final int QUEUES = 4;
    private static final int RATE = 10_000;
    private static final int SECONDS = 60;
    private static final int PACED_SECONDS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[256]);
    private PerigeeClient client;
    private long readCount;

    @Option(names = "--messages", paramLabel = "N", defaultValue = "6m", converter = Converters.Count.class,
        description = "messages of 256 bytes around the minute (default: ${DEFAULT-VALUE}, which take 2 GB)")
    private long messages;

    @Override
    protected long count()
    {
        return 1;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return this::run;
    }

    private void run(final ExperimentRun run)
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("periods"))
        {
            final BrokerSettings settings = new BrokerSettings(directory.resolve("data")).option("--idle", "backoff");
            try (BrokerProcess broker =
                new BrokerProcess(settings, directory.path(), List.of("-Xms256m", "-XX:TieredStopAtLevel=4")))
            {
                broker.awaitReady(TIMEOUT);
                try (PerigeeClient connected = settings.connect(ChannelPreference.AUTO);
                    Admin admin = connected.admin())
                {
                    client = connected;
                    admin.createTopic("ticks", QUEUES);
                    admin.createTopic("deals", 1);
                    measure(run);
                }
            }
        }
    }

    private void measure(final ExperimentRun run)
    {
        final Instant start = Instant.now();
        store(messages / 2, 0);
        final Instant open = Instant.now();
        store((long)RATE * SECONDS, Duration.ofSeconds(1).toNanos() / RATE);
        store(messages / 2, 0);
        final Instant end = Instant.now();

        run.counts().add("ms to the first message, first subscriber of the JVM", firstMessageMs(open));
        add(run, "ms to the first message", LongStream.range(0, ROUNDS).map((i) -> firstMessageMs(open)));
        add(run, "percent of a plain replay, in log order", ratios(() -> both().inLogOrder(), start, end));
        add(run, "percent of a plain replay, by queue", ratios(PeriodsCommand::both, start, end));
        add(run, "ns from its time, first paced subscriber of the JVM", deviationsNs(open));
        add(run, "ns from its time", deviationsNs(open.plusSeconds(PACED_SECONDS)));

        store(9 * (messages + RATE * SECONDS), 0);
        add(run, "ms to the first message, long log", LongStream.range(0, ROUNDS).map((i) -> firstMessageMs(open)));
    }

    /** Each tenth message is a deal. */
    private void store(final long count, final long intervalNs)
    {
        try (Publisher publisher = client.addPublisher("ticks", 0))
        {
            final PublishedTopic deals = publisher.addTopic("deals");
            final OutgoingMessage message = new OutgoingMessage().body(body, 0, body.capacity());
            publisher.awaitConnected(TIMEOUT);
            final long startNs = System.nanoTime();
            for (long i = 0; i < count; i++)
            {
                message.topic(0 == i % 10 ? deals : null).queueId(0 == i % 10 ? 0 : (int)(i % QUEUES));
                while (intervalNs > 0 && System.nanoTime() - startNs < i * intervalNs || publisher.offer(message) < 0)
                {
                    publisher.poll();
                }
            }
        }
    }

    private long firstMessageMs(final Instant open)
    {
        return NANOSECONDS.toMillis(readNs(both().inLogOrder().fromTime(open).untilTime(open.plusSeconds(SECONDS)), 1));
    }

    /** The sides take turns in going first. */
    private LongStream ratios(final Supplier<Subscription> plain, final Instant start, final Instant end)
    {
        final long count = messages / 2 * 2 + RATE * SECONDS;
        return LongStream.range(0, ROUNDS).map((round) ->
        {
            final long earlyNs = 0 == round % 2 ? readNs(plain.get(), count) : 0;
            final long periodNs = readNs(plain.get().fromTime(start).untilTime(end), count);
            return 100 * (0 == earlyNs ? readNs(plain.get(), count) : earlyNs) / periodNs;
        });
    }

    /** The time of each message follows from the call of the handler for the first one. */
    private LongStream deviationsNs(final Instant from)
    {
        final LongArrayList delaysNs = new LongArrayList(2 * RATE * PACED_SECONDS, Long.MIN_VALUE);
        try (Subscriber subscriber =
            client.addSubscriber(both().fromTime(from).untilTime(from.plusSeconds(PACED_SECONDS)).speed(1)))
        {
            poll(subscriber, (message) -> delaysNs.addLong(System.nanoTime() - message.storeTimestampNs()),
                subscriber::isAtEnd);
        }

        return LongStream.of(delaysNs.toLongArray()).map((delayNs) -> Math.abs(delayNs - delaysNs.getLong(0)));
    }

    /** From the call of {@code addSubscriber}, and so with the opening of its session. */
    private long readNs(final Subscription subscription, final long count)
    {
        readCount = 0;
        final long startNs = System.nanoTime();
        try (Subscriber subscriber = client.addSubscriber(subscription))
        {
            poll(subscriber, (message) -> readCount++, () -> readCount >= count);
            return System.nanoTime() - startNs;
        }
    }

    private static void poll(final Subscriber subscriber, final MessageHandler handler, final BooleanSupplier isDone)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!isDone.getAsBoolean())
        {
            if (0 == subscriber.poll(handler, 256) && System.nanoTime() - deadlineNs > 0)
            {
                throw new RunException("the messages have not arrived within " + TIMEOUT + ": " + subscriber.fault());
            }
        }
    }

    private static Subscription both()
    {
        return new Subscription().topic("ticks").topic("deals");
    }

    private static void add(final ExperimentRun run, final String name, final LongStream values)
    {
        final long[] sorted = values.sorted().toArray();
        run.counts().add(name + ": least", sorted[0]);
        run.counts().add(name + ": median", sorted[sorted.length / 2]);
        run.counts().add(name + ": most", sorted[sorted.length - 1]);
    }
}
