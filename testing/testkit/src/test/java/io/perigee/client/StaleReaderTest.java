package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.internal.lowlatency.relay.Relay;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.common.message.Message;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

import static io.perigee.protocol.ErrorCode.OK;
import static io.perigee.protocol.ErrorCode.REPLICA_STALE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Readers of a Raft group whose source is cut off. */
@PerigeeSimulation(topics = "prices:1")
class StaleReaderTest extends ConsumerFixture
{
    private static final Duration REPORT_LIMIT = Duration.ofSeconds(3);

    private final List<Reader> readers = new ArrayList<>();
    private final List<IntSupplier> duties = new ArrayList<>();
    private PerigeeClient client;
    private Node leader;
    private Node first;
    private Node second;

    @BeforeEach
    void connect() throws Exception
    {
        admin((admin) -> admin.keepLastValues("prices", 10, 1024));
        client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer()));
        shutdowns.add(client::close);
        cluster.poll(client, () -> duties.stream().mapToInt(IntSupplier::getAsInt).sum());
        leader = cluster.leader();
        final List<Node> followers = cluster.members().stream().filter((member) -> leader != member).toList();
        first = followers.get(0);
        second = followers.get(1);
        publish();
    }

    @Test
    void shouldReportTheLossOfTheMajorityInEachKindOfReaderAndRecover() throws Exception
    {
        addEachKind();
        cluster.kill(leader);
        cluster.kill(first);
        cluster.await(REPORT_LIMIT, () -> all(Reader::isReported) && readers.size() == linesWith("PG-"));
        assertEquals(readers.size(), client.counters().staleSubscribers());

        awaitWhileReported(() -> all((reader) -> REPLICA_STALE == reader.subscriber.fault()));
        assertTrue(all((reader) -> reader.subscriber.isConnected() && reader.events.contains(REPLICA_STALE) &&
            reader.subscriber.faultDetail().contains("no contact with a leader")));

        cluster.restart(leader);
        cluster.restart(first);
        awaitCurrent();
        publish();
        cluster.await(REPORT_LIMIT,
            () -> all((reader) -> 2 == reader.count) && readers.size() == linesWith("a current replica again"));
    }

    @Test
    void shouldReportAtAFormerLeaderAndServeItsMessages()
    {
        addEachKind();
        cluster.kill(first);
        cluster.kill(second);
        cluster.await(REPORT_LIMIT,
            () -> all(Reader::isReported) && readers.size() == linesWith(REPLICA_STALE.label()));

        final Reader late = new Reader(new Subscription().topic("prices"));
        cluster.await(LIMIT, () -> 1 == late.count);
        assertEquals(List.of(REPLICA_STALE), late.events);
    }

    @Test
    void shouldReportASilentLeaderBeforeTheSessionEnds()
    {
        addEachKind();
        cluster.partition(cluster.node(client), leader);
        cluster.await(REPORT_LIMIT, () -> all((reader) -> ErrorCode.CONNECTION_SILENT == reader.subscriber.fault()));
        assertTrue(all(Reader::isReported));
        awaitCurrent();
    }

    @Test
    void shouldMoveFromACutOffFollowerToACurrentOne() throws Exception
    {
        cluster.partition(cluster.node(client), leader);
        final Reader reader = new Reader(new Subscription().topic("prices"));
        cluster.await(LIMIT, () -> 1 == reader.count);
        final int memberId = reader.subscriber.broker().memberId();
        cutOff(cluster.members().get(memberId - 1));

        cluster.await(REPORT_LIMIT, () -> reader.events.contains(REPLICA_STALE));
        publish();
        cluster.await(REPORT_LIMIT, () -> 2 == reader.count && reader.isCurrent());
        assertNotEquals(memberId, reader.subscriber.broker().memberId());
    }

    @Test
    void shouldStayAndReportAtAFollowerThatIsCutOffForAnHour() throws Exception
    {
        cluster.partition(cluster.node(client), leader);
        cluster.partition(cluster.node(client), second);
        addEachKind();
        cutOff(first);
        cluster.await(REPORT_LIMIT, () -> all(Reader::isReported));
        publish();

        final long reconnects = client.counters().reconnects();
        readers.forEach((reader) -> reader.events.clear());
        cluster.advance(Duration.ofHours(1));
        assertTrue(all((reader) -> REPLICA_STALE == reader.subscriber.fault() && reader.events.isEmpty()));
        assertEquals(reconnects, client.counters().reconnects());

        cluster.heal();
        cluster.await(LIMIT, () -> all((reader) -> 2 == reader.count));
        awaitCurrent();
    }

    @Test
    void shouldReportInGroupsProcessorsServicesAndClassicConsumers() throws Exception
    {
        final Reader member = new Reader(new Subscription().topic("prices").group("screens"));
        final Processor processor = client.addProcessor(new Subscription().topic("orders").group("risk"));
        final ServiceInstance service = client.addService("counter", new Subscription().topic("orders"),
            CountingService.with("\0".repeat(8), (counting, out) -> {}));
        duties.add(() -> processor.poll((input, step) -> {}, 1) + service.poll());
        final DefaultMQPushConsumer classic = member("classic", calls::add);
        classic.start();
        cluster.advance(Duration.ofSeconds(10));
        logged.clear();

        cluster.kill(leader);
        cluster.kill(first);
        cluster.await(REPORT_LIMIT, () -> member.isReported() && OK != processor.fault() && OK != service.fault() &&
            1 == classic.getCounters().staleSubscribers() && linesWith("group 'screens'") > 0 &&
            linesWith("processor of") > 0 && linesWith("service 'counter'") > 0 && linesWith("group g ") > 0);
        cluster.advance(LIMIT);
        assertTrue(member.isReported() && OK != processor.fault() && OK != service.fault());

        cluster.restart(first);
        awaitCurrent();
        cluster.await(LIMIT, () ->
            OK == processor.fault() && OK == service.fault() && 0 == classic.getCounters().staleSubscribers());
    }

    @PerigeeSimulation(topics = "prices:1", brokers = 2)
    void shouldReportInARelay()
    {
        final Relay relay = new Relay(new RelaySetup("b0", client.context(), "b0", client.context(), "b1",
            List.of(RelaySetup.Topic.parse("prices=copies")), false, Duration.ofSeconds(1).toNanos()), null);
        shutdowns.add(0, relay::close);
        duties.add(relay::poll);
        cluster.advance(Duration.ofSeconds(10));
        assertNull(relay.status().fault());

        cluster.kill(first);
        cluster.kill(second);
        cluster.await(REPORT_LIMIT,
            () -> null != relay.status().fault() && REPLICA_STALE == relay.status().fault().code());
        cluster.restart(first);
        cluster.await(LIMIT, () -> null == relay.status().fault());
    }

    @PerigeeSimulation(topics = "prices:1", seeds = 3)
    void shouldReportNothingForAnElectionOrAQuietHour()
    {
        addEachKind();
        new Reader(new Subscription().topic("prices").group("screens"));
        cluster.advance(Duration.ofHours(1));
        cluster.kill(leader);
        cluster.advance(LIMIT);

        assertTrue(all((reader) -> reader.events.isEmpty() && reader.subscriber.isConnected()));
        assertEquals(0, linesWith(REPLICA_STALE.label()) + linesWith(ErrorCode.CONNECTION_SILENT.label()));
    }

    @Test
    void shouldNotBlameTheBrokerForAPauseOfTheClient()
    {
        addEachKind();
        cluster.pause(cluster.node(client));
        cluster.pause(leader);
        cluster.pause(first);
        cluster.pause(second);
        cluster.advance(REPORT_LIMIT);
        cluster.resume(cluster.node(client));
        cluster.advance(Duration.ofMillis(500));

        assertTrue(all((reader) -> reader.events.isEmpty()));
    }

    private void addEachKind()
    {
        new Reader(new Subscription().topic("prices"));
        new Reader(new Subscription().topic("prices").conflate());
        new Reader(new Subscription().topic("prices").keys("ACME").fromEarliest());
        new Reader(new Subscription().topic("prices").inLogOrder());
        cluster.await(LIMIT, () -> all((reader) -> 1 == reader.count));
        cluster.advance(Duration.ofSeconds(1));
        logged.clear();
    }

    private void publish() throws Exception
    {
        producer.send(new Message("prices", "", "ACME", new byte[8]));
    }

    private void cutOff(final Node follower)
    {
        cluster.members().stream().filter((other) -> follower != other)
            .forEach((other) -> cluster.partition(follower, other));
    }

    private void awaitWhileReported(final BooleanSupplier condition)
    {
        cluster.await(LIMIT, () ->
        {
            assertTrue(all(Reader::isReported), "a reader has looked healthy between two replicas");
            return condition.getAsBoolean();
        });
    }

    private void awaitCurrent()
    {
        cluster.await(LIMIT, () -> all(Reader::isCurrent) && 0 == client.counters().staleSubscribers());
    }

    private boolean all(final Predicate<Reader> condition)
    {
        return readers.stream().allMatch(condition);
    }

    private long linesWith(final String text)
    {
        return logged.stream().filter((line) -> line.contains(text)).count();
    }

    private final class Reader implements SubscriptionListener
    {
        /** The codes of onStale, and OK for each onCurrent. */
        final List<ErrorCode> events = new ArrayList<>();
        final Subscriber subscriber;
        int count;

        Reader(final Subscription subscription)
        {
            subscriber = client.addSubscriber(subscription.listener(this));
            readers.add(this);
            duties.add(() -> subscriber.poll((message) -> count++, 8));
        }

        boolean isReported()
        {
            return OK != subscriber.fault() && !events.isEmpty() && OK != events.get(events.size() - 1);
        }

        boolean isCurrent()
        {
            return OK == subscriber.fault() && !events.isEmpty() && OK == events.get(events.size() - 1);
        }

        @Override
        public void onStale(final ErrorCode code, final String explanation)
        {
            events.add(code);
        }

        @Override
        public void onCurrent()
        {
            events.add(OK);
        }
    }
}
