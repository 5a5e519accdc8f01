package io.perigee.client;

import io.perigee.client.ServiceInstance.Role;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ServiceNames;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Services at Raft groups, at several brokers, and under a policy. */
class ServiceClusterTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String MESSAGE = "perigee.broker.max.message.length=64k";
    private static final String SEGMENT = "perigee.journal.segment.length=1m";
    private static final String CHECKPOINT = "perigee.broker.checkpoint.length=1m";
    private static final String RETENTION = "perigee.journal.retention.time=3s";

    private final List<PerigeeClient> clients = new ArrayList<>();

    @AfterEach
    void close()
    {
        clients.forEach(PerigeeClient::close);
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" }, seeds = 2)
    void shouldSurviveTheLeaderAndTheActiveInstance(final SimulatedCluster cluster)
    {
        final List<ServiceInstance> instances = List.of(start(null, ""), start(null, ""));
        cluster.poll(clients.get(0), instances.get(0)::poll);
        cluster.poll(clients.get(1), instances.get(1)::poll);
        final PerigeeClient user = connect(null);
        final Publisher orders = user.addIdempotentPublisher("orders", "", 0);
        final Subscriber subscriber = user.addSubscriber(new Subscription().topic("fills"));
        final List<String> fills = new ArrayList<>();
        cluster.poll(user, () -> orders.poll() + subscriber.poll((fill) -> fills.add(ClientFixture.body(fill)), 10));

        for (int i = 0; i < 300; i++)
        {
            cluster.await(TIMEOUT, () -> orders.offer(ClientFixture.bytes("x"), 0, 1) > 0);
            cluster.advance(Duration.ofMillis(2));
            if (100 == i)
            {
                cluster.kill(cluster.leader());
            }
            else if (250 == i)
            {
                cluster.kill(cluster.node(clients.get(Role.ACTIVE == instances.get(0).role() ? 0 : 1)));
            }
        }
        cluster.await(TIMEOUT, () -> fills.size() >= 300);
        assertEquals(IntStream.rangeClosed(1, 300).mapToObj((i) -> i + "x").toList(), fills);
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" }, brokers = 3, replicas = 1)
    void shouldNeedTheNameOfOneOfSeveralBrokers()
    {
        ClientFixture.assertCode(ErrorCode.BROKER_NOT_NAMED, () -> start(null, ""));
        assertEquals(Role.STANDBY, start(null, "b2").role());
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" }, replicas = 1)
    void shouldNameMissingRights(final SimulatedCluster cluster)
    {
        final Path user = Path.of("risk.pem");
        grant(cluster, List.of("orders"), List.of());
        Stream.of("ticks", "snapshots", "progress")
            .forEach((topic) -> assertDenied("'read' for counter%" + topic, () -> start(user, "")));
        grant(cluster, List.of("orders", "counter%*"), List.of("counter%*"));
        assertDenied("run 'perigee topics create counter%ticks --queues 1' there once, then " +
            "'perigee topics create counter%snapshots --queues 1', then " +
            "'perigee topics create counter%progress --queues 2'", () -> start(user, ""));

        start(null, "").close();
        final Publisher orders = connect(null).addPublisher("orders", 0);
        orders.awaitConnected(TIMEOUT);
        orders.offer(ClientFixture.bytes("x"), 0, 1);
        final ServiceInstance instance = start(user, "");
        cluster.poll(clients.get(clients.size() - 1), instance::poll);
        cluster.await(TIMEOUT, () -> ErrorCode.ACCESS_DENIED == instance.fault());

        grant(cluster, List.of("orders", "counter%*"), List.of("counter%*", "fills"));
        cluster.await(TIMEOUT, () -> Role.ACTIVE == instance.role() && ErrorCode.OK == instance.fault());
    }

    @PerigeeSimulation(topics = { "orders:2", "fills:1", "other:1" }, seeds = 2, settings = {
        MESSAGE, SEGMENT, CHECKPOINT, RETENTION })
    void shouldKeepTheStateOfAKilledServicePastRetentionAndElections(final SimulatedCluster cluster)
    {
        final PerigeeClient user = runAndKill(cluster);
        for (int i = 0; i < 3; i++)
        {
            outlastSnapshot(cluster, user);
            final Node leader = cluster.leader();
            cluster.kill(leader);
            cluster.advance(Duration.ofSeconds(2));
            cluster.restart(leader);
        }

        send(cluster, user, "orders", 1, "c");
        final ServiceInstance next = start(null, "");
        cluster.poll(clients.get(2), next::poll);
        final Subscriber fills = user.addSubscriber(new Subscription().topic("fills"));
        cluster.await(
            TIMEOUT, () -> fills.poll((fill) -> assertEquals("3c", ClientFixture.body(fill)), 1) > 0);
    }

    @PerigeeSimulation(topics = { "orders:2", "fills:1", "other:1" }, settings = {
        MESSAGE, SEGMENT, CHECKPOINT, RETENTION })
    void shouldSkipAnExpiredInputAlsoIfTheLeaderChangesAfterTheRequest(final SimulatedCluster cluster)
    {
        final PerigeeClient user = runAndKill(cluster);
        send(cluster, user, "orders", 0, "missed");
        outlastSnapshot(cluster, user);
        ClientFixture.assertCode(ErrorCode.BOOKMARK_EXPIRED, () -> start(null, ""));

        send(cluster, user, "counter%progress", ServiceNames.MANIFEST_QUEUE, ServiceNames.SKIP_REQUEST);
        cluster.kill(cluster.leader());
        send(cluster, user, "orders", 1, "c");
        cluster.advance(Duration.ofSeconds(1));
        final ServiceInstance next = start(null, "");
        cluster.poll(clients.get(3), next::poll);
        final Subscriber fills = user.addSubscriber(new Subscription().topic("fills"));
        cluster.await(TIMEOUT, () -> fills.poll((fill) -> assertEquals("3c", ClientFixture.body(fill)), 1) > 0);
    }

    @PerigeeSimulation(topics = { "orders:2", "fills:1", "other:1" }, replicas = 1, settings = {
        MESSAGE, SEGMENT, CHECKPOINT, RETENTION })
    void shouldHoldTheInputsThatAReaderOfTheSnapshotsMustNotGet(final SimulatedCluster cluster)
    {
        grant(cluster, List.of("counter%*"), List.of());
        final PerigeeClient user = runAndKill(cluster);
        try (Admin admin = user.admin("b0").timeout(TIMEOUT))
        {
            for (int i = 0; i < 70; i++)
            {
                send(cluster, user, "other", 0, "x".repeat(60_000));
                cluster.advance(Duration.ofMillis(200));
            }
            assertTrue(admin.queueOffsets("counter%snapshots", 0).maxOffset() > 1, "no move has begun");
            assertEquals(1, admin.queueOffsets("counter%progress", 1).maxOffset());
        }

        grant(cluster, List.of(), List.of());
        outlastSnapshot(cluster, user);
        send(cluster, user, "orders", 1, "c");
        final ServiceInstance next = start(null, "");
        cluster.poll(clients.get(2), next::poll);
        final Subscriber fills = user.addSubscriber(new Subscription().topic("fills"));
        cluster.await(TIMEOUT, () -> fills.poll((fill) -> assertEquals("3c", ClientFixture.body(fill)), 1) > 0);
    }

    @PerigeeSimulation(topics = { "orders:2", "fills:1", "other:1" }, replicas = 1, settings = {
        MESSAGE, SEGMENT, CHECKPOINT, RETENTION })
    void shouldCopyNoInputsToWhereAUserWithoutTheRightCouldReadThem(final SimulatedCluster cluster)
    {
        grant(cluster, List.of("counter%*"), List.of("counter%*"));
        final PerigeeClient user = runAndKill(cluster);
        outlastSnapshot(cluster, user);

        ClientFixture.assertCode(ErrorCode.BOOKMARK_EXPIRED, () -> start(null, ""));
    }

    /** Returns another client. */
    private PerigeeClient runAndKill(final SimulatedCluster cluster)
    {
        final ServiceInstance first = start(null, "");
        cluster.poll(clients.get(0), first::poll);
        final PerigeeClient user = connect(null);
        send(cluster, user, "orders", 1, "a");
        send(cluster, user, "orders", 0, "b");
        cluster.advance(Duration.ofSeconds(1));
        assertTrue(first.isConfirmed());
        cluster.kill(cluster.node(clients.get(0)));

        return user;
    }

    /** Send to another topic until retention has removed the chunks that are stored now. */
    private static void outlastSnapshot(final SimulatedCluster cluster, final PerigeeClient user)
    {
        try (Admin admin = user.admin("b0").timeout(TIMEOUT))
        {
            final long end = admin.queueOffsets("counter%snapshots", 0).maxOffset();
            for (int i = 0; admin.queueOffsets("counter%snapshots", 0).minOffset() < end; i++)
            {
                assertTrue(i < 1_000, "retention does not go on");
                send(cluster, user, "other", 0, "x".repeat(60_000));
                cluster.advance(Duration.ofMillis(200));
            }
        }
    }

    private static void send(
        final SimulatedCluster cluster, final PerigeeClient user, final String topic, final int id, final String text)
    {
        try (Publisher publisher = user.addIdempotentPublisher(topic, "", id))
        {
            cluster.await(TIMEOUT,
                () -> publisher.poll() >= 0 && publisher.offer(ClientFixture.bytes(text), 0, text.length()) > 0);
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
    }

    private static void grant(final SimulatedCluster cluster, final List<String> read, final List<String> write)
    {
        final UserRules rules = new UserRules(read, write, List.of(), List.of(), false, Quotas.NONE);
        cluster.applyPolicy(new Policy(Map.of("risk", rules), Quotas.NONE, Set.of()));
    }

    private static void assertDenied(final String part, final Executable call)
    {
        final String text = ClientFixture.assertCode(ErrorCode.ACCESS_DENIED, call).getMessage();
        assertTrue(text.contains(part), text);
    }

    private PerigeeClient connect(final Path credentials)
    {
        clients.add(PerigeeClient.connect(new ClientContext().credentials(credentials)));
        return clients.get(clients.size() - 1);
    }

    private ServiceInstance start(final Path credentials, final String broker)
    {
        final ServiceInstance instance = connect(credentials)
            .addService("counter", new Subscription().broker(broker).topic("orders"), new CountingService());
        instance.awaitReady(TIMEOUT);
        return instance;
    }
}
