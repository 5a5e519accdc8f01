package io.perigee.perf.load;

import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordLayout;
import io.perigee.perf.process.ParentWatch;
import io.perigee.perf.process.Topology;
import io.perigee.perf.scenario.Disturbance;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronCounters;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IDLE_STRATEGY;

/**
 * Main class of the JVM with the clients of a {@link Disturbance}. It prepares their topics, prints {@code ready}, and
 * runs them until the standard input ends. It parks without work, whatever the measured threads do, because a third
 * thread that yields would affect the measurement.
 */
public final class DisturbanceProcess
{
    private static final String TOPIC = "perf-disturbance";
    private static final int BODY_LENGTH = 1024;
    private static final int POLL_LIMIT = 256;
    private static final int POLLED_TOPICS = 10;
    private static final int POLLED_QUEUES_PER_TOPIC = 1000;
    private static final long CONNECT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SCRAPE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PerigeeClient client;
    private final IdleStrategy idleStrategy;
    private long read;

    private DisturbanceProcess(final LoadSettings settings)
    {
        final AeronClientContext aeronContext = new AeronClientContext().set(CHANNEL, ChannelPreference.IPC);
        aeronContext.driver().set(IDLE_STRATEGY, settings.get(LoadKey.IDLE));
        client = PerigeeClient.connect(new ClientContext()
            .nameServers(settings.get(LoadKey.NAMESERVER))
            .clientId("perf-disturbance-" + ProcessHandle.current().pid())
            .aeronContext(aeronContext));
        idleStrategy = new Waiter(WaitPlan.BACKOFF);
    }

    /**
     * Run the clients.
     *
     * @param args settings file of the run.
     */
    public static void main(final String[] args)
    {
        ParentWatch.start();
        final LoadSettings settings = LoadSettings.read(Path.of(args[0]));
        final DisturbanceProcess process = new DisturbanceProcess(settings);
        switch (settings.get(LoadKey.DURING))
        {
            case CONNECTS -> process.connectAndLeave();
            case POLLS -> process.holdLongPolls();
            case SCRAPES, SCRAPES_READY -> process.lagAndScrape(settings);
            default -> process.fillAndReplay(settings);
        }
    }

    private void connectAndLeave()
    {
        createTopic(TOPIC, 1);
        System.out.println("ready");
        for (long nextNs = System.nanoTime(); ; nextNs += CONNECT_INTERVAL_NS)
        {
            LockSupport.parkNanos(nextNs - System.nanoTime());
            try (Publisher publisher = client.addPublisher(TOPIC, 0))
            {
                publisher.awaitConnected(TIMEOUT);
            }
        }
    }

    private void holdLongPolls()
    {
        final List<Subscriber> subscribers = new ArrayList<>();
        for (int i = 0; i < POLLED_TOPICS; i++)
        {
            createTopic(TOPIC + i, POLLED_QUEUES_PER_TOPIC);
            subscribers.add(client.addSubscriber(new Subscription().topic(TOPIC + i)));
        }
        while (!subscribers.stream().allMatch(Subscriber::isConnected))
        {
            poll(subscribers);
        }
        System.out.println("ready");
        while (true)
        {
            poll(subscribers);
        }
    }

    private void lagAndScrape(final LoadSettings settings)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[1]);
        for (int i = 0; i < POLLED_TOPICS; i++)
        {
            createTopic(TOPIC + i, POLLED_QUEUES_PER_TOPIC);
            try (Publisher publisher = client.addPublisher(TOPIC + i, 0))
            {
                publisher.awaitConnected(TIMEOUT);
                for (int queueId = 0; queueId < POLLED_QUEUES_PER_TOPIC; queueId++)
                {
                    while (publisher.offer(queueId, body, 0, 1) < 0)
                    {
                        idleStrategy.idle(publisher.poll());
                    }
                }
                publisher.awaitAnswers(TIMEOUT);
            }
        }
        try (Subscriber subscriber = client.addSubscriber(new Subscription().group(TOPIC).topic(TOPIC + 0)))
        {
            subscriber.awaitConnected(TIMEOUT);
        }
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            for (int i = 0; i < POLLED_TOPICS; i++)
            {
                admin.resetOffsets(TOPIC, TOPIC + i, 0);
            }
            final BrokerAddress broker = admin.brokers().get(0).address();
            awaitCheckpoint(broker.driverDirectory());
            System.out.println("ready");
            long nextNs = System.nanoTime();
            while (Disturbance.SCRAPES == settings.get(LoadKey.DURING))
            {
                System.out.println("scraped " + scrape(broker.requestPort()) + " bytes");
                nextNs += SCRAPE_INTERVAL_NS;
                LockSupport.parkNanos(nextNs - System.nanoTime());
            }
        }
        ParentWatch.awaitEndOfInput();
    }

    /** The first checkpoint creates and forces the files of all queues, which disturbs more than any scrape. */
    private static void awaitCheckpoint(final String driverDirectory)
    {
        final long position = AeronCounters.watch(driverDirectory, BrokerCounters.TYPE_APPEND).getAsLong();
        final LongSupplier checkpoint = AeronCounters.watch(driverDirectory, BrokerCounters.TYPE_CHECKPOINT);
        while (checkpoint.getAsLong() < position)
        {
            LockSupport.parkNanos(CONNECT_INTERVAL_NS);
        }
    }

    private static long scrape(final int port)
    {
        try (InputStream in = URI.create("http://" + Topology.HOST + ":" + port + "/metrics").toURL().openStream())
        {
            return in.transferTo(OutputStream.nullOutputStream());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void poll(final List<Subscriber> subscribers)
    {
        int workCount = 0;
        for (final Subscriber subscriber : subscribers)
        {
            workCount += subscriber.poll((message) -> read++, POLL_LIMIT);
        }
        idleStrategy.idle(workCount);
    }

    private void createTopic(final String name, final int queueCount)
    {
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.createTopic(name, queueCount);
        }
    }

    private void fillAndReplay(final LoadSettings settings)
    {
        final long messages = settings.get(LoadKey.REPLAY_BYTES) / RecordLayout.recordLength(BODY_LENGTH);
        fill(messages);
        System.out.println("ready");
        while (Disturbance.REPLAY == settings.get(LoadKey.DURING))
        {
            replay(messages);
            System.out.println("read " + read + " messages");
        }
        ParentWatch.awaitEndOfInput();
    }

    private void fill(final long messages)
    {
        final long present;
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.createTopic(TOPIC, 1);
            present = admin.queueOffsets(TOPIC, 0).maxOffset();
        }
        if (present >= messages)
        {
            return;
        }

        try (Publisher publisher = client.addPublisher(TOPIC, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
            for (long sent = present; sent < messages; sent++)
            {
                body.putLong(0, sent);
                while (publisher.offer(body, 0, BODY_LENGTH) < 0)
                {
                    idleStrategy.idle(publisher.poll());
                }
            }
            while (publisher.inFlight() > 0)
            {
                idleStrategy.idle(publisher.poll());
            }
        }
    }

    private void replay(final long messages)
    {
        final String newGroup = "perf-" + ProcessHandle.current().pid() + "-" + read;
        try (Subscriber subscriber = client.addSubscriber(
            new Subscription().group(newGroup).commitsDelivered(true).topic(TOPIC).fromEarliest()))
        {
            subscriber.awaitConnected(TIMEOUT);
            final long end = read + messages;
            while (read < end)
            {
                idleStrategy.idle(subscriber.poll((message) -> read++, POLL_LIMIT));
            }
        }
    }
}
