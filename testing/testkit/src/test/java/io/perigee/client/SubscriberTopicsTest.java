package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SubscriberTopicsTest extends SubscriberFixture
{
    @Test
    void shouldReadATopicThatIsCreatedAgainFromItsStart()
    {
        broker.store(0, "a", "b");
        connect(queue0());
        pollMs(10);
        broker.admin().deleteTopic("orders");
        broker.admin().createTopic("orders", 4);
        pollMs(31_000);

        assertEquals(List.of("0:a", "0:b"), messages);
        assertTrue(events.contains("disconnected TOPIC_CHANGED"), events.toString());
        assertEquals(2, subscriber.topicId("orders"));
        assertEquals(0, subscriber.nextOffset(2, 0));
    }

    @Test
    void shouldNotStartARecreatedTopicAtTheOffsetOfTheOldOne()
    {
        broker.store(0, "a", "b");
        connect(queue0().fromOffset(1));
        pollMs(10);
        broker.admin().deleteTopic("orders");
        broker.admin().createTopic("orders", 4);
        broker.store(0, "c", "d");
        reconnect();

        assertEquals(List.of("0:b", "0:c", "0:d"), messages);
        assertTrue(events.contains("ended orders/0 TOPIC_NOT_FOUND"), events.toString());
    }

    @Test
    void shouldContinueInAQueueThatReturns()
    {
        connect(new Subscription().topic("orders").fromLatest());
        broker.store(3, "a");
        pollMs(10);
        broker.admin().alterTopic("orders", 4, 3, Admin.UNCHANGED);
        broker.admin().forceAlterTopic("orders", 3, 3, Admin.UNCHANGED);
        reconnect();
        broker.admin().alterTopic("orders", 4, 4, Admin.UNCHANGED);
        broker.store(3, "b");
        reconnect();

        assertEquals(List.of("3:a", "3:b"), messages);
        assertTrue(events.contains("ended orders/3 QUEUE_NOT_FOUND"), events.toString());
    }

    @Test
    void shouldNameTheTopicThatHasTheIdOfAMissingOneInAnotherLog()
    {
        broker.admin().createTopic("lost", 1);
        connect(new Subscription().topic("orders").topic("lost"));
        broker.restartEmpty((ctx) -> {});
        broker.admin().deleteTopic("orders");
        broker.admin().createTopic("orders", 4);
        pollMs(5_000);

        assertEquals("orders", subscriber.topic(2));
        assertEquals(0, subscriber.topicId("lost"));
    }

    @Test
    void shouldReportADeletedTopic()
    {
        connect(queue0());
        broker.admin().deleteTopic("orders");
        pollMs(31_000);

        assertTrue(events.contains("disconnected TOPIC_NOT_FOUND"), events.toString());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, subscriber.fault());
    }

    @Test
    void shouldReadQueuesThatAreAdded()
    {
        connect(new Subscription().topic("orders").fromLatest());
        broker.admin().alterTopic("orders", 6, 6, Admin.UNCHANGED);
        broker.store(5, "a");
        pollMs(31_000);

        assertEquals(List.of("5:a"), messages);
        assertEquals(6, subscriber.queueCount("orders"));
    }

    @Test
    void shouldReadRetriesAsSoonAsThereAreSome()
    {
        connect(new Subscription().group("g").topic("orders").queue(0).retries());
        assertEquals(0, subscriber.topicId("%RETRY%g"));
        broker.admin().createTopic("%RETRY%g", 1);
        broker.store("%RETRY%g", new OutgoingMessage().body(bytes("a"), 0, 1));
        pollMs(31_000);

        assertEquals(List.of("0:a"), messages);
        assertEquals(2, subscriber.topicId("%RETRY%g"));
    }

    @Test
    void shouldReadOtherTopicsWhileOneIsMissing()
    {
        final Subscription subscription = new Subscription().group("g").topic("gone").topic("orders");
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> connect(subscription));
        pollMs(2_000);
        assertTrue(subscriber.isConnected());

        broker.admin().createTopic("gone", 1);
        pollMs(2_000);
        assertEquals(1, subscriber.queueCount("gone"));
    }

    @Test
    void shouldReadAllTopicsThatAppearTogetherIfTheirDescriptionsArriveApart()
    {
        subscriber = client().addSubscriber(new Subscription().group("g").broker("b0").topic("one").topic("two"));
        pollMs(1_200);
        link(Lane.REQUEST).peer().room(1);
        broker.admin().createTopic("one", 1);
        broker.admin().createTopic("two", 1);
        broker.store("two", new OutgoingMessage().body(bytes("a"), 0, 1));
        pollMs(2_000);

        assertEquals(List.of("0:a"), messages);
    }

    @Test
    void shouldFindItsBrokerOutsideTheRouteOfTheFirstTopic()
    {
        broker.admin().createTopic("first", 1);
        new Server(1);
        subscriber = client().addSubscriber(new Subscription().group("g").broker("b1").topic("first").topic("orders"));
        pollMs(2_000);

        assertTrue(subscriber.isConnected());
        assertEquals("b1", subscriber.broker().name());
    }
}
