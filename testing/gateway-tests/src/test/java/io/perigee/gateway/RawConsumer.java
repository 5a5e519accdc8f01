package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Makes the single requests of a consumer in queue 0 of a new topic, as a new group.
 */
final class RawConsumer implements AutoCloseable
{
    final String group = GatewayFixture.newName("group");
    final String topic;
    RawClient raw;

    private final GatewayFixture fixture;

    RawConsumer(final GatewayFixture fixture)
    {
        this.fixture = fixture;
        topic = fixture.newTopic(1);
        raw = fixture.rawBroker();
    }

    static List<MessageExt> messages(final Command response)
    {
        assertEquals(ResultCode.SUCCESS, response.code(), response.remark());
        return MessageDecoder.decodes(ByteBuffer.wrap(response.body()));
    }

    static List<String> tags(final Command response)
    {
        return messages(response).stream().map(MessageExt::getTags).toList();
    }

    void produce(final String... tags) throws Exception
    {
        fixture.producer().send(Stream.of(tags).map((tag) -> new Message(topic, tag, new byte[100])).toList());
    }

    Command request(final int code)
    {
        return Command.request(code).with("consumerGroup", group).with("topic", topic).with("queueId", 0);
    }

    /** Of all messages, without waiting for new ones. */
    Command pull(final long offset)
    {
        return request(RequestCode.PULL_MESSAGE).with("queueOffset", offset).with("maxMsgNums", 32).with("sysFlag", 4);
    }

    void join(final String consumeType)
    {
        join(consumeType, "CONSUME_FROM_LAST_OFFSET");
    }

    void join(final String consumeType, final String start)
    {
        assertEquals(ResultCode.SUCCESS, raw.call(Command.request(RequestCode.HEART_BEAT).json(Map.of("clientID", "raw",
            "consumerDataSet", List.of(Map.of("groupName", group, "consumeType", consumeType,
            "consumeFromWhere", start,
            "subscriptionDataSet", List.of(Map.of("topic", topic, "subString", "a"))))))).code());
    }

    int setMode(final String modeTopic, final String mode, final int share)
    {
        return raw.call(Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE).json(
            Map.of("consumerGroup", group, "topic", modeTopic, "mode", mode, "popShareQueueNum", share))).code();
    }

    int commit(final long offset)
    {
        return raw.call(request(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", offset)).code();
    }

    long committed()
    {
        return fixture.admin((admin) -> admin.committedOffset(group, topic, 0));
    }

    void reset(final long offset)
    {
        try (Admin admin = fixture.client().admin())
        {
            admin.resetOffsets(group, topic, offset);
        }
    }

    MessageExt awaitDeadLetter()
    {
        final Command pull = pull(0).with("topic", "%DLQ%" + group);
        Await.until(() -> ResultCode.SUCCESS == raw.call(pull).code());
        return messages(raw.call(pull)).get(0);
    }

    @Override
    public void close()
    {
        raw.close();
        assertEquals(List.of(), fixture.errors());
    }
}
