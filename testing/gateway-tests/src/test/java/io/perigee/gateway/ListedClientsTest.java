package io.perigee.gateway;

import io.perigee.client.ClientInfo;
import io.perigee.process.Await;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** RocketMQ's clients in the list of their broker. */
@Tag("system")
@Timeout(120)
class ListedClientsTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();

    @Test
    void shouldFollowTheLagOfAConsumerThatStopsPullingAndDisconnectIt() throws Exception
    {
        try (RawConsumer consumer = new RawConsumer(fixture))
        {
            consumer.produce("a", "a");
            consumer.join("CONSUME_ACTIVELY");
            assertEquals(2, RawConsumer.messages(consumer.raw.call(consumer.pull(0))).size());
            consumer.produce("a", "a", "a");

            final ClientInfo reader = await(consumer.topic, (client) -> 3 == client.traffic().lag());
            assertEquals("raw", reader.name());
            assertEquals(List.of(List.of("gateway"), List.of(consumer.topic), List.of(consumer.group)),
                List.of(reader.transports(), reader.reads(), reader.groups()));
            assertEquals(2, reader.traffic().read());
            final ClientInfo writer = await(consumer.topic, (client) -> client.writes().contains(consumer.topic));
            assertTrue(writer.version().startsWith("rocketmq-java/") && writer.traffic().written() >= 2);

            assertTrue(fixture.admin((admin) -> admin.disconnectClient(reader)).booleanValue());
            Await.until(() -> list(consumer.topic).stream().noneMatch((client) -> "raw".equals(client.name())));
            assertNull(consumer.raw.nextResponse(), "the connection is closed");
        }
    }

    @Test
    void shouldMoveAQueueToTheMemberThatPullsItNow() throws Exception
    {
        try (RawConsumer consumer = new RawConsumer(fixture); RawClient next = fixture.rawBroker())
        {
            consumer.produce("a", "a", "a");
            consumer.join("CONSUME_ACTIVELY");
            consumer.raw.call(consumer.pull(0).with("maxMsgNums", 1));
            await(consumer.topic, (client) -> 2 == client.traffic().lag());

            assertEquals(2, RawConsumer.messages(next.call(consumer.pull(1))).size());
            await(consumer.topic, (client) -> 2 == client.traffic().read());
            Await.until(() -> list(consumer.topic).stream().noneMatch((client) -> "raw".equals(client.name())));
        }
    }

    @Test
    void shouldCountTheMessagesThatAPushConsumerHasNotHandled() throws Exception
    {
        final CountDownLatch release = new CountDownLatch(1);
        final DefaultMQPushConsumer push = fixture.configure(new DefaultMQPushConsumer(GatewayFixture.newName("g")));
        try (RawConsumer source = new RawConsumer(fixture))
        {
            push.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            push.setPersistConsumerOffsetInterval(200);
            push.setPullThresholdForQueue(1);
            push.subscribe(source.topic, "*");
            push.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
            {
                Await.until(() -> !"slow".equals(messages.get(0).getTags()) || 0 == release.getCount());
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            push.start();
            source.produce("slow", "slow", "slow");

            final ClientInfo slow = await(source.topic, (client) -> 3 == client.traffic().lag());
            assertEquals(push.buildMQClientId(), slow.name());
            assertTrue(fixture.admin((admin) -> admin.disconnectClient(slow)).booleanValue());
            await(source.topic, (client) -> client.connectedMs() > slow.connectedMs() && 3 == client.traffic().lag());
            release.countDown();
            await(source.topic, (client) -> slow.id().equals(client.id()) && 0 == client.traffic().lag());
        }
        finally
        {
            release.countDown();
            push.shutdown();
        }
    }

    private ClientInfo await(final String topic, final Predicate<ClientInfo> condition)
    {
        final AtomicReference<ClientInfo> found = new AtomicReference<>();
        Await.until(() ->
        {
            found.set(list(topic).stream().filter(condition).findAny().orElse(null));
            return null != found.get();
        });
        return found.get();
    }

    private List<ClientInfo> list(final String topic)
    {
        return fixture.admin((admin) -> admin.listClients(topic)).stream()
            .filter((client) -> client.transports().contains("gateway")).toList();
    }
}
