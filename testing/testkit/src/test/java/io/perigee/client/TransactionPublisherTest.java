package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import static io.perigee.client.ClientFixture.TIMEOUT;
import static io.perigee.client.ClientFixture.assertCode;
import static io.perigee.client.ClientFixture.body;
import static io.perigee.client.ClientFixture.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TransactionPublisherTest implements TransactionHandler
{
    private final List<String> events = new ArrayList<>();
    private final List<Long> ids = new ArrayList<>();
    private Supplier<TransactionDecision> decision = () -> TransactionDecision.UNKNOWN;

    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        ids.add(transactionId);
        return decision.get();
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode status)
    {
        events.add("failure " + status);
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        events.add("check " + transaction.checkCount() + " of " + transaction.group() + " for " + transaction.topic() +
            "/" + transaction.queueId() + ": " + body(message).length());
        return decision.get();
    }

    @Override
    public void onEnded(final long transactionId, final boolean isCommit, final ErrorCode status)
    {
        events.add((isCommit ? "commit " : "rollback ") + ids.indexOf(transactionId) + " " + status);
    }

    @PerigeeSimulation(topics = "orders", brokers = 3)
    void shouldEndTransactionsByTheirIds(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "b1", "shop", this);
            TransactionPublisher bank = client.addTransactionPublisher("orders", "b1", "bank", this))
        {
            assertEquals(Publisher.NOT_CONNECTED, prepare(shop, 0, "early"));
            assertFalse(shop.commit(1));
            shop.awaitConnected(TIMEOUT);
            bank.awaitConnected(TIMEOUT);
            assertEquals(Publisher.QUEUE_NOT_FOUND, prepare(shop, 4, "nowhere"));
            assertEquals(Publisher.QUEUE_NOT_FOUND, prepare(shop, -1, "nowhere"));
            assertThrows(IllegalArgumentException.class, () -> shop.commit(0));
            assertTrue(prepare(shop, 1, "a") > 0 && prepare(shop, 1, "b") > 0 && shop.awaitAnswers(TIMEOUT));

            assertTrue(bank.commit(ids.get(1)) && !bank.awaitAnswers(TIMEOUT));
            assertTrue(shop.commit(ids.get(0)) && shop.rollback(ids.get(0)) && shop.commit(ids.get(0)));
            assertTrue(shop.rollback(ids.get(1)) && shop.commit(ids.get(1)) && !shop.awaitAnswers(TIMEOUT));

            assertEquals(List.of("commit 1 TRANSACTION_OF_OTHER_GROUP", "commit 0 OK", "rollback 0 TRANSACTION_ENDED",
                "commit 0 OK", "rollback 1 OK", "commit 1 TRANSACTION_ENDED"), events);
            try (Admin admin = client.admin("b1"))
            {
                assertEquals(1, admin.queueOffsets("orders", 1).maxOffset());
            }
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldPrepareAReusedMessageInTheQueueOfEachKey()
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this);
            Admin admin = client.admin())
        {
            shop.awaitConnected(TIMEOUT);
            decision = () -> TransactionDecision.COMMIT;
            final OutgoingMessage message = new OutgoingMessage().queueByKey();
            for (final String key : List.of("a", "b"))
            {
                final UnsafeBuffer bytes = new UnsafeBuffer(key.getBytes());
                assertTrue(shop.prepare(message.keys(bytes, 0, 1).body(bytes, 0, 1)) > 0 && shop.awaitAnswers(TIMEOUT));
                assertEquals(1, admin.queueOffsets("orders", KeyQueues.indexOf(key, shop.queueCount())).maxOffset());
            }
        }
    }

    @PerigeeSimulation(topics = "uat%orders")
    void shouldCheckALargeMessageInANamespaceAtTheNextLeader(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().set(ClientContext.NAMESPACE, "uat"));
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this))
        {
            shop.awaitConnected(TIMEOUT);
            assertTrue(prepare(shop, 2, "x".repeat(400_000)) > 0 && shop.awaitAnswers(TIMEOUT));
            cluster.poll(client, shop::poll);
            cluster.kill(cluster.leader());
            cluster.await(() -> 1 == events.size());
            decision = () -> TransactionDecision.COMMIT;
            cluster.await(() -> 3 == events.size());

            assertEquals(List.of("check 1 of shop for orders/2: 400000", "check 2 of shop for orders/2: 400000",
                "commit 0 OK"), events);
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldAnswerManyChecksInAFewPolls(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this))
        {
            shop.awaitConnected(TIMEOUT);
            for (int i = 0; i < 200; i++)
            {
                assertTrue(prepare(shop, 0, "x".repeat(0 == i % 50 ? 5_000 : 1)) > 0 && shop.awaitAnswers(TIMEOUT));
            }
            decision = () -> TransactionDecision.COMMIT;

            // The checks are due after 12 polls.
            for (int i = 0; i < 30; i++)
            {
                cluster.advance(Duration.ofMillis(500));
                shop.poll();
            }

            assertEquals(200, events.stream().filter((event) -> event.endsWith(" OK")).distinct().count());
            assertEquals(400, events.size());
        }
    }

    @PerigeeSimulation(topics = "prices")
    void shouldRefuseAHalfMessageForATopicWithLastValues(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin();
            TransactionPublisher shop = client.addTransactionPublisher("prices", "", "shop", this))
        {
            admin.keepLastValues("prices", 10, 0);
            shop.awaitConnected(TIMEOUT);
            assertTrue(prepare(shop, 0, "a") > 0 && !shop.awaitAnswers(TIMEOUT));

            assertEquals(List.of("failure VALUE_DEFERRED"), events);
            assertEquals(List.of(), admin.listTransactions("", 10));
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldLeaveATransactionOpenIfItsHandlerThrows(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this))
        {
            shop.awaitConnected(TIMEOUT);
            decision = () ->
            {
                throw new IllegalStateException("the database is away");
            };
            prepare(shop, 0, "a");
            assertThrows(IllegalStateException.class, () -> shop.awaitAnswers(TIMEOUT));
            decision = () -> TransactionDecision.ROLLBACK;
            cluster.poll(client, shop::poll);
            cluster.advance(Duration.ofHours(1));

            assertEquals(List.of("check 1 of shop for orders/0: 1", "rollback 0 OK"), events);
        }
    }

    @PerigeeSimulation(topics = "orders", settings = "perigee.broker.max.transactions=200")
    void shouldListShowAndEndTransactionsAsAnOperator(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this);
            Admin admin = client.admin())
        {
            shop.awaitConnected(TIMEOUT);
            for (int i = 0; i <= 100; i++)
            {
                assertTrue(prepare(shop, 0, i + "x".repeat(2000)) > 0);
                assertEquals(i < 100, shop.awaitAnswers(TIMEOUT));
            }
            assertEquals(List.of("failure TOO_MANY_TRANSACTIONS"), events);
            assertEquals(ids, admin.listTransactions("", 1000).stream().map(TransactionInfo::id).toList());
            assertEquals(30, admin.listTransactions("shop", 30).size());
            assertEquals(List.of(), admin.listTransactions("bank", 30));
            assertEquals(7 + "x".repeat(2000), body(admin.halfMessage(ids.get(7)).record()));
            assertEquals("orders", admin.halfMessage(ids.get(7)).topic());

            admin.endTransaction(ids.get(7), true);
            assertCode(ErrorCode.TRANSACTION_ENDED, () -> admin.endTransaction(ids.get(7), false));
            assertCode(ErrorCode.TRANSACTION_NOT_FOUND, () -> admin.halfMessage(1));
            assertEquals(1, admin.queueOffsets("orders", 0).maxOffset());
        }
    }

    @PerigeeSimulation(topics = "orders")
    void shouldCommitIntoAnotherQueueIfItsOwnIsBeingRemoved(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this);
            Admin admin = client.admin())
        {
            shop.awaitConnected(TIMEOUT);
            assertTrue(prepare(shop, 2, "a") > 0 && prepare(shop, 3, "b") > 0 && shop.awaitAnswers(TIMEOUT));

            admin.alterTopic("orders", 0, 2, Admin.UNCHANGED);
            admin.endTransaction(ids.get(0), true);
            admin.alterTopic("orders", 2, 0, Admin.UNCHANGED);
            admin.endTransaction(ids.get(1), true);

            assertEquals(1, admin.queueOffsets("orders", 0).maxOffset());
            assertEquals(1, admin.queueOffsets("orders", 1).maxOffset());
        }
    }

    /** The first messages must be read from the disk. */
    @PerigeeSimulation(topics = "orders", settings = {
        "perigee.journal.segment.length=1m", "perigee.broker.max.message.length=64k" })
    void shouldEndManyTransactionsQuicklyAndInOrder(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            TransactionPublisher shop = client.addTransactionPublisher("orders", "", "shop", this);
            Admin admin = client.admin())
        {
            shop.awaitConnected(TIMEOUT);
            final List<String> bodies =
                IntStream.range(0, 600).mapToObj((i) -> i + " ".repeat(i < 60 ? 30_000 : 0)).toList();
            bodies.forEach((text) -> assertTrue(prepare(shop, 0, text) > 0 && shop.awaitAnswers(TIMEOUT)));

            final Instant start = cluster.now();
            admin.endTransactions(ids.subList(0, 500), true);
            admin.endTransactions(ids.subList(500, 600), false);
            assertTrue(cluster.now().isBefore(start.plusSeconds(1)), () -> start + " to " + cluster.now());

            assertEquals(List.of(), admin.listTransactions("shop", 1));
            assertEquals(500, admin.queueOffsets("orders", 0).maxOffset());
            for (int i = 0; i < 500; i++)
            {
                assertEquals(bodies.get(i), body(admin.messageAt(admin.locate(1, 0, i).position()).record()));
            }
            assertCode(ErrorCode.TRANSACTION_ENDED, () -> admin.endTransactions(ids.subList(400, 600), true));
        }
    }

    private static long prepare(final TransactionPublisher publisher, final int queueId, final String text)
    {
        return publisher.prepare(queueId, bytes(text), 0, text.length());
    }
}
