package io.perigee.gateway;

import io.perigee.gateway.consume.GroupStart;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** For the gateway, each message is an hour old. */
@Tag("system")
@Timeout(60)
class OldQueueTest
{
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    @Test
    void shouldStartANewGroupAtTheFirstMessageUnlessItHasChosen() throws Exception
    {
        try (GatewayFixture fixture = newFixture(GroupStart.FIRST); RawConsumer consumer = new RawConsumer(fixture))
        {
            final RawClient raw = consumer.raw;
            final Command query = consumer.request(RequestCode.QUERY_CONSUMER_OFFSET);
            consumer.produce("a");
            assertEquals(0, raw.call(query).longValue("offset", -1));
            consumer.join("CONSUME_PASSIVELY");
            assertEquals(0, raw.call(query).longValue("offset", -1));

            consumer.join("CONSUME_PASSIVELY", "CONSUME_FROM_TIMESTAMP");
            assertEquals(ResultCode.QUERY_NOT_FOUND, raw.call(query).code());
            assertEquals(1, RawConsumer.messages(popFromEnd(consumer, 0, 20_000)).size());
        }
    }

    @Test
    void shouldStartAPopAtTheEndIfClientsChoose() throws Exception
    {
        try (GatewayFixture fixture = newFixture(GroupStart.CLIENT); RawConsumer consumer = new RawConsumer(fixture))
        {
            consumer.produce("a");

            assertEquals(ResultCode.POLLING_TIMEOUT, popFromEnd(consumer, 0, 500).code());
            Await.until(() -> 1 == consumer.committed());
        }
    }

    @Test
    void shouldReadAnAddedQueueFromItsFirstMessage() throws Exception
    {
        try (GatewayFixture fixture = newFixture(GroupStart.CLIENT); RawConsumer consumer = new RawConsumer(fixture))
        {
            final RawClient raw = consumer.raw;
            consumer.produce("a");
            assertEquals(
                ResultCode.QUERY_NOT_FOUND, raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET)).code());
            assertEquals(ResultCode.SUCCESS, consumer.commit(1));
            fixture.admin((admin) -> admin.alterTopic(consumer.topic, 3, 3, -1));
            for (int queueId = 1; queueId < 3; queueId++)
            {
                final Command send = consumer.request(RequestCode.SEND_MESSAGE).with("queueId", queueId);
                Await.until(() -> ResultCode.SUCCESS == raw.call(send.body(new byte[1])).code());
            }

            final Command query = consumer.request(RequestCode.QUERY_CONSUMER_OFFSET).with("queueId", 1);
            assertEquals(0, raw.call(query).longValue("offset", -1));
            assertEquals(1, RawConsumer.messages(popFromEnd(consumer, 2, 20_000)).size());

            fixture.restartGateway();
            try (RawClient next = fixture.rawBroker())
            {
                assertEquals(0, next.call(query).longValue("offset", -1));
            }
        }
    }

    @Test
    void shouldStartOnlyRetriesAtTheFirstMessage() throws Exception
    {
        try (GatewayFixture fixture = newFixture(GroupStart.CLIENT); RawConsumer consumer = new RawConsumer(fixture))
        {
            final RawClient raw = consumer.raw;
            final String retries = "%RETRY%" + consumer.group;
            final Command query = consumer.request(RequestCode.QUERY_CONSUMER_OFFSET);
            consumer.produce("a");
            consumer.join("CONSUME_PASSIVELY");
            assertEquals(ResultCode.SUCCESS,
                raw.call(consumer.request(RequestCode.SEND_MESSAGE).with("topic", retries).body(new byte[1])).code());

            assertEquals(ResultCode.QUERY_NOT_FOUND, raw.call(query).code());
            assertEquals(ResultCode.PULL_NOT_FOUND, raw.call(consumer.pull(1)).code());
            assertEquals(0, raw.call(query.with("topic", retries)).longValue("offset", -1));
        }
    }

    private static Command popFromEnd(final RawConsumer consumer, final int queueId, final int waitMs)
    {
        return consumer.raw.call(consumer.request(RequestCode.POP_MESSAGE).with("queueId", queueId)
            .with("initMode", 1).with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", waitMs)
            .with("bornTime", System.currentTimeMillis() + HOUR_MS));
    }

    private static GatewayFixture newFixture(final GroupStart start)
    {
        return new GatewayFixture((server) -> {}, (gateway) -> gateway.set(GatewayContext.GROUP_START, start)
            .client().epochClock(() -> System.currentTimeMillis() + HOUR_MS));
    }
}
