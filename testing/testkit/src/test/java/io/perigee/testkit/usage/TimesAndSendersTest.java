package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each kind of message says when it was offered and stored, and who has sent it. */
class TimesAndSendersTest implements TransactionHandler
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String TOPIC = "orders";
    /** A name for each length of the field. */
    private static final List<String> USERS = List.of("risk", "u".repeat(16), "u".repeat(127));
    private static final int LONG_BATCH_COUNT = 40;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[20_000]);
    /** By the number in the body. */
    private final Map<Integer, Stamp> offered = new HashMap<>();
    /** Of the client that was created last. */
    private EpochMicroClock clock;
    private int messageCount;

    private record Stamp(long bornNs, String sender)
    {
        static Stamp of(final RecordView message)
        {
            return new Stamp(message.bornTimestampNs(), message.sender().toString());
        }
    }

    @PerigeeSimulation(topics = "orders:1", seeds = 3)
    void shouldKeepThemThroughDelaysTransactionsAndAFailover(final SimulatedCluster cluster)
    {
        admit(cluster);
        for (final String user : USERS)
        {
            try (PerigeeClient client = connect(user))
            {
                sendEachKind(cluster, client, user);
            }
            cluster.restart(cluster.leader());
        }

        try (PerigeeClient client = connect("risk"))
        {
            for (final Subscription subscription : List.of(all(), all().inLogOrder(), all().keys(">")))
            {
                assertRead(cluster, client, subscription);
            }
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldGiveARetryAndADeadLetterThoseOfTheOriginal(final SimulatedCluster cluster) throws Exception
    {
        admit(cluster);
        final List<MessageExt> attempts = new ArrayList<>();
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = connect("risk");
            Publisher publisher = client.addPublisher(TOPIC, 0);
            PerigeeClient operator = connect("admin");
            Admin admin = operator.admin())
        {
            publisher.awaitConnected(TIMEOUT);
            offer(cluster, "risk", 1, () -> publisher.offer(message(8)));
            assertTrue(publisher.awaitAnswers(TIMEOUT));
            final DefaultMQPushConsumer consumer = shop.newConsumer("billing", TOPIC);
            consumer.setCredentials(Path.of("admin.pem"));
            consumer.setMaxReconsumeTimes(1);

            Shop.start(consumer, (message) -> !attempts.add(message));

            cluster.await(Duration.ofMinutes(1), () -> 2 == attempts.size());
            assertEquals(Collections.nCopies(2, offered.get(1)),
                attempts.stream().map((it) -> new Stamp(it.getBornTimestampNs(), it.getSender())).toList());
            assertEquals(attempts.getLast().getStoreTimestamp(), attempts.getLast().getStoreTimestampNs() / 1_000_000);
            cluster.advance(Duration.ofSeconds(2));
            final long position = admin.searchOffset("%DLQ%billing", 0, 0).position();
            assertEquals(offered.get(1), Stamp.of(admin.messageAt(position).record()));
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldNameNoSenderWithoutACertificate(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = connect(""))
        {
            sendEachKind(cluster, client, "");
            assertRead(cluster, client, all());
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldTellAnAdminFromAUserOfThatName(final SimulatedCluster cluster)
    {
        admit(cluster);
        try (PerigeeClient client = connect("admin"))
        {
            sendEachKind(cluster, client, "admin/admin");
            assertRead(cluster, client, all());
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldSearchByTheMicrosecond(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = connect(""); Admin admin = client.admin())
        {
            sendEachKind(cluster, client, "");
            final List<Long> times = assertRead(cluster, client, all());

            for (final long timeNs : Set.copyOf(times))
            {
                final Instant time = Instant.EPOCH.plusNanos(timeNs);
                assertEquals(timeNs, admin.searchOffset(TOPIC, 0, time).storeTimestampNs());
                assertEquals(times.indexOf(timeNs), admin.searchOffset(TOPIC, 0, time).queueOffset());
                assertEquals(
                    times.lastIndexOf(timeNs) + 1, admin.searchOffset(TOPIC, 0, time.plusNanos(1)).queueOffset());
            }
        }
    }

    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        return TransactionDecision.COMMIT;
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode status)
    {
        throw new AssertionError(status);
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        return TransactionDecision.COMMIT;
    }

    private void sendEachKind(final SimulatedCluster cluster, final PerigeeClient client, final String user)
    {
        try (Publisher publisher = client.addPublisher(TOPIC, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < 20; i++)
            {
                final String tag = "t" + i / 10;
                offer(cluster, user, 1, () -> publisher.offer(message(8).tag(tag)));
            }
            offer(cluster, user, 1, () -> publisher.offer(message(8).delayMs(1_500)));
            assertTrue(publisher.awaitAnswers(TIMEOUT));
            for (final int count : List.of(3, LONG_BATCH_COUNT))
            {
                final MessageBatch batch = new MessageBatch(count * 1024);
                final Step step = new Step();
                offer(cluster, user, count, () -> publisher.offerBatch(publisher.topic(), 0, fill(batch, count)));
                assertTrue(publisher.awaitAnswers(TIMEOUT));
                Stream.generate(() -> message(500)).limit(count).forEach((it) -> step.send(publisher.topic(), 0, it));
                offer(cluster, user, count, () -> publisher.offer(step));
                assertTrue(publisher.awaitAnswers(TIMEOUT));
            }
            offer(cluster, user, 1, () -> publisher.offer(message(body.capacity())));
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
        try (TransactionPublisher sales = client.addTransactionPublisher(TOPIC, "", "shop", this))
        {
            sales.awaitConnected(TIMEOUT);
            offer(cluster, user, 1, () -> sales.prepare(message(8)));
            assertTrue(sales.awaitAnswers(TIMEOUT));
        }
    }

    /** Each offer has a microsecond of its own. It takes the last messages that were created. */
    private void offer(final SimulatedCluster cluster, final String user, final int count, final LongSupplier offer)
    {
        cluster.advance(Duration.ofNanos(3_000));
        final long bornNs = clock.microTime() * 1000;
        assertTrue(offer.getAsLong() > 0);
        for (int i = 0; i < count; i++)
        {
            offered.put(messageCount - i, new Stamp(bornNs, user));
        }
    }

    /** Returns the store times. */
    private List<Long> assertRead(
        final SimulatedCluster cluster, final PerigeeClient client, final Subscription subscription)
    {
        final Map<Integer, Stamp> read = new HashMap<>();
        final List<Long> storeTimes = new ArrayList<>();
        try (Subscriber subscriber = client.addSubscriber(subscription))
        {
            cluster.await(() -> subscriber.poll((message) ->
            {
                read.put(message.buffer().getInt(message.bodyOffset()), Stamp.of(message));
                storeTimes.add(message.storeTimestampNs());
                assertTrue(message.storeTimestampNs() >= message.bornTimestampNs());
            }, 1000) >= 0 && read.size() == offered.size());
        }

        assertEquals(offered, read);
        assertEquals(storeTimes.stream().sorted().toList(), storeTimes);
        assertTrue(storeTimes.stream().map((timeNs) -> timeNs % 1_000_000).distinct().count() > 3);
        return storeTimes;
    }

    private OutgoingMessage message(final int length)
    {
        body.putInt(0, ++messageCount);
        return new OutgoingMessage().keys(new UnsafeBuffer(new byte[]{'k'}), 0, 1).body(body, 0, length);
    }

    private MessageBatch fill(final MessageBatch batch, final int count)
    {
        Stream.generate(() -> message(500)).limit(count).forEach(batch::add);
        return batch;
    }

    private static Subscription all()
    {
        return new Subscription().topic(TOPIC).fromEarliest();
    }

    /** @param name of the certificate; empty for none. */
    private PerigeeClient connect(final String name)
    {
        final PerigeeClient client = PerigeeClient.connect(
            name.isEmpty() ? new ClientContext() : new ClientContext().credentials(Path.of(name + ".pem")));
        clock = client.context().epochMicroClock();
        return client;
    }

    private static void admit(final SimulatedCluster cluster)
    {
        final List<String> any = List.of("*");
        cluster.applyPolicy(new Policy(USERS.stream().collect(Collectors.toMap(
            (name) -> name, (name) -> new UserRules(any, any, any, List.of(), false, Quotas.NONE))),
            Quotas.NONE, Set.of()));
    }
}
