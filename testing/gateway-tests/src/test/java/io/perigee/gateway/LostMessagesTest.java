package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

import static io.perigee.gateway.RawConsumer.tags;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A queue loses two messages that a consumer has pulled. */
@Tag("system")
@Timeout(60)
class LostMessagesTest
{
    @Test
    void shouldLetAnOrderlyConsumerWaitAlsoAfterARestartOfTheGateway() throws Exception
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
            RawConsumer consumer = new RawConsumer(fixture))
        {
            loseMessages(fixture, consumer, true, 1);
            Await.until(() -> waits(consumer));

            fixture.restartGateway();
            consumer.raw.close();
            consumer.raw = fixture.rawBroker();
            consumer.join("CONSUME_PASSIVELY");
            lock(consumer);
            consumer.commit(1);
            assertTrue(waits(consumer));
            assertTrue(fixture.admin(Admin::listWaitingQueues).stream().map(WaitingQueue::reason)
                .anyMatch(ErrorCode.WAITS_AFTER_LOSS::equals));

            consumer.reset(0);
            Await.until(() -> ResultCode.SUCCESS == consumer.raw.call(consumer.pull(0)).code());
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 1"})
    void shouldContinueIfAllWereConsumedOrTheConsumerIsConcurrent(final boolean isOrderly, final long consumed)
        throws Exception
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {});
            RawConsumer consumer = new RawConsumer(fixture))
        {
            loseMessages(fixture, consumer, isOrderly, consumed);

            Await.until(() -> ResultCode.PULL_OFFSET_MOVED == consumer.raw.call(consumer.pull(2)).code());
            assertEquals(List.of("c"), tags(consumer.raw.call(consumer.pull(0))));
        }
    }

    private static void loseMessages(
        final GatewayFixture fixture, final RawConsumer consumer, final boolean isOrderly, final long consumed)
        throws Exception
    {
        consumer.join("CONSUME_PASSIVELY");
        consumer.produce("a", "b");
        consumer.raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET));
        if (isOrderly)
        {
            lock(consumer);
        }
        assertEquals(List.of("a", "b"), tags(consumer.raw.call(consumer.pull(0))));
        consumer.commit(consumed);
        try (Admin admin = fixture.client().admin())
        {
            admin.deleteTopic(consumer.topic);
            admin.createTopic(consumer.topic, 1);
        }
        consumer.produce("c");
    }

    private static boolean waits(final RawConsumer consumer)
    {
        return String.valueOf(consumer.raw.call(consumer.pull(2)).remark()).contains("PG-2122");
    }

    private static void lock(final RawConsumer consumer)
    {
        consumer.raw.call(Command.request(RequestCode.LOCK_BATCH_MQ).json(Map.of("consumerGroup", consumer.group,
            "clientId", "raw", "mqSet", List.of(Map.of("topic", consumer.topic, "queueId", 0)))));
    }
}
