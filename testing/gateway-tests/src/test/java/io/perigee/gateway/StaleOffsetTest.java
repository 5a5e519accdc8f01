package io.perigee.gateway;

import io.perigee.gateway.consume.GroupStart;
import io.perigee.gateway.remoting.Command;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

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
    private static final List<String> NOTICES = new CopyOnWriteArrayList<>();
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

    @ParameterizedTest
    @CsvSource({ "true, 0", "false, 2" })
    void shouldReturnALitePullConsumerThatCommitsAutomatically(final String autoCommit, final long next)
    {
        try (RawConsumer member = new RawConsumer(fixture); RawClient raw = fixture.rawBroker())
        {
            sendTwo(member);
            member.join("CONSUME_ACTIVELY");
            raw.send(member.pull(1));
            raw.send(Command.success().json(Map.of("properties", Map.of("autoCommit", autoCommit)))
                .answering(raw.nextRequest()));
            assertEquals(next, raw.nextResponse().longValue("nextBeginOffset"));

            raw.call(member.pull(next));
            sendTwo(member);
            raw.call(member.request(RequestCode.GET_MIN_OFFSET));
            assertEquals(4, next(raw, member.pull(3)), "a seek stays");
        }
    }

    @Test
    void shouldReturnASilentPushConsumerAfterItsHeartbeat()
    {
        try (RawConsumer consumer = new RawConsumer(fixture))
        {
            sendTwo(consumer);
            consumer.raw.sendOneWay(consumer.request(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 1));
            consumer.raw.call(consumer.request(RequestCode.QUERY_CONSUMER_OFFSET));
            consumer.join(PUSH);

            assertEquals(0, next(consumer.raw, consumer.pull(1)));
            assertEquals(0, consumer.committed());
        }
    }

    @ParameterizedTest
    @CsvSource({ "true", "false" })
    void shouldReturnAPushConsumerThatComesSecond(final boolean hasFirstPulled)
    {
        try (RawConsumer first = new RawConsumer(fixture); RawClient second = fixture.rawBroker())
        {
            sendTwo(first);
            first.join(PUSH);
            first.raw.call(hasFirstPulled ?
                first.pull(0).with("maxMsgNums", 1) : first.request(RequestCode.QUERY_CONSUMER_OFFSET));

            assertEquals(0, next(second, first.pull(2).with("sysFlag", 5).with("commitOffset", 2)));
        }
    }

    @Test
    void shouldReturnAConsumerWithOwnOffsetsThatIsPastTheEnd()
    {
        try (RawConsumer consumer = new RawConsumer(fixture))
        {
            sendTwo(consumer);

            assertEquals(0, next(consumer.raw, consumer.pull(3).with("sysFlag", 20)));
        }
    }

    @Test
    void shouldReturnAConsumerWithOwnOffsetsThatHasReadTheFormerTopic()
    {
        try (RawConsumer consumer = new RawConsumer(fixture))
        {
            sendTwo(consumer);
            assertEquals(2, next(consumer.raw, consumer.pull(0)));
            fixture.admin((admin) ->
            {
                admin.deleteTopic(consumer.topic);
                assertEquals(ResultCode.TOPIC_NOT_EXIST, consumer.raw.call(consumer.pull(2)).code());
                return admin.createTopic(consumer.topic, 1);
            });
            sendTwo(consumer);

            assertEquals(0, next(consumer.raw, consumer.pull(2)));
        }
    }

    @Test
    void shouldReportAnOffsetThatCannotBeCheckedOnce()
    {
        try (RawConsumer consumer = new RawConsumer(fixture); RawClient other = fixture.rawBroker())
        {
            sendTwo(consumer);

            assertEquals(2, next(consumer.raw, consumer.pull(1)));
            assertEquals(2, next(other, consumer.pull(1)));
            assertEquals(1, NOTICES.stream().filter((notice) -> notice.contains("'" + consumer.group + "'")).count());
        }
    }

    private static long next(final RawClient raw, final Command pull)
    {
        return raw.call(pull).longValue("nextBeginOffset");
    }

    private static GatewayFixture launch(final Path data)
    {
        final long hourMs = Duration.ofHours(1).toMillis();
        return new GatewayFixture((server) -> server.set(JournalContext.DIRECTORY, data),
            (gateway) -> gateway.set(GatewayContext.GROUP_START, GroupStart.CLIENT).noticeHandler(NOTICES::add)
                .client().epochClock(() -> System.currentTimeMillis() + hourMs));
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
