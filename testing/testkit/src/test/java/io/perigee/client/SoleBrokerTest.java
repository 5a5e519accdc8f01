package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Clients that name no broker, and topics at several brokers. */
class SoleBrokerTest extends ClientFixture
{
    private final PerigeeClient client = client();
    private final List<String> bodies = new ArrayList<>();

    @Test
    void shouldRefuseToReadOneOfSeveralBrokers()
    {
        new Server(1);
        final Subscriber subscriber = client.addSubscriber(orders().group("risk"));

        assertRefused(() -> subscriber.awaitConnected(TIMEOUT));
        assertRefused(() -> poll(subscriber));
        assertEquals(ErrorCode.BROKER_NOT_NAMED, subscriber.fault());
        assertEquals("the topics are at b0, b1", subscriber.faultDetail());
        assertRefused(() -> client.addProcessor(orders().group("risk")).awaitConnected(TIMEOUT));
        assertRefused(() -> client.addResponder(orders()).awaitConnected(TIMEOUT));
        assertRefused(() -> client.addSubscriber(orders().fromLastValues()).awaitConnected(TIMEOUT));
        assertRefused(() -> client.addSubscriber(orders().keys("a")).awaitConnected(TIMEOUT));
        assertEquals(List.of(), broker.admin().listGroups());

        final Subscriber named = client.addSubscriber(orders().broker("b1"));
        named.awaitConnected(TIMEOUT);
        passMs(500, () -> poll(named));
        assertEquals(ErrorCode.OK, named.fault());
    }

    @Test
    void shouldRefuseTopicsThatAreAtDifferentBrokers()
    {
        new Server(1).admin().createTopic("fills", 1);
        broker.admin().createTopic("quotes", 1);
        passMs(1_500);

        assertRefused(() ->
            client.addSubscriber(new Subscription().topic("quotes").topic("fills")).awaitConnected(TIMEOUT));
        client.addSubscriber(new Subscription().topic("fills")).awaitConnected(TIMEOUT);
    }

    @Test
    void shouldReportGainedBrokerAndGoOn()
    {
        broker.admin().createTopic("fills", 1);
        final Server second = new Server(1);
        second.admin().deleteTopic("orders");
        passMs(1_500);
        final Subscriber byQueue = client.addSubscriber(orders());
        final Subscriber inOrder = client.addSubscriber(orders().inLogOrder());
        final Processor processor = client.addProcessor(orders().group("risk"));
        final ServiceInstance service = client.addService("counter", orders(), new CountingService());
        final Runnable polls = () ->
        {
            poll(byQueue);
            poll(inOrder);
            processor.poll((input, step) -> {}, 1);
            service.poll();
        };
        passMs(3_000, polls);
        assertEquals(List.of(ErrorCode.OK), faults(byQueue, inOrder, processor, service));

        second.admin().createTopic("orders", 4);
        passMs(8_000, polls);
        assertEquals(List.of(ErrorCode.BROKER_NOT_NAMED), faults(byQueue, inOrder, processor, service));
        assertEquals("it is at b0, and leaves out b1", byQueue.faultDetail());
        assertEquals(4, client.counters().staleSubscribers());
        broker.store(0, "a");
        passMs(100, polls);
        assertEquals(List.of("a", "a"), bodies);

        second.admin().deleteTopic("orders");
        passMs(40_000, polls);
        assertEquals(List.of(ErrorCode.OK), faults(byQueue, inOrder, processor, service));
    }

    @Test
    void shouldNotAdministerOneOfSeveralBrokersAsIfItWereAll()
    {
        final Admin admin = client.admin();
        admin.createTopic("fills", 1);
        assertEquals(2, admin.listTopics().size());
        new Server(1);

        assertRefused(admin::listTopics);
        assertRefused(() -> admin.describeGroup("risk"));
        assertRefused(() -> admin.resetOffsets("risk", "orders", Admin.EARLIEST));
        assertRefused(() -> admin.queryMessage("orders", "key", 1, 0, Long.MAX_VALUE));
        assertRefused(() -> admin.deleteTopic("orders"));
        assertEquals(0, admin.queueOffsets("fills", 0).maxOffset());
        assertEquals(1, client.admin("b1").listTopics().size());
    }

    private static List<ErrorCode> faults(
        final Subscriber one, final Subscriber another, final Processor processor, final ServiceInstance service)
    {
        return List.of(one.fault(), another.fault(), processor.fault(), service.fault()).stream().distinct().toList();
    }

    private static Subscription orders()
    {
        return new Subscription().topic("orders");
    }

    private static void assertRefused(final Executable call)
    {
        final String text = assertCode(ErrorCode.BROKER_NOT_NAMED, call).getMessage();
        assertTrue(text.contains("b1"), text);
    }

    private void poll(final Subscriber subscriber)
    {
        subscriber.poll((message) -> bodies.add(body(message)), 10);
    }
}
