package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.server.FreePorts;
import org.agrona.CloseHelper;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An orderly consumer trusts its lock for 30 s, also if the gateway that has granted it is gone. */
@Tag("system")
@Timeout(120)
class FormerLocksTest
{
    private final int port = FreePorts.find("127.0.0.1", 4);
    private final GatewayFixture fixture = new GatewayFixture((server) -> {},
        (gateway) -> gateway.set(GatewayContext.PORT, port).set(GatewayContext.BROKER_PORT, port + 3));
    private final RawConsumer consumer = new RawConsumer(fixture);

    @BeforeEach
    void restartWithALockHeld() throws Exception
    {
        consumer.produce("a", "b");
        assertTrue(locks(consumer.raw, consumer.group, "holder"));
        assertEquals(ResultCode.SUCCESS, consumer.commit(1));
        fixture.restartGateway();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(consumer, fixture);
    }

    @Test
    void shouldGrantTheLockOnlyToItsFormerHolder()
    {
        try (RawClient holder = fixture.rawBroker(); RawClient rival = fixture.rawBroker())
        {
            assertFalse(locks(rival, consumer.group, "rival"));
            assertTrue(locks(rival, "new-group", "rival"));

            holder.call(consumer.pull(1));

            assertFalse(locks(rival, consumer.group, "rival"));
            assertTrue(locks(holder, consumer.group, "holder"));
        }
    }

    @Test
    @Tag("long")
    void shouldGrantTheLockOfAHolderThatIsGone()
    {
        try (RawClient rival = fixture.rawBroker())
        {
            assertTrue(Deadline.after(Duration.ofSeconds(60)).await(() -> locks(rival, consumer.group, "rival")));
        }
    }

    @Test
    @Tag("long")
    void shouldKeepTheOrderOfTwoConsumersThroughARestart() throws Exception
    {
        final String topic = fixture.newTopic(1);
        final List<Long> offsets = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> release = new CompletableFuture<>();
        final MessageListenerOrderly listener = (messages, context) ->
        {
            offsets.add(messages.get(0).getQueueOffset());
            release.join();
            return ConsumeOrderlyStatus.SUCCESS;
        };
        fixture.producer().send(List.of(new Message(topic, new byte[1]), new Message(topic, new byte[1])));
        final DefaultMQPushConsumer holder = orderly("second", topic, listener);
        DefaultMQPushConsumer rival = holder;
        try
        {
            Await.until(() -> 1 == offsets.size() &&
                0 == fixture.admin((admin) -> admin.committedOffset("orderly", topic, 0)));
            fixture.restartGateway();
            // The member with the first id gets the queue.
            rival = orderly("first", topic, listener);
            Await.until(() -> offsets.size() > 1 || !fixture.notices("orderly waits for its locks").isEmpty());
            assertEquals(List.of(0L), offsets);

            release.complete(null);
            assertTrue(Deadline.after(Duration.ofSeconds(90)).await(() -> offsets.contains(1L)));
        }
        finally
        {
            release.complete(null);
            holder.shutdown();
            rival.shutdown();
        }
    }

    private DefaultMQPushConsumer orderly(final String id, final String topic, final MessageListenerOrderly listener)
        throws Exception
    {
        final DefaultMQPushConsumer orderly = fixture.configure(new DefaultMQPushConsumer("orderly"));
        orderly.setInstanceName(id);
        orderly.subscribe(topic, "*");
        orderly.registerMessageListener(listener);
        orderly.start();
        return orderly;
    }

    private boolean locks(final RawClient client, final String group, final String clientId)
    {
        return !client.call(Command.request(RequestCode.LOCK_BATCH_MQ).json(Map.of("consumerGroup", group,
            "clientId", clientId, "mqSet", List.of(Map.of("topic", consumer.topic, "queueId", 0)))))
            .json().objects("lockOKMQSet").isEmpty();
    }
}
