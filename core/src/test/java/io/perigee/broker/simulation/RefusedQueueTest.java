package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A queue that the broker refuses is reported once, and ends no session. */
class RefusedQueueTest extends SubscriberCluster
{
    @Test
    void shouldReadAsManyQueuesAsTheBrokerAllows()
    {
        settings = (ctx) -> ctx.set(BrokerContext.MAX_PULLS, 2);
        final Node node = new Node("b1");
        node.administer((admin) -> admin.alterTopic(TOPIC, 8, 8, -1));
        final Member member = new Member(() -> new Subscription().topic(TOPIC)).connect(node);
        passMs(3_000);

        assertReceived(node.send("new"));
        assertEquals(6, member.events.size(), member.events.toString());
        final String limit = "it allows 2 queues that a client reads at once (perigee.broker.max.pulls)";
        assertEquals("2 LIMIT_REACHED " + limit, member.events.get(0));
        assertEquals(ErrorCode.LIMIT_REACHED, member.subscribers.get(0).fault());
        assertTrue(member.subscribers.get(0).faultDetail().endsWith(limit));
    }

    @Test
    void shouldNameTheLimitOfOffsets()
    {
        settings = (ctx) -> ctx.set(BrokerContext.MAX_OFFSETS, 1);
        final Node node = new Node("b1");
        final Member member = new Member(() -> new Subscription().group("g").topic(TOPIC)).connect(node);
        passMs(3_000);

        assertReceived(node.send("new").subList(0, 1));
        assertEquals(List.of("1 LIMIT_REACHED it allows 1 offsets, one for each queue of each group " +
            "(perigee.broker.max.offsets)"), member.events);
    }

    @Test
    void shouldGoOnWithoutAQueueThatTheTopicHasLostUntilItReturns()
    {
        final Node node = new Node("b1");
        final Member member = new Member(() -> new Subscription().topic(TOPIC).queue(0).queue(1)).connect(node);
        final Subscriber subscriber = member.subscribers.get(0);
        node.administer((admin) -> admin.forceAlterTopic(TOPIC, 1, 2, -1));
        final List<String> sent = node.send("new");
        passMs(5_000);

        assertReceived(sent.subList(0, 1));
        assertEquals(List.of("1 QUEUE_NOT_FOUND ", "disconnected TOPIC_CHANGED"), member.events);
        assertEquals(ErrorCode.QUEUE_NOT_FOUND, subscriber.fault());

        node.administer((admin) -> admin.alterTopic(TOPIC, 2, 2, -1));
        assertReceived(sent);
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldReadOtherTopicsBesideOneThatLacksAQueue()
    {
        final Node node = new Node("b1");
        node.administer((admin) -> admin.createTopic("small", 1));
        final Member member = new Member(() -> new Subscription().topic(TOPIC).topic("small").queue(3)).connect(node);

        assertReceived(node.send("new"));
        assertEquals(List.of(), member.events);
    }
}
