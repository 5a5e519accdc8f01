package io.perigee.gateway;

import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.journal.JournalContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Consumers bring offsets that this gateway has not given them. The broker has started with two messages in each queue,
 * as from a backup, and the groups have committed the first. For the gateway, each message is an hour old.
 */
@Tag("system")
@Timeout(60)
class StaleOffsetTest
{
    private static final String PUSH = "CONSUME_PASSIVELY";
    private static final int RESTORED_COUNT = 6;
    private static final ArrayDeque<RawConsumer> RESTORED = new ArrayDeque<>();
    private static GatewayFixture fixture;

    @BeforeAll
    static void start(@TempDir final Path data)
    {
        try (GatewayFixture before = launch(data))
        {
            while (RESTORED.size() < RESTORED_COUNT)
            {
                try (RawConsumer consumer = new RawConsumer(before))
                {
                    sendTwo(consumer);
                    consumer.commit(1);
                    RESTORED.add(consumer);
                }
            }
        }
        fixture = launch(data);
    }

    @AfterAll
    static void stop()
    {
        fixture.close();
    }

    @ParameterizedTest
    @CsvSource({ PUSH + ", 1, 2, 4", PUSH + ", 1, 3, 1", PUSH + ", 3, 3, 1", PUSH + ", 2, 3, 2", PUSH + ", 1, 9, 1",
        "CONSUME_ACTIVELY, 1, 3, 4" })
    void shouldReturnPushConsumerThatIsPastTheRestoredMessages(
        final String type, final long commit, final long pull, final long next)
    {
        try (RawConsumer consumer = RESTORED.remove())
        {
            consumer.raw = fixture.rawBroker();
            sendTwo(consumer);
            consumer.join(type);
            consumer.raw.sendOneWay(consumer.request(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", commit));
            consumer.raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET));

            assertEquals(next, consumer.raw.call(consumer.pull(pull)).longValue("nextBeginOffset"));
        }
    }

    @Test
    void shouldStartRecreatedTopicAtItsFirstMessageWhateverItsAge()
    {
        try (RawConsumer consumer = new RawConsumer(fixture))
        {
            sendTwo(consumer);
            consumer.join(PUSH);

            assertEquals(0, consumer.raw.call(consumer.pull(1)).longValue("nextBeginOffset"));
        }
    }

    @Test
    void shouldStoreWhereANewGroupHasStartedBeforeItsHeartbeat()
    {
        try (RawConsumer consumer = new RawConsumer(fixture))
        {
            final RawClient raw = consumer.raw;
            sendTwo(consumer);
            assertEquals(
                ResultCode.QUERY_NOT_FOUND, raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET)).code());
            raw.call(consumer.pull(1));
            consumer.join(PUSH);

            assertEquals(ResultCode.PULL_NOT_FOUND, raw.call(consumer.pull(2)).code());
            assertEquals(1, raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET)).longValue("offset", -1));
            assertEquals(1, consumer.committed());
        }
    }

    private static GatewayFixture launch(final Path data)
    {
        final long hourMs = Duration.ofHours(1).toMillis();
        return new GatewayFixture((server) -> server.set(JournalContext.DIRECTORY, data),
            (gateway) -> gateway.client().epochClock(() -> System.currentTimeMillis() + hourMs));
    }

    private static void sendTwo(final RawConsumer consumer)
    {
        for (int i = 0; i < 2; i++)
        {
            assertEquals(ResultCode.SUCCESS,
                consumer.raw.call(consumer.request(RequestCode.SEND_MESSAGE).body(new byte[1])).code());
        }
    }
}
