package io.perigee.faultlab.scale;

import io.perigee.client.Admin;
import io.perigee.client.MessageLocation;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * Grows a log of small segments as an archive would, and compares a broker's costs at two lengths. Each segment has one
 * message with a key, so it also has a file of the key index.
 */
final class SegmentsExperiment implements Experiment
{
    private static final int FEW = 10_000;
    private static final int MANY = 100_000;
    private static final int BODY_LENGTH = 4_500;
    private static final int SEARCHES = 20;
    /** A shorter time is mostly noise. */
    private static final long MIN_TIME_MS = 100;
    private static final String TOPIC = "years";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
    private int storedCount;

    @Override
    public void run(final ExperimentRun run) throws IOException
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("scale"))
        {
            final BrokerSettings settings = ScaleSetup.broker(directory)
                .property("perigee.broker.max.message.length", "5k")
                .property("perigee.journal.segment.length", "8k")
                .property("perigee.journal.retention.time", "3650d");
            final Map<String, Long> few = measure(settings, directory, FEW);
            final Map<String, Long> many = measure(settings, directory, MANY);
            few.forEach((name, value) -> run.counts().add("segments: " + name + " at 10,000", value));
            many.forEach((name, value) -> run.counts().add("segments: " + name + " at 100,000", value));
            for (final String name : few.keySet())
            {
                if (many.get(name) > MANY / FEW * Math.max(few.get(name), name.endsWith("ms") ? MIN_TIME_MS : 0))
                {
                    throw new RunException(name + " has grown from " + few.get(name) + " to " + many.get(name));
                }
            }
        }
    }

    private Map<String, Long> measure(
        final BrokerSettings settings, final TemporaryDirectory directory, final int count) throws IOException
    {
        try (BrokerProcess broker = ScaleSetup.start(settings, directory);
            PerigeeClient client = settings.connect(ChannelPreference.AUTO))
        {
            write(client, count, broker);
        }

        final Map<String, Long> costs = new TreeMap<>();
        try (BrokerProcess broker = new BrokerProcess(settings, directory.path(), List.of()))
        {
            costs.put("start after a kill, ms", NANOSECONDS.toMillis(broker.awaitReady(TIMEOUT)));
            try (PerigeeClient client = settings.connect(ChannelPreference.AUTO);
                Admin admin = client.admin().timeout(TIMEOUT))
            {
                admin.describeTopic(TOPIC);
                costs.put("oldest message, ms", timeMs(() -> read(client, 0)));
                costs.put(SEARCHES + " searches by time, ms", timeMs(() -> search(client, admin)));
            }
            final Path process = Path.of("/proc", Long.toString(broker.pid()));
            costs.put("mappings", (long)Files.readAllLines(process.resolve("maps")).size());
            costs.put("open files", (long)process.resolve("fd").toFile().list().length);
            costs.put("private memory, KiB", Files.readAllLines(process.resolve("status")).stream()
                .filter((line) -> line.startsWith("RssAnon"))
                .mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", ""))).sum());
        }
        if (settings.directory().resolve("commitlog").toFile().list().length < count)
        {
            throw new RunException("the log has fewer than " + count + " segments");
        }
        return costs;
    }

    private void write(final PerigeeClient client, final int count, final BrokerProcess broker)
    {
        try (Admin admin = client.admin().timeout(TIMEOUT); Publisher publisher = client.addPublisher(TOPIC, 0))
        {
            if (0 == storedCount)
            {
                admin.createTopic(TOPIC, 1);
            }
            publisher.awaitConnected(TIMEOUT);
            final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.toString(MANY).length()]);
            final OutgoingMessage message = new OutgoingMessage().body(body, 0, BODY_LENGTH);
            while (storedCount < count)
            {
                Shutdown.check();
                broker.checkAlive();
                for (int i = 0; i < 100 && storedCount < count; i++)
                {
                    body.putInt(0, storedCount);
                    storedCount += publisher.offer(message.keys(key, 0, key.putIntAscii(0, storedCount))) > 0 ? 1 : 0;
                }
                publisher.awaitAnswers(TIMEOUT);
            }
        }
    }

    /** Each search must find the first message of its millisecond. */
    private void search(final PerigeeClient client, final Admin admin)
    {
        for (int i = 0; i < SEARCHES; i++)
        {
            final int offset = storedCount / SEARCHES * i;
            final long timeMs = read(client, offset);
            final MessageLocation found = admin.searchOffset(TOPIC, 0, timeMs);
            if (found.queueOffset() > offset || found.storeTimestampMs() != timeMs)
            {
                throw new RunException("the search for the time of offset " + offset + " has found " + found);
            }
        }
    }

    /** Returns the store time. */
    private static long read(final PerigeeClient client, final int offset)
    {
        final long[] read = {-1, 0};
        try (Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).fromOffset(offset)))
        {
            Deadline.after(TIMEOUT).await(() -> 0 < subscriber.poll((message) ->
            {
                read[0] = message.buffer().getInt(message.bodyOffset());
                read[1] = message.storeTimestampMs();
            }, 1));
        }
        if (offset != read[0])
        {
            throw new RunException("offset " + offset + " has message " + read[0]);
        }
        return read[1];
    }

    private static long timeMs(final Runnable task)
    {
        final long startNs = System.nanoTime();
        task.run();
        return NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }
}
