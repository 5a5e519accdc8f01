package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Changes of a topic that would hide messages from consumers. */
class FewerQueuesTest extends ClientFixture
{
    private final Admin admin = broker.admin();

    @Test
    void shouldKeepQueuesUntilEachGroupHasReadThem()
    {
        broker.store(3, "a");
        assertCode(ErrorCode.QUEUES_UNREAD, () -> admin.alterTopic("orders", 2, 2, Admin.UNCHANGED));
        read("risk");
        read("audit");
        broker.store(3, "b");
        admin.alterTopic("orders", 0, 2, Admin.UNCHANGED);
        read("risk");
        assertCode(ErrorCode.QUEUES_UNREAD, () -> admin.alterTopic("orders", 2, 0, Admin.UNCHANGED));
        assertEquals(4, admin.describeTopic("orders").readQueueCount());

        read("audit");
        broker.store(1, "in a queue that stays");
        assertEquals(2, admin.alterTopic("orders", 2, 0, Admin.UNCHANGED).readQueueCount());
    }

    @Test
    void shouldKeepQueuesWithLastValuesUnlessForced()
    {
        admin.keepLastValues("orders", 10, 100);
        broker.store("orders", new OutgoingMessage().queueId(2).keys(bytes("k"), 0, 1).body(bytes("v"), 0, 1));
        read("risk");

        assertEquals(3, admin.forceAlterTopic("orders", 3, 3, Admin.UNCHANGED).readQueueCount());
        assertCode(ErrorCode.QUEUES_UNREAD, () -> admin.alterTopic("orders", 2, 2, Admin.UNCHANGED));
        assertEquals(2, admin.forceAlterTopic("orders", 2, 2, Admin.UNCHANGED).readQueueCount());
    }

    @Test
    void shouldKeepTheQueuesOfKeysUnlessForced()
    {
        admin.keepLastValues("orders", 10, 100);
        assertEquals(5, admin.alterTopic("orders", 5, 5, Admin.UNCHANGED).writeQueueCount());
        broker.store("orders", new OutgoingMessage().queueId(0).keys(bytes("k"), 0, 1).body(bytes("v"), 0, 1));

        assertCode(ErrorCode.KEYS_WOULD_MOVE, () -> admin.alterTopic("orders", 6, 6, Admin.UNCHANGED));
        assertCode(ErrorCode.KEYS_WOULD_MOVE, () -> admin.alterTopic("orders", 0, 2, Admin.UNCHANGED));
        assertEquals(6, admin.alterTopic("orders", 6, 5, Admin.UNCHANGED).readQueueCount());
        assertEquals(6, admin.forceAlterTopic("orders", 6, 6, Admin.UNCHANGED).writeQueueCount());
    }

    @Test
    void shouldRefuseMoreWriteQueuesThanReadQueuesUnlessForced()
    {
        assertCode(ErrorCode.QUEUES_UNREADABLE, () -> admin.alterTopic("orders", 0, 5, Admin.UNCHANGED));
        assertCode(ErrorCode.QUEUES_UNREADABLE, () -> admin.alterTopic("orders", 3, 0, Admin.UNCHANGED));

        assertEquals(5, admin.forceAlterTopic("orders", 0, 5, Admin.UNCHANGED).writeQueueCount());
        assertEquals(Permission.READ, admin.alterTopic("orders", 0, 0, Permission.READ).permission());
    }

    private void read(final String group)
    {
        try (Subscriber member =
            other.addSubscriber(new Subscription().topic("orders").group(group).commitsDelivered(true)))
        {
            member.awaitConnected(TIMEOUT);
            passMs(100, () -> member.poll((message) -> {}, 10));
        }
    }
}
