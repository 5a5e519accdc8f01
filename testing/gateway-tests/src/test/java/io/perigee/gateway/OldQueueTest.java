package io.perigee.gateway;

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
    void shouldReadAnAddedQueueFromItsFirstMessage() throws Exception
    {
        try (GatewayFixture fixture = newFixture(); RawConsumer consumer = new RawConsumer(fixture))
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
            assertEquals(1, RawConsumer.messages(raw.call(consumer.request(RequestCode.POP_MESSAGE).with("queueId", 2)
                .with("initMode", 1).with("maxMsgNums", 1).with("invisibleTime", 60_000).with("pollTime", 20_000)
                .with("bornTime", System.currentTimeMillis() + HOUR_MS))).size());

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
        try (GatewayFixture fixture = newFixture(); RawConsumer consumer = new RawConsumer(fixture))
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

    private static GatewayFixture newFixture()
    {
        return new GatewayFixture(
            (server) -> {}, (gateway) -> gateway.client().epochClock(() -> System.currentTimeMillis() + HOUR_MS));
    }
}
