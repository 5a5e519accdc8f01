package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

import static io.perigee.client.ClientFixture.body;
import static io.perigee.client.ClientFixture.bytes;
import static io.perigee.client.TransactionDecision.COMMIT;
import static io.perigee.client.TransactionDecision.ROLLBACK;
import static io.perigee.client.TransactionDecision.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Producers and brokers die, hang and lose each other. A consumer must get the message of each transaction that is
 * committed locally once, and no other. Segments are short, so half messages are moved and read from the disk.
 */
class TransactionSimulationTest
{
    private static final String TIMEOUT = "perigee.broker.transaction.timeout=700ms";
    private static final String INTERVAL = "perigee.broker.transaction.check.interval=400ms";
    private static final String CHECKS = "perigee.broker.transaction.max.checks=1000";
    private static final String SEGMENT = "perigee.journal.segment.length=64k";
    private static final String MESSAGE = "perigee.broker.max.message.length=8k";
    private static final String ATTRIBUTES = "perigee.broker.max.attributes.length=1k";
    private static final String SNAPSHOTS = "perigee.broker.checkpoint.length=128k";
    private static final int FAULTS = 12;
    private static final int MAX_PAUSE_MS = 1_200;
    private static final int MAX_GAP_MS = 20;

    /** The local transactions, by their numbers. The first decision stays. */
    private final Map<Integer, TransactionDecision> ledger = new HashMap<>();
    private final Set<Integer> delivered = new TreeSet<>();
    private final List<Producer> producers = new ArrayList<>();
    private SimulatedCluster cluster;
    private RandomGenerator random;
    private int count;
    private int checks;
    private boolean isWithholding;

    @PerigeeSimulation(
        topics = "orders", seeds = 6, settings = {TIMEOUT, INTERVAL, CHECKS, SEGMENT, MESSAGE, ATTRIBUTES, SNAPSHOTS})
    void shouldGiveEachTransactionOneOutcomeInARaftGroup(final SimulatedCluster simulated)
    {
        run(simulated);
    }

    @PerigeeSimulation(
        topics = "orders", replicas = 1, seeds = 2,
        settings = {TIMEOUT, INTERVAL, CHECKS, SEGMENT, MESSAGE, ATTRIBUTES, SNAPSHOTS})
    void shouldGiveEachTransactionOneOutcomeAtOneBroker(final SimulatedCluster simulated)
    {
        run(simulated);
    }

    @PerigeeSimulation(topics = "orders", seeds = 3, settings = {TIMEOUT, INTERVAL, CHECKS})
    void shouldCommitAgainAtALeaderThatHasLostItsCommit(final SimulatedCluster simulated)
    {
        cluster = simulated;
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            final Producer dying = new Producer();
            isWithholding = true;
            random = cluster.random();
            cluster.await(dying.publisher::isConnected);
            dying.prepare(1);
            cluster.await(() -> !ledger.isEmpty());
            final long id = admin.listTransactions("", 1).get(0).id();
            final Node first = cluster.leader();
            cluster.members().stream().filter((other) -> first != other)
                .forEach((other) -> cluster.partition(first, other));
            dying.publisher.commit(id);
            cluster.advance(Duration.ofMillis(50));
            cluster.kill(cluster.node(dying.client));
            cluster.advance(Duration.ofSeconds(5));
            cluster.heal();
            cluster.advance(Duration.ofSeconds(5));
            while (first != cluster.leader())
            {
                final Node other = cluster.leader();
                cluster.kill(other);
                cluster.advance(Duration.ofSeconds(3));
                cluster.restart(other);
                cluster.advance(Duration.ofSeconds(5));
            }

            try (Admin later = client.admin())
            {
                assertEquals(1, later.listTransactions("", 10).size());
                later.endTransaction(id, true);
                assertEquals(1, later.queueOffsets("orders", 1).maxOffset());
            }
        }
    }

    private void run(final SimulatedCluster simulated)
    {
        cluster = simulated;
        random = cluster.random();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders").fromEarliest()))
        {
            cluster.poll(client, () -> subscriber.poll(this::onMessage, 100));
            producers.addAll(List.of(new Producer(), new Producer()));
            while (ledger.isEmpty())
            {
                transact();
            }
            for (int i = 0; i < FAULTS; i++)
            {
                disturb();
                transact();
            }
            cluster.advance(Duration.ofSeconds(30));

            try (Admin admin = client.admin())
            {
                assertEquals(List.of(), admin.listTransactions("", 10));
            }
            assertEquals(ledger.keySet().stream().filter((number) -> COMMIT == ledger.get(number))
                .collect(Collectors.toCollection(TreeSet::new)), delivered);
            assertTrue(delivered.size() > 100 && checks > 20, delivered.size() + " delivered, " + checks + " checks");
        }
        finally
        {
            producers.forEach(Producer::close);
        }
    }

    private void disturb()
    {
        final Node leader = cluster.leader();
        switch (random.nextInt(5))
        {
            case 0 ->
            {
                cluster.kill(cluster.node(producers.remove(random.nextInt(producers.size())).client));
                producers.add(new Producer());
            }
            case 1 ->
            {
                cluster.kill(leader);
                transact();
                cluster.restart(leader);
            }
            case 2 ->
            {
                cluster.pause(leader);
                transact();
                cluster.resume(leader);
            }
            default ->
            {
                // It appends half messages and ends that are cut, and often leads again later.
                cluster.members().stream().filter((other) -> leader != other)
                    .forEach((other) -> cluster.partition(leader, other));
                transact();
                cluster.heal();
            }
        }
    }

    private void transact()
    {
        for (int leftMs = random.nextInt(MAX_PAUSE_MS); leftMs > 0; leftMs -= MAX_GAP_MS / 2)
        {
            producers.get(random.nextInt(producers.size())).prepare(count++);
            cluster.advance(Duration.ofMillis(random.nextInt(MAX_GAP_MS)));
        }
    }

    private void onMessage(final RecordView message)
    {
        final int number = number(message);
        assertEquals(COMMIT, ledger.get(number), "delivered " + number);
        assertTrue(delivered.add(number), "doubled " + number);
    }

    private static String text(final int number)
    {
        return number + " " + "x".repeat(number * 977 % 5_000);
    }

    private static int number(final RecordView message)
    {
        final int number = Integer.parseInt(body(message).split(" ")[0]);
        assertEquals(text(number), body(message));

        return number;
    }

    private final class Producer implements TransactionHandler
    {
        private final PerigeeClient client = PerigeeClient.connect(new ClientContext());
        private final TransactionPublisher publisher = client.addTransactionPublisher("orders", "", "shop", this);
        private final Map<Long, Integer> numbers = new HashMap<>();

        Producer()
        {
            cluster.poll(client, publisher::poll);
        }

        @Override
        public TransactionDecision onPrepared(final long sequence, final long transactionId)
        {
            return answer(numbers.remove(sequence), 0 == random.nextInt(4) ? ROLLBACK : COMMIT);
        }

        @Override
        public void onFailure(final long sequence, final ErrorCode status)
        {
            numbers.remove(sequence);
        }

        @Override
        public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
        {
            checks++;
            return answer(number(message), ROLLBACK);
        }

        @Override
        public void onEnded(final long transactionId, final boolean isCommit, final ErrorCode status)
        {
            assertEquals(ErrorCode.OK, status);
        }

        void prepare(final int number)
        {
            final String text = text(number);
            numbers.put(publisher.prepare(number % 4, bytes(text), 0, text.length()), number);
        }

        void close()
        {
            publisher.close();
            client.close();
        }

        /** Some transactions stay open for many checks. */
        private TransactionDecision answer(final int number, final TransactionDecision wanted)
        {
            ledger.putIfAbsent(number, wanted);
            return isWithholding || random.nextInt(10) < (0 == number % 50 ? 9 : 2) ? UNKNOWN : ledger.get(number);
        }
    }
}
