package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.ADMIN_TOKEN;
import static io.perigee.broker.config.BrokerContext.AUTO_CREATE_QUEUES;
import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Topics that are altered, deleted and created again, and the permission of the broker.
 */
class TopicChangeTest
{
    private static final Path DATA = Path.of("/data");
    private static final Path QUEUES = DATA.resolve("consumequeue");
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int AS_BEFORE = -1;

    private int autoCreateQueues;
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx
        .set(CHECKPOINT_INTERVAL, INTERVAL_NS).set(ADMIN_TOKEN, "secret").set(AUTO_CREATE_QUEUES, autoCreateQueues));
    private TestClient client = TestClient.connected(fixture, Lane.REQUEST);

    @AfterEach
    void after()
    {
        fixture.close();
        assertEquals(List.of(), fixture.terminations);
    }

    @Test
    void shouldNameTheReasonOfARefusedSend()
    {
        client.alterTopic("orders", 0, 0, Permission.READ);
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.TOPIC_NOT_WRITABLE, send());
        client.alterTopic("orders", 0, 0, Permission.READ_WRITE);
        assertEquals(ErrorCode.OK, topicStatus());
        client.alterBroker(Permission.READ);
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.BROKER_DRAINED, send());

        fixture.killAndStart();
        client = TestClient.connected(fixture, Lane.REQUEST);
        assertEquals(ErrorCode.BROKER_DRAINED, send());
        client.alterBroker(Permission.READ_WRITE);
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.OK, send());
    }

    @Test
    void shouldRefusePullsIfTheBrokerMayNotBeRead()
    {
        client.alterBroker(Permission.WRITE);
        assertEquals(ErrorCode.OK, topicStatus());
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pullQueue(1, 0);

        assertEquals(ErrorCode.TOPIC_NOT_READABLE, pullEnd(consumer));
        assertEquals(ErrorCode.OK, send());
    }

    @Test
    void shouldKeepQueuesReadableUntilTheReadQueuesShrink()
    {
        client.alterTopic("orders", 2, 1, AS_BEFORE);
        final TopicReplyDecoder reply = topicReply();
        assertEquals(2, reply.readQueueCount());
        assertEquals(1, reply.writeQueueCount());
        assertEquals(Permission.READ_WRITE, reply.permission());
        client.send(1, 1, "from a producer that does not know it yet");
        assertEquals(0, client.offsetOfStored());

        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pullQueue(1, 1);
        assertEquals(RecordsDecoder.TEMPLATE_ID, consumer.templateId(consumer.reply()));
        client.alterTopic("orders", 1, 1, AS_BEFORE, true);
        assertEquals(ErrorCode.OK, topicStatus());
        fixture.pass(2 * INTERVAL_NS);
        assertEquals(ErrorCode.QUEUE_NOT_FOUND, pullEnd(consumer));
        client.send(1, 1, "too late");
        assertEquals(ErrorCode.QUEUE_NOT_FOUND.status(), client.ackStatus());
    }

    @Test
    void shouldStoreNoMessageInQueueWhoseRemovalIsNotCommittedYet()
    {
        client.alterTopic("orders", 1, 1, AS_BEFORE);
        client.send(1, 1, "no consumer would read it");

        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.QUEUE_NOT_FOUND.status(), client.ackStatus());
    }

    @Test
    void shouldAddQueues()
    {
        client.alterTopic("orders", 4, 4, AS_BEFORE);
        assertEquals(4, topicReply().queueCount());
        client.send(1, 3, "to a new queue");
        assertEquals(0, client.offsetOfStored());
        client.alterTopic("orders", 0, 1 << 20, AS_BEFORE);
        assertEquals(ErrorCode.QUEUE_COUNT_INVALID, topicStatus());
        client.alterTopic("orders", 0, 0, 8);
        assertEquals(ErrorCode.REQUEST_INVALID, topicStatus());
        client.alterTopic("fills", 1, 1, AS_BEFORE);
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, topicStatus());
    }

    @Test
    void shouldEndThePullsOfADeletedTopic()
    {
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pullQueue(1, 0);
        assertNull(consumer.reply());
        client.deleteTopic("orders");
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, send());
        fixture.pass(2 * INTERVAL_NS);

        assertEquals(ErrorCode.TOPIC_NOT_FOUND, pullEnd(consumer));
        client.deleteTopic("orders");
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, topicStatus());
    }

    @Test
    void shouldCreateATopicRightAfterItsDeletion()
    {
        client.createTopic("fills", 1);
        client.deleteTopic("fills");
        client.createTopic("fills", 3);
        client.deleteTopic("fills");
        client.createTopic("fills", 2);
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(ErrorCode.OK, topicStatus());
        final TopicReplyDecoder reply = topicReply();
        assertEquals(ErrorCode.OK.status(), reply.status());
        assertEquals(4, reply.topicId());
        assertEquals(2, reply.queueCount());
    }

    @Test
    void shouldRemoveTheFilesOfADeletedTopic()
    {
        storeFills();
        assertTrue(fixture.storage.exists(QUEUES.resolve("fills")));
        client.deleteTopic("fills");
        assertEquals(ErrorCode.OK, topicStatus());
        fixture.pass(2 * INTERVAL_NS);

        assertFalse(fixture.storage.exists(QUEUES.resolve("fills")));
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldStartEmptyAfterAKillBeforeTheFilesWereRemoved()
    {
        storeFills();
        client.deleteTopic("fills");
        client.createTopic("fills", 1);
        assertEquals(ErrorCode.OK, topicStatus());
        assertEquals(3, topicReply().topicId());
        assertTrue(fixture.storage.exists(QUEUES.resolve("fills")));
        fixture.killAndStart();
        client = TestClient.connected(fixture, Lane.REQUEST);

        assertIsEmpty();
        fixture.pass(2 * INTERVAL_NS);
        assertEquals(List.of("fills.3", "orders"), storedTopics());
    }

    @Test
    void shouldStartEmptyFromAnOlderSnapshot()
    {
        storeFills();
        client.deleteTopic("fills");
        assertEquals(ErrorCode.OK, topicStatus());
        client.createTopic("fills", 1);
        assertEquals(ErrorCode.OK, topicStatus());
        fixture.pass(2 * INTERVAL_NS);
        final SnapshotStore snapshots = new SnapshotStore(fixture.storage, DATA);
        final long[] positions = snapshots.positions();
        fixture.storage.flipBit(snapshots.file(positions[positions.length - 1]), 70, 3);
        fixture.killAndStart();
        client = TestClient.connected(fixture, Lane.REQUEST);

        assertEquals(1, fixture.errors.size());
        assertIsEmpty();
        fixture.stop();
        fixture.start();
        client = TestClient.connected(fixture, Lane.REQUEST);
        client.send(3, 0, "after the only one");
        assertEquals(1, client.offsetOfStored());
    }

    @Test
    void shouldAcceptChangesFromOtherHostsWithTheTokenOnly()
    {
        client.link().remote();
        client.createTopic("fills", 1);
        assertEquals(ErrorCode.NOT_AUTHORIZED, topicStatus());
        client.authorize("Secret");
        client.deleteTopic("orders");
        assertEquals(ErrorCode.NOT_AUTHORIZED, topicStatus());
        client.alterTopic("orders", 1, 1, AS_BEFORE, true);
        assertEquals(ErrorCode.NOT_AUTHORIZED, topicStatus());
        client.alterBroker(Permission.READ);
        assertEquals(ErrorCode.NOT_AUTHORIZED, topicStatus());
        client.resetOffset(1, 0, true);
        assertEquals(ErrorCode.NOT_AUTHORIZED.status(),
            new OffsetReplyDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader()).status());
        client.alterBroker(AS_BEFORE);
        assertEquals(Permission.READ_WRITE, topicReply().brokerPermission());

        client.authorize("secret");
        client.createTopic("fills", 1);
        assertEquals(ErrorCode.OK, topicStatus());
    }

    @Test
    void shouldCreateTopicsForProducersOnlyIfItIsSetTo()
    {
        client.link().remote();
        client.createTopic("fills", 0);
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, topicStatus());
        client.createTopic("orders", 0);
        assertEquals(2, topicReply().queueCount());

        autoCreateQueues = 3;
        fixture.killAndStart();
        client = TestClient.connected(fixture, Lane.REQUEST);
        client.link().remote();
        client.createTopic("fills", 0);
        assertEquals(3, topicReply().queueCount());
        client.createTopic("orders", 0);
        assertEquals(2, topicReply().queueCount());
        client.createTopic("fills", 2);
        assertEquals(ErrorCode.NOT_AUTHORIZED, topicStatus());
    }

    /** Store messages in topic 2 and in topic 1, and wait for their consume queues. */
    private void storeFills()
    {
        client.createTopic("fills", 1);
        assertEquals(ErrorCode.OK, topicStatus());
        for (int i = 0; i < 5; i++)
        {
            client.send(2, 0, "fill " + i);
            assertEquals(i, client.offsetOfStored());
        }
        assertEquals(ErrorCode.OK, send());
        fixture.pass(2 * INTERVAL_NS);
    }

    private void assertIsEmpty()
    {
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pullQueue(3, 0);
        assertNull(consumer.reply());
        client.send(3, 0, "the only one");
        assertEquals(0, client.offsetOfStored());
        final RecordsDecoder records =
            new RecordsDecoder().wrapAndApplyHeader(consumer.reply(), 0, new MessageHeaderDecoder());
        assertEquals(1, records.recordCount());
        assertEquals(1, records.maxQueueOffset());
    }

    private List<String> storedTopics()
    {
        return fixture.storage.list(QUEUES);
    }

    private ErrorCode send()
    {
        client.send(1, 0, "an order");
        return ErrorCode.of(client.ackStatus());
    }

    private ErrorCode topicStatus()
    {
        return ErrorCode.of(topicReply().status());
    }

    private TopicReplyDecoder topicReply()
    {
        return new TopicReplyDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader());
    }

    private static ErrorCode pullEnd(final TestClient consumer)
    {
        MutableDirectBuffer frame = consumer.reply();
        while (PullEndDecoder.TEMPLATE_ID != consumer.templateId(frame))
        {
            frame = consumer.reply();
        }
        return ErrorCode.of(new PullEndDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader()).status());
    }
}
