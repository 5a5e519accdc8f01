package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

    private static Command locks(final RawConsumer client, final int code, final int block)
    {
        return Command.request(code).json(Map.of("consumerGroup", client.group, "clientId", "raw", "mqSet", IntStream
            .range(0, 1024).mapToObj((i) -> Map.of("topic", client.topic, "queueId", 1024 * block + i)).toList()));
    }
}
