package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Retention has removed the first messages of a queue, and its groups have offsets only at another broker. */
@Tag("system")
@Timeout(120)
class UnmetQueueTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void shouldLetOnlyAGroupWaitThatIsOlderThanTheRemovedMessages(@TempDir final Path data) throws Exception
    {
        try (GatewayFixture fixture = fixture();
            RawConsumer consumer = new RawConsumer(fixture);
            Admin admin = fixture.client().admin(fixture.brokerName());
            PerigeeServer second = PerigeeServer.launch(fixture.secondBroker(data).topic(consumer.topic, 1)))
        {
            fixture.awaitSecondBroker(second);
            readAtSecondBroker(fixture, consumer.topic, consumer.group);
            readAtSecondBroker(fixture, consumer.topic, "popping");
            removeFirstMessages(consumer, admin);
            readAtSecondBroker(fixture, consumer.topic, "new");

            consumer.join("CONSUME_PASSIVELY");
            lock(consumer);
            final Command start = consumer.raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET));
            assertEquals("0", start.text("offset", ""));
            final Command refused = consumer.raw.call(consumer.pull(0));
            assertTrue(refused.remark().contains("perigee groups skip " + consumer.group), refused.remark());

            assertEquals(ResultCode.SUCCESS, popInOrder(consumer, "new").code());
            assertEquals(1, fixture.notices("group new starts at offset ").size());
            assertEquals(ResultCode.POLLING_TIMEOUT, popInOrder(consumer, "popping").code());
            assertEquals(0, admin.committedOffset("popping", consumer.topic, 0));
        }
    }

    @Test
    void shouldLetOrderlyClientsWaitForABrokerThatMayHaveOffsets(@TempDir final Path data) throws Exception
    {
        try (GatewayFixture fixture = fixture();
            RawConsumer consumer = new RawConsumer(fixture);
            Admin admin = fixture.client().admin(fixture.brokerName()))
        {
            try (PerigeeServer second = PerigeeServer.launch(fixture.secondBroker(data).topic(consumer.topic, 1)))
            {
                fixture.awaitSecondBroker(second);
                readAtSecondBroker(fixture, consumer.topic, consumer.group);
            }
            removeFirstMessages(consumer, admin);
            consumer.join("CONSUME_PASSIVELY");
            final Command query = consumer.request(RequestCode.QUERY_CONSUMER_OFFSET);

            assertNotEquals("0", consumer.raw.call(query).text("offset"));
            final int reportCount = fixture.notices("broker second may have earlier offsets").size();
            lock(consumer);
            for (final Command refused : List.of(consumer.raw.call(query), popInOrder(consumer, "popping")))
            {
                assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, refused.code());
                assertTrue(refused.remark().contains("perigee cluster remove second"), refused.remark());
            }
            assertEquals(1, reportCount);

            try (PerigeeServer second = PerigeeServer.launch(fixture.secondBroker(data).topic(consumer.topic, 1)))
            {
                fixture.awaitSecondBroker(second);
                Await.until(() -> "0".equals(consumer.raw.call(query).text("offset", "")));
                Await.until(() -> ResultCode.SUCCESS == popInOrder(consumer, "popping").code());
            }
        }
    }

    @Test
    void shouldLetAGroupWaitWhoseOffsetsWereAtARemovedBroker(@TempDir final Path data) throws Exception
    {
        try (GatewayFixture fixture = fixture();
            RawConsumer consumer = new RawConsumer(fixture);
            Admin admin = fixture.client().admin(fixture.brokerName()))
        {
            try (PerigeeServer second = PerigeeServer.launch(fixture.secondBroker(data).topic(consumer.topic, 1)))
            {
                fixture.awaitSecondBroker(second);
                readAtSecondBroker(fixture, consumer.topic, consumer.group);
            }
            removeFirstMessages(consumer, admin);
            admin.removeBroker("second");

            consumer.join("CONSUME_PASSIVELY");
            lock(consumer);
            final Command start = consumer.raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET));
            assertEquals("0", start.text("offset", ""));
        }
    }

    @Test
    void shouldLetOrderlyClientsWaitForAWholeRoute(@TempDir final Path data) throws Exception
    {
        try (GatewayFixture fixture = fixture();
            RawConsumer consumer = new RawConsumer(fixture);
            PerigeeServer second = PerigeeServer.launch(small(fixture.secondBroker(data)).topic(consumer.topic, 1)))
        {
            fixture.awaitSecondBroker(second);
            consumer.raw.close();
            consumer.raw = new RawClient(fixture.brokerAddress("second"));
            try (Admin admin = fixture.client().admin("second"))
            {
                removeFirstMessages(consumer, admin);
            }
            fixture.server().close();

            final Command refused = popInOrder(consumer, "popping");

            assertEquals(ResultCode.SERVICE_NOT_AVAILABLE, refused.code());
            assertTrue(refused.remark().contains("may have earlier offsets"), refused.remark());
        }
    }

    private static GatewayFixture fixture()
    {
        return new GatewayFixture(UnmetQueueTest::small, (gateway) -> {});
    }

    private static PerigeeServerContext small(final PerigeeServerContext server)
    {
        return server.set(JournalContext.SEGMENT_LENGTH, 1 << 20).set(BrokerContext.MAX_MESSAGE_LENGTH, 256 << 10)
            .set(BrokerContext.CHECKPOINT_LENGTH, 1L << 20).set(JournalContext.RETENTION_LENGTH, 4L << 20);
    }

    private static void removeFirstMessages(final RawConsumer consumer, final Admin admin)
    {
        Await.until(() ->
        {
            consumer.raw.call(consumer.request(RequestCode.SEND_MESSAGE).body(new byte[200_000]));
            return admin.queueOffsets(consumer.topic, 0).minOffset() > 0;
        });
    }

    private static void lock(final RawConsumer consumer)
    {
        consumer.raw.call(Command.request(RequestCode.LOCK_BATCH_MQ).json(Map.of("consumerGroup", consumer.group,
            "clientId", "raw", "mqSet", List.of(Map.of("topic", consumer.topic, "queueId", 0)))));
    }

    private static Command popInOrder(final RawConsumer consumer, final String group)
    {
        return consumer.raw.call(consumer.request(RequestCode.POP_MESSAGE).with("consumerGroup", group)
            .with("order", "true").with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", 3_000));
    }

    private static void readAtSecondBroker(final GatewayFixture fixture, final String topic, final String group)
    {
        try (Subscriber member =
            fixture.client().addSubscriber(new Subscription().broker("second").group(group).topic(topic)))
        {
            member.awaitConnected(TIMEOUT);
            assertTrue(member.awaitCommits(TIMEOUT));
        }
    }
}
