package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SubscriberLeasesTest extends SubscriberFixture
{
    private final Subscription subscription = new Subscription().group("g").topic("orders");
    private final GroupAssignment assignment =
        new GroupAssignment("AVG", subscription, GroupAssignment::averagely, new SplittableRandom(1));

    @Test
    void shouldEndTheSendBackOfADeletedTopic()
    {
        broker.topic("refunds", 1);
        subscription.topic("refunds");
        join();
        broker.topics().remove("refunds");
        broker.leases().sendMembers(fixture.requestLink());
        fixture.passMs(3_000, this::poll);
        assertTrue(subscriber.isConnected());

        assertTrue(subscriber.sendBack(2, 0, 64, 0, 16), "the send-back is over");
        assertTrue(events.contains("sent back 64 MESSAGE_NOT_FOUND"), events.toString());
    }

    @Test
    void shouldReportALeaseThatTheBrokerCannotGrant()
    {
        broker.leases().status(ErrorCode.LIMIT_REACHED);
        join();
        assertEquals(ErrorCode.LIMIT_REACHED, subscriber.fault());
        broker.leases().status(ErrorCode.STORAGE_FULL);
        fixture.passMs(1_500, this::poll);
        assertEquals(ErrorCode.STORAGE_FULL, subscriber.fault());

        broker.leases().status(ErrorCode.OK);
        fixture.passMs(1_500, this::poll);
        assertEquals(ErrorCode.OK, subscriber.fault());
    }

    @Test
    void shouldReadTheQueuesOfAMemberThatDoesNotReachTheBroker()
    {
        final Map<Long, String> both = Map.of(assignment.memberId(), "a", 1L, "b");
        assignment.onMembers("b1", both);
        join();
        fixture.passMs(4_000, this::poll);
        assertEquals(2, broker.pulls().size());
        fixture.passMs(3_000, this::poll);
        assertEquals(4, broker.pulls().size());

        broker.leases().members(both);
        broker.leases().sendMembers(fixture.requestLink());
        fixture.passMs(200, this::poll);
        assertTrue(subscriber.commit(1, 0));
        assertFalse(subscriber.commit(2, 0));
    }

    @Test
    void shouldNoticeATopicThatChangesTogetherWithTheMembers()
    {
        join();
        broker.topics().queueCount("orders", 6);
        broker.leases().members(Map.of(assignment.memberId(), "a", 1L, "b"));
        broker.leases().sendMembers(fixture.requestLink());
        fixture.passMs(2_000, this::poll);

        assertEquals(6, subscriber.queueCount("orders"));
    }

    @Test
    void shouldReadAQueueWhoseNextOwnerDoesNotAskForIt()
    {
        join();
        broker.leases().status(ErrorCode.QUEUE_TAKEN);
        broker.leases().members(Map.of(assignment.memberId(), "a", 1L, "b"));
        broker.leases().sendMembers(fixture.requestLink());

        fixture.passMs(4_000, this::poll);
        assertTrue(subscriber.commit(2, 0));
        fixture.passMs(1_500, this::poll);
        assertFalse(subscriber.commit(2, 0));
    }

    private void join()
    {
        broker.leases().members(Map.of(assignment.memberId(), "a"));
        connect(subscription.assignment(assignment));
        fixture.passMs(200, this::poll);
    }
}
