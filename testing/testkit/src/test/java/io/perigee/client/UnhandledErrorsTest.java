package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.PerigeeSimulation;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

import static io.perigee.client.ClientFixture.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@PerigeeSimulation(replicas = 1)
class UnhandledErrorsTest extends ConsumerFixture
{
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[8]);
    private PerigeeClient client;

    @BeforeEach
    void connect()
    {
        client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer()));
        shutdowns.add(client::close);
    }

    @Test
    void shouldLogRefusedSendsOnceUnlessAHandlerTakesThem()
    {
        admin((admin) -> admin.keepLastValues("orders", 10, 1024));
        final List<Integer> statuses = new ArrayList<>();
        final Publisher publisher = publisher(0).ackHandler((s, n, status, q, o, p, l) -> statuses.add(status));
        assertTrue(publisher.offer(body, 0, 8) > 0 && !publisher.awaitAnswers(TIMEOUT));
        assertEquals(List.of(ErrorCode.KEY_MISSING.status()), statuses);
        assertEquals(List.of(), logged);

        assertTrue(publisher.ackHandler(null).offer(body, 0, 8) > 0 && !publisher.awaitAnswers(TIMEOUT));
        assertTrue(publisher.offer(body, 0, 8) > 0 && !publisher.awaitAnswers(TIMEOUT));
        assertOneLine("publisher of 'orders'", ErrorCode.KEY_MISSING.label());
    }

    @Test
    void shouldLogMissingOutputTopic()
    {
        final Processor processor = client.addProcessor(new Subscription().topic("orders").group("risk"));
        processor.addTopic("fills");
        run(() -> processor.poll((input, step) -> {}, 1));
        assertOneLine("processor of 'orders' in group 'risk'", "'fills'", ErrorCode.TOPIC_NOT_FOUND.label());
    }

    @Test
    void shouldLogRefusedQueuesOnceUnlessAListenerTakesThem()
    {
        final Subscriber ignoring = client.addSubscriber(new Subscription().topic("orders").conflate());
        final Subscriber listening = client.addSubscriber(new Subscription().topic("orders").conflate().listener(
            new SubscriptionListener()
            {
                @Override
                public void onQueueRefused(final String topic, final int id, final ErrorCode code, final String text)
                {
                    calls.add(topic + id);
                }
            }));
        run(() -> ignoring.poll((message) -> {}, 1) + listening.poll((message) -> {}, 1));
        assertOneLine("subscriber of 'orders'", ignoring.fault().label());
        assertEquals(2, calls.size());
    }

    @Test
    void shouldLogLastingFaultOfEachKindOfObject()
    {
        final Publisher publisher = client.addPublisher("a", 0);
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("b"));
        final Subscriber inLogOrder = client.addSubscriber(new Subscription().topic("c").inLogOrder());
        final Requester requester = client.addRequester("d", "", TIMEOUT);
        final Responder responder = client.addResponder(new Subscription().topic("e"));
        final RecordedOutcomes outcomes = new RecordedOutcomes();
        final TransactionPublisher transactions = client.addTransactionPublisher("f", "", "g", outcomes);
        run(() -> publisher.poll() + subscriber.poll(null, 0) + inLogOrder.poll(null, 0) +
            requester.poll(outcomes, 0) + responder.poll(null, 0) + transactions.poll());

        assertEquals(List.of("publisher of 'a'", "requester of 'd'", "responder of 'e'", "subscriber of 'b'",
            "subscriber of 'c'", "transaction publisher of 'f'"),
            logged.stream().map((line) -> line.split(":")[0]).sorted().toList());
    }

    @Test
    void shouldLogNothingWhileAllWorks()
    {
        final Requester requester = client.addRequester("orders", "", TIMEOUT);
        final Responder responder = client.addResponder(new Subscription().topic("orders"));
        run(() -> requester.poll(new RecordedOutcomes(), 1) + responder.poll((message) -> {}, 1));
        assertTrue(requester.isConnected());
        assertEquals(List.of(), logged);
    }

    @Test
    void shouldLogRefusedEndOfTransaction()
    {
        final TransactionPublisher publisher =
            client.addTransactionPublisher("orders", "", "g", new RecordedOutcomes());
        publisher.awaitConnected(TIMEOUT);
        assertTrue(publisher.commit(77) && !publisher.awaitAnswers(TIMEOUT));
        assertOneLine("the commit of transaction 77");
    }

    @Test
    void shouldNameTheInputOfAHandlerWhileItIsStuck()
    {
        final Publisher publisher = publisher(1);
        store(publisher);
        store(publisher);
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders"));
        final MessageHandler handler = (message) ->
            cluster.await(() -> 0 == message.queueOffset() || !logged.isEmpty());
        while (logged.isEmpty())
        {
            subscriber.poll(handler, 8);
        }
        assertOneLine("the handler for offset 1 of queue 1 of 'orders'", ErrorCode.LISTENER_SLOW.label());
    }

    @Test
    void shouldNameTheInputOfAHandlerThatIsStuckWithinARun()
    {
        final Publisher publisher = publisher(1);
        for (int i = 0; i < 4; i++)
        {
            assertTrue(publisher.offer(body, 0, 8) > 0);
        }
        store(publisher);
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders"));
        final MessageHandler handler = (message) ->
            cluster.await(() -> message.queueOffset() < 3 || !logged.isEmpty());
        while (logged.isEmpty())
        {
            subscriber.poll(handler, 8);
        }
        assertOneLine("the handler for offset 3 of queue 1 of 'orders'", ErrorCode.LISTENER_SLOW.label());
    }

    @Test
    void shouldNameTheInputOfAStuckService()
    {
        store(publisher(1));
        final ServiceInstance instance = client.addService("counter", new Subscription().topic("orders"),
            CountingService.with("\0".repeat(8), (service, out) -> cluster.await(() -> !logged.isEmpty())));
        while (0 == instance.position())
        {
            instance.poll();
            cluster.advance(Duration.ofMillis(1));
        }
        assertOneLine("service 'counter'", "onMessage for offset 0 of queue 1 of 'orders'");
    }

    @Test
    void shouldLogTheMissingInputOfAServiceAndStopItWithItsClient()
    {
        final ServiceInstance instance =
            client.addService("counter", new Subscription().topic("none"), new CountingService());
        run(instance::poll);
        assertOneLine("service 'counter'", "none", ErrorCode.TOPIC_NOT_FOUND.label());

        client.close();
        assertEquals(0, instance.poll());
        assertEquals(ServiceInstance.Role.STOPPED, instance.role());
        assertEquals(ErrorCode.CLIENT_CLOSED, instance.fault());
    }

    @Test
    void shouldWarnOfCompressedInputsThatASnapshotKeepsAsStored() throws Exception
    {
        admin((admin) -> admin.createTopic("fills", 1));
        producer.setCompressMsgBodyOverHowmuch(100);
        send(FIRST, "x".repeat(1_000), "y".repeat(1_000));
        final Subscription asStored = new Subscription().topic("orders").decompress(false);
        for (final Subscription inputs : List.of(asStored, new Subscription().topic("orders")))
        {
            assertEquals(List.of(), logged);
            final ServiceInstance instance = client.addService("counter", inputs, new CountingService());
            instance.awaitReady(TIMEOUT);
            run(instance::poll);
            assertTrue(instance.isConfirmed() && instance.position() > 0);
        }
        assertOneLine("service 'counter'", "offset 0 of queue 0 of 'orders' is compressed");
    }

    @Test
    void shouldNameTheInputOfAStuckStepListener() throws Exception
    {
        send(SECOND, "a");
        final DefaultMQPushConsumer consumer = member("a", calls::add);
        consumer.registerStepListener((messages, step) ->
        {
            cluster.await(() -> logged.toString().contains(ErrorCode.LISTENER_SLOW.label()));
            calls.add("reported");
        });
        consumer.start();
        awaitCall("reported");
        assertTrue(logged.toString().contains("10 s at offset 0 of queue 1 of 'orders'"), logged::toString);
    }

    private Publisher publisher(final int queueId)
    {
        final Publisher publisher = client.addPublisher("orders", "b0", queueId);
        publisher.awaitConnected(TIMEOUT);
        return publisher;
    }

    private void store(final Publisher publisher)
    {
        assertTrue(publisher.offer(body, 0, 8) > 0 && publisher.awaitAnswers(TIMEOUT));
    }

    private void run(final IntSupplier duty)
    {
        cluster.poll(client, duty);
        cluster.advance(Duration.ofSeconds(6));
    }

    private void assertOneLine(final String... parts)
    {
        assertEquals(1, logged.size(), logged::toString);
        List.of(parts).forEach((part) -> assertTrue(logged.get(0).contains(part), logged.get(0)));
    }
}
