package io.perigee.client;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The list of clients, and their own counters, in simulated clusters. */
class ClientListTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SAMPLES = Duration.ofSeconds(4);
    private static final MessageHandler IGNORE = (message) -> {};

    private final List<PerigeeClient> clients = new ArrayList<>();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[100]);
    private SimulatedCluster cluster;
    private PerigeeClient operator;

    @BeforeEach
    void connectOperator(final SimulatedCluster simulated)
    {
        cluster = simulated;
        operator = connect("operator");
    }

    @AfterEach
    void close()
    {
        clients.forEach(PerigeeClient::close);
    }

    @PerigeeSimulation(topics = { "orders:2", "fills:1", "unused:1" })
    void shouldShowWhatEachClientWritesAndReadsWithItsRates()
    {
        final PerigeeClient feed = connect("feed");
        final Publisher publisher = feed.addPublisher("orders", 0);
        final PublishedTopic fills = publisher.addTopic("fills");
        publisher.addTopic("unused");
        publisher.awaitConnected(TIMEOUT);
        cluster.poll(feed, publisher::poll);
        final Subscriber screen = subscribe("screen", new Subscription().topic("orders"), () -> 100);
        subscribe("risk", new Subscription().topic("orders").topic("fills").group("g"), () -> 100);
        cluster.await(TIMEOUT, screen::isConnected);
        for (int i = 0; i < 300; i++)
        {
            // Both sends of a round are one run.
            publisher.offer(body, 0, 100);
            publisher.offer(new OutgoingMessage().topic(fills).body(body, 0, 100));
            cluster.advance(Duration.ofMillis(10));
        }

        final ClientInfo writer = find("feed");
        assertEquals(List.of("fills", "orders"), writer.writes());
        assertEquals(600, writer.traffic().written());
        assertEquals(200, writer.traffic().writtenPerSecond(), 50);
        final ClientInfo reader = find("screen");
        assertEquals(List.of(List.of("orders"), List.of(), List.of()),
            List.of(reader.reads(), reader.writes(), reader.groups()));
        assertEquals(300, reader.traffic().read());
        assertEquals(100, reader.traffic().readPerSecond(), 25);
        assertEquals(List.of("g"), find("risk").groups());
        assertEquals(List.of("feed", "risk"), names(list("fills")));
        assertEquals(List.of(), list("unused"));
        assertEquals(List.of(), list("missing"));
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldListTheSlowestFirstAlsoWhileAllMessagesFitTheirCredit()
    {
        final MutableInteger limit = new MutableInteger();
        final Subscription orders = new Subscription().topic("orders");
        subscribe("a-quick", orders.copy(), () -> 100);
        final Subscriber half = subscribe("half", orders.copy(), () -> 0);
        subscribe("stopped", orders.copy(), limit::get);
        subscribe("in-log-order", orders.copy().inLogOrder(), limit::get);
        subscribe("small-credit", orders.copy().creditBytes(4096), limit::get);
        send(200);
        cluster.await(TIMEOUT, () -> 0 == half.poll(IGNORE, 50 - (int)half.nextOffset(1, 0)) &&
            50 == half.nextOffset(1, 0));
        cluster.advance(SAMPLES);

        assertEquals(List.of(200L, 200L, 150L, 0L), Stream.of("stopped", "small-credit", "half", "a-quick")
            .map((name) -> find(name).traffic().lag()).toList());
        assertTrue(find("in-log-order").traffic().lagBytes() > 200 * 100);
        assertEquals(List.of("small-credit", "stopped", "half", "a-quick"), names(list("orders")).stream()
            .filter((name) -> !name.matches("in-log-order|feed")).toList());

        limit.set(100);
        cluster.advance(SAMPLES);
        assertEquals(List.of("half"), names(list("").stream().filter((client) -> client.backlog() > 0).toList()));
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldKeepTheLagOfASlowReaderForLongerThanALongPoll()
    {
        subscribe("slow", new Subscription().topic("orders"), () -> 0);
        subscribe("slow-in-log-order", new Subscription().topic("orders").inLogOrder(), () -> 0);
        send(20);
        cluster.advance(Duration.ofSeconds(40));
        send(5);
        cluster.advance(SAMPLES);

        assertEquals(25, find("slow").traffic().lag());
        assertTrue(find("slow-in-log-order").traffic().lagBytes() > 25 * 100);
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldShowTheRateAtWhichASlowReaderHandlesItsMessages()
    {
        final Subscriber slow = subscribe("slow", new Subscription().topic("orders"), () -> 0);
        final ClientCounters counters = clients.get(1).counters();
        send(500);
        for (int i = 0; i < 100; i++)
        {
            cluster.await(TIMEOUT, () -> 1 == slow.poll(IGNORE, 1));
            cluster.advance(Duration.ofMillis(50));
        }
        assertEquals(20, find("slow").traffic().readPerSecond(), 10);
        assertEquals(100, find("slow").traffic().read(), 50);

        // The client samples its lag less often than it is polled here.
        cluster.advance(Duration.ofMillis(100));
        operator.admin().disconnectClient(find("slow"));
        for (int i = 0; i < 100; i++)
        {
            cluster.advance(Duration.ofMillis(50));
            assertEquals(400, counters.lag());
        }
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldCountTheLagBehindAnInputThatAlwaysFails()
    {
        final PerigeeClient client = connect("stuck");
        final ClientCounters counters = client.counters();
        final Processor processor = client.addProcessor(new Subscription().topic("orders").group("g"));
        processor.awaitConnected(TIMEOUT);
        cluster.poll(client, () ->
        {
            try
            {
                return processor.poll((input, step) -> Integer.parseInt("no number"), 10);
            }
            catch (final NumberFormatException ex)
            {
                return 1;
            }
        });
        send(1);
        cluster.advance(TIMEOUT);
        send(29);
        cluster.advance(SAMPLES);

        for (int second = 0; second < 20; second++)
        {
            assertEquals(List.of(30L, 30L), List.of(find("stuck").traffic().lag(), counters.lag()));
            cluster.advance(Duration.ofSeconds(1));
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldCountNoReconnectForAnAdminThatIsRarelyUsed()
    {
        try (Admin admin = operator.admin())
        {
            admin.describeTopic("orders");
            cluster.advance(TIMEOUT);
            admin.describeTopic("orders");
        }

        assertEquals(0, operator.counters().reconnects());
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldCountTheMessagesThatASilentClientHasNotRead()
    {
        final PerigeeClient client = connect("hung");
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders"));
        subscriber.awaitConnected(TIMEOUT);
        cluster.advance(Duration.ofMillis(200));
        send(30);
        cluster.advance(Duration.ofMillis(2500));

        assertEquals(30, find("hung").traffic().lag());
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldListAReaderWhoseSessionHasExpiredUntilItReturnsOrIsForgotten()
    {
        final Subscriber returning = connect("returning").addSubscriber(new Subscription().topic("orders"));
        returning.awaitConnected(TIMEOUT);
        connect("stuck").addSubscriber(new Subscription().topic("orders")).awaitConnected(TIMEOUT);
        cluster.advance(Duration.ofMillis(200));
        send(30);
        cluster.advance(TIMEOUT);

        assertEquals(List.of("returning", "stuck"), names(list("orders")));
        assertEquals(List.of("silent"), find("stuck").transports());
        assertEquals(30, find("stuck").traffic().lag());

        cluster.poll(clients.get(1), () -> returning.poll(IGNORE, 100));
        cluster.advance(SAMPLES);
        assertFalse(find("returning").transports().contains("silent"));
        assertEquals(0, find("returning").traffic().lag());

        cluster.advance(Duration.ofMinutes(10));
        assertEquals(List.of("returning"), names(list("orders")));
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldCountTheCacheOfAClassicConsumer() throws Exception
    {
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("g");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.subscribe("orders", "*");
        assertThrows(IllegalStateException.class, consumer::getCounters);
        consumer.start();
        try
        {
            final ClientCounters counters = consumer.getCounters();
            send(60);
            cluster.advance(SAMPLES);

            assertEquals(60, list("").get(0).traffic().lag());
            assertEquals(List.of("g"), list("").get(0).groups());
            assertEquals(60, counters.lag());
        }
        finally
        {
            consumer.shutdown();
        }
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldShowNoLagForMessagesThatAFilterLeavesOut()
    {
        subscribe("tags", new Subscription().topic("orders").tags("other"), () -> 100);
        subscribe("keys", new Subscription().topic("orders").keys("other"), () -> 100);
        final List<ClientCounters> counters = clients.stream().map(PerigeeClient::counters).toList();
        send(100);
        cluster.advance(SAMPLES);

        assertEquals(0, list("").get(0).backlog());
        counters.forEach((own) -> assertEquals(0, own.lag()));
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 3, replicas = 1)
    void shouldMergeAClientOfSeveralBrokers()
    {
        final PerigeeClient client = connect("wide");
        for (final String broker : List.of("b0", "b1", "b2"))
        {
            final Publisher publisher = client.addPublisher("orders", broker, 0);
            publisher.awaitConnected(TIMEOUT);
            publisher.offer(body, 0, 1);
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }

        assertEquals(3, find("wide").connections());
        assertEquals(3, find("wide").traffic().written());
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldListAReaderAtAFollowerOfAGroupWithoutALeader()
    {
        subscribe("late", new Subscription().topic("orders").fromEarliest(), () -> 0);
        send(10);
        cluster.advance(SAMPLES);
        final Node leader = cluster.leader();
        final Node survivor = cluster.members().stream().filter((member) -> leader != member).findAny().orElseThrow();
        cluster.members().stream().filter((member) -> survivor != member).forEach(cluster::kill);
        cluster.advance(TIMEOUT);

        final List<ClientInfo> listed = new ArrayList<>();
        for (final BrokerInfo member : operator.admin().replicas(""))
        {
            try (Admin admin = operator.admin(member))
            {
                listed.addAll(admin.listClients("orders"));
            }
            catch (final PerigeeException ex)
            {
                assertEquals(ErrorCode.BROKER_UNREACHABLE, ex.code());
            }
        }
        assertEquals(List.of("late"), names(listed));
        assertEquals(10, listed.get(0).traffic().lag());
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldDisconnectOnlyTheNamedClientWhichContinuesWithoutAGap()
    {
        final List<Long> offsets = new ArrayList<>();
        final PerigeeClient client = connect("target");
        final Subscriber target = client.addSubscriber(new Subscription().topic("orders").group("g").fromEarliest());
        cluster.poll(client, () -> target.poll((message) -> offsets.add(message.queueOffset()), 10));
        final Subscriber bystander = subscribe("bystander", new Subscription().topic("orders"), () -> 10);
        send(2);
        cluster.await(TIMEOUT, () -> 2 == offsets.size());

        try (Admin admin = operator.admin())
        {
            assertTrue(admin.disconnectClient(find("target")));
            cluster.await(TIMEOUT, () -> ErrorCode.DISCONNECTED == target.lastSessionEnd());
            send(2);
            cluster.await(TIMEOUT, () -> 4 == offsets.size());
            assertEquals(List.of(0L, 1L, 2L, 3L), offsets);
            assertEquals(ErrorCode.OK, bystander.lastSessionEnd());
            assertEquals(1, client.counters().reconnects());

            final ClientInfo listed = find("target");
            target.close();
            cluster.advance(SAMPLES);
            assertFalse(admin.disconnectClient(listed));
            assertFalse(names(list("")).contains("target"));
        }
    }

    @PerigeeSimulation(topics = { "orders:1", "fills:1" })
    void shouldNameTheActiveInstanceOfAServiceAcrossATakeover()
    {
        final Map<String, ServiceInstance> instances = new TreeMap<>();
        for (final String name : List.of("one", "two"))
        {
            final PerigeeClient client = connect(name);
            final ServiceInstance instance =
                client.addService("counter", new Subscription().topic("orders"), new CountingService());
            instance.awaitReady(TIMEOUT);
            cluster.poll(client, instance::poll);
            instances.put(name, instance);
        }
        assertEquals(List.of(), activeNames());

        for (int round = 0; round < 2; round++)
        {
            send(1);
            cluster.advance(SAMPLES);
            assertEquals(1, activeNames().size());
            final ServiceInstance active = instances.remove(activeNames().get(0));
            assertEquals(ServiceInstance.Role.ACTIVE, active.role());
            active.close();
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldNeedMonitorToListAndAnAdminToDisconnect()
    {
        final UserRules reader = new UserRules(List.of("*"), List.of(), List.of(), List.of("*"), false, Quotas.NONE);
        final UserRules monitor = new UserRules(List.of(), List.of(), List.of(), List.of("*"), true, Quotas.NONE);
        cluster.applyPolicy(new Policy(Map.of("risk", reader, "ops", monitor), Quotas.NONE, Set.of()));
        final Admin risk = connect("r", new ClientContext().credentials(Path.of("risk.pem"))).admin();
        final Admin ops = connect("o", new ClientContext().credentials(Path.of("ops.pem"))).admin();

        assertTrue(ClientFixture.assertCode(ErrorCode.ACCESS_DENIED, () -> risk.listClients("orders"))
            .getMessage().contains("monitor"));
        final ClientInfo listed =
            ops.listClients("").stream().filter((client) -> "r".equals(client.name())).findAny().orElseThrow();
        assertEquals("user risk", listed.user());
        assertEquals(List.of("tls"), listed.transports());
        ClientFixture.assertCode(ErrorCode.ACCESS_DENIED, () -> ops.disconnectClient(listed));
        final Admin admin = connect("a", new ClientContext().credentials(Path.of("admin.pem"))).admin();
        assertTrue(admin.disconnectClient(listed));
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldListEachOfManyClientsOnceAcrossPages()
    {
        final Set<String> expected = new TreeSet<>(Set.of("operator"));
        for (int i = 0; i < 150; i++)
        {
            final PerigeeClient client = connect("many-" + i);
            final Admin admin = client.admin();
            admin.describeTopic("orders");
            expected.add("many-" + i);
        }

        final List<ClientInfo> listed = list("");
        assertEquals(List.copyOf(expected), names(listed));
        assertTrue(listed.stream().allMatch((client) -> 1 == client.connections()));
        assertEquals(listed.size(), listed.stream().map(ClientInfo::id).distinct().count());
    }

    @PerigeeSimulation(topics = "orders:1")
    void shouldCountTheOwnLagOfASlowSubscriberUntilItCloses()
    {
        final Subscriber slow = subscribe("slow", new Subscription().topic("orders"), () -> 0);
        final ClientCounters counters = clients.get(1).counters();
        send(40);
        cluster.await(TIMEOUT, () -> 40 == counters.lag());

        assertEquals(15, slow.poll(IGNORE, 15));
        cluster.await(TIMEOUT, () -> 25 == counters.lag());
        slow.close();
        assertEquals(0, counters.lag());
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldCountTheSendsThatTheBrokerRefuses()
    {
        final PerigeeClient client = connect("feed");
        final Publisher publisher = client.addPublisher("orders", 0).ackHandler((a, b, c, d, e, f, g) -> {});
        publisher.awaitConnected(TIMEOUT);
        operator.admin().drainBroker();
        for (int i = 0; i < 3; i++)
        {
            assertTrue(publisher.offer(body, 0, 1) > 0);
        }
        assertEquals(3, client.counters().inFlight());

        assertTrue(!publisher.awaitAnswers(TIMEOUT));
        assertEquals(List.of(0L, 3L, 0L),
            List.of(client.counters().inFlight(), client.counters().refusals(), client.counters().backPressured()));
    }

    private PerigeeClient connect(final String name)
    {
        return connect(name, new ClientContext());
    }

    private PerigeeClient connect(final String name, final ClientContext context)
    {
        clients.add(PerigeeClient.connect(context.clientId(name)));
        return clients.get(clients.size() - 1);
    }

    private Subscriber subscribe(final String name, final Subscription subscription, final IntSupplier limit)
    {
        final PerigeeClient client = connect(name);
        final Subscriber subscriber = client.addSubscriber(subscription);
        subscriber.awaitConnected(TIMEOUT);
        cluster.poll(client, () -> subscriber.poll(IGNORE, limit.getAsInt()));
        return subscriber;
    }

    /** One by one, so that each frame for a subscriber names its own message as the last. */
    private void send(final int count)
    {
        try (Publisher publisher = connect("feed").addPublisher("orders", 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < count; i++)
            {
                assertTrue(publisher.offer(body, 0, 100) > 0 && publisher.awaitAnswers(TIMEOUT));
            }
        }
    }

    private List<ClientInfo> list(final String topic)
    {
        final List<ClientInfo> all = new ArrayList<>();
        try (Admin routes = operator.admin())
        {
            for (final BrokerInfo replica : routes.replicas(""))
            {
                try (Admin admin = operator.admin(replica))
                {
                    all.addAll(admin.listClients(topic));
                }
            }
        }
        return ClientInfo.merge(all);
    }

    private ClientInfo find(final String name)
    {
        return list("").stream().filter((client) -> name.equals(client.name())).findAny().orElseThrow();
    }

    private List<String> activeNames()
    {
        return names(list("").stream().filter((client) -> client.activeServices().contains("counter")).toList());
    }

    private static List<String> names(final List<ClientInfo> listed)
    {
        return listed.stream().map(ClientInfo::name).toList();
    }
}
