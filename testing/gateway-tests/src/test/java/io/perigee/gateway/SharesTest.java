package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/** One client takes all that it can get, and another must still be served. */
@Tag("system")
@Timeout(60)
class SharesTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();
    private final RawConsumer greedy = new RawConsumer(fixture);
    private final RawConsumer other = new RawConsumer(fixture);

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(greedy, other);
    }

    /** The reader of an answered pull stays open for the next one. */
    @Test
    void shouldReadMoreQueuesThanOneSessionOfBrokerMay() throws Exception
    {
        greedy.produce("a");
        other.produce("b");
        for (int round = 0; round < 8; round++)
        {
            IntStream.range(512 * round, 512 * (round + 1))
                .forEach((i) -> greedy.raw.send(greedy.pull(0).with("consumerGroup", "greedy" + i)));
            IntStream.range(0, 512).forEach((i) -> greedy.raw.nextResponse());
        }

        assertEquals(List.of("b"), RawConsumer.tags(other.raw.call(other.pull(0))));
    }

    @Test
    void shouldLetPullsBeyondTheShareTakeTurns()
    {
        final Command held = greedy.pull(0).with("sysFlag", 6).with("suspendTimeoutMillis", 60_000);
        for (int round = 0; round < 32; round++)
        {
            // Each pull makes a call to the broker, which fails after 4 s in line. This query joins the same line.
            IntStream.range(0, 250).forEach((i) -> greedy.raw.send(held));
            final Command answer = greedy.raw.call(greedy.request(RequestCode.GET_MAX_OFFSET));
            assertEquals(ResultCode.SUCCESS, answer.code(), answer.remark());
        }

        IntStream.range(8000, 8192).forEach((i) -> greedy.raw.send(held));
        Await.until(() -> ResultCode.TOPIC_NOT_EXIST == greedy.raw.call(held.with("topic", "missing")).code());
    }

    @Test
    void shouldLeaveLocksAndTakeThemBack()
    {
        IntStream.range(0, 32).forEach((i) -> greedy.raw.call(locks(greedy, RequestCode.LOCK_BATCH_MQ, i)));
        final Command granted = other.raw.call(locks(other, RequestCode.LOCK_BATCH_MQ, 0));
        IntStream.range(0, 32).forEach((i) -> greedy.raw.call(locks(greedy, RequestCode.UNLOCK_BATCH_MQ, i)));

        assertEquals(1024, granted.json().objects("lockOKMQSet").size());
        assertEquals(1024,
            greedy.raw.call(locks(greedy, RequestCode.LOCK_BATCH_MQ, 0)).json().objects("lockOKMQSet").size());
    }

    @Test
    void shouldTakeAdminCallsInTurns()
    {
        final Command alter = greedy.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
            .with("readQueueNums", 1).with("writeQueueNums", 1);
        IntStream.range(0, 500).forEach((i) -> greedy.raw.send(alter.with("perm", i < 499 ? 6 : 4)));
        assertEquals(ResultCode.SUCCESS, greedy.raw.nextResponse().code());

        assertEquals(6, other.raw.call(greedy.request(RequestCode.GET_TOPIC_CONFIG)).json().intValue("perm"));
    }

    @Test
    @Tag("long")
    void shouldLeaveTransactionGroups()
    {
        try (GatewayFixture own = new GatewayFixture((server) -> {}, (gateway) -> {}))
        {
            final String topic = own.newTopic(1);
            assertHalfIsLeft(own, 64, ResultCode.SYSTEM_BUSY, (i) -> Command.request(RequestCode.SEND_MESSAGE_V2)
                .with("b", topic).with("e", 0).with("f", 4).with("i", "TRAN_MSG\1true\2PGROUP\1group" + i));
        }
    }

    @Test
    @Tag("long")
    void shouldLeavePopTopics()
    {
        try (GatewayFixture own = new GatewayFixture((server) -> {}, (gateway) -> {}))
        {
            final List<String> topics = Stream.generate(() -> own.newTopic(1)).limit(16).toList();
            // A topic is kept only if the broker describes it while its pop waits.
            assertHalfIsLeft(own, 4096, ResultCode.POLLING_FULL, (i) -> Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", "group" + i / 16).with("topic", topics.get(i % 16)).with("queueId", -1)
                .with("maxMsgNums", 1).with("invisibleTime", 1000).with("pollTime", 2000));
        }
    }

    /** A retry topic that does not exist yet has any queue. */
    @Test
    @Tag("long")
    void shouldLeaveGroupQueues()
    {
        try (GatewayFixture own = new GatewayFixture((server) -> {}, (gateway) -> {});
            RawConsumer member = new RawConsumer(own))
        {
            member.join("CONSUME_PASSIVELY");
            assertHalfIsLeft(own, 65_536, ResultCode.SYSTEM_BUSY,
                (i) -> member.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("topic", "%RETRY%" + member.group).with("queueId", i).with("commitOffset", 0));
        }
    }

    /** @param request takes the unit with a number. */
    private static void assertHalfIsLeft(
        final GatewayFixture own, final int limit, final int refusal, final IntFunction<Command> request)
    {
        try (RawClient first = own.rawBroker(); RawClient second = own.rawBroker())
        {
            final int step = Math.min(512, limit / 2);
            for (int start = 0; start < limit / 2; start += step)
            {
                IntStream.range(start, start + step).mapToObj(request).forEach(first::send);
                IntStream.range(0, step).forEach((i) -> assertNotEquals(refusal, first.nextResponse().code()));
            }

            assertEquals(refusal, first.call(request.apply(limit)).code());
            assertNotEquals(refusal, first.call(request.apply(0)).code());
            assertNotEquals(refusal, second.call(request.apply(limit)).code());
        }
    }

    private static Command locks(final RawConsumer client, final int code, final int block)
    {
        return Command.request(code).json(Map.of("consumerGroup", client.group, "clientId", "raw", "mqSet", IntStream
            .range(0, 1024).mapToObj((i) -> Map.of("topic", client.topic, "queueId", 1024 * block + i)).toList()));
    }
}
