package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Json;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.compression.ZlibCompressor;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Requests as RocketMQ's Go client 2.1.2 and its C++ client 2.2.0 write them. */
@Tag("system")
@Timeout(60)
class OtherLanguagesTest
{
    private static final byte[] BODY = { 1, 2, 3 };

    private final GatewayFixture fixture = GatewayFixture.shared();
    private final RawConsumer consumer = new RawConsumer(fixture);
    private final RawClient raw = consumer.raw;

    @AfterEach
    void close()
    {
        consumer.close();
    }

    @Test
    void shouldSplitBatchThatCppMarksWithDigit()
    {
        final byte[] batch = MessageDecoder.encodeMessages(
            List.of(new Message(consumer.topic, "a", BODY), new Message(consumer.topic, "b", BODY)));

        call("CPP", Command.request(RequestCode.SEND_MESSAGE_V2)
            .with("b", consumer.topic).with("e", 0).with("m", "1").body(batch));

        Await.until(() -> ResultCode.SUCCESS == raw.call(consumer.pull(0)).code());
        assertEquals(List.of("a", "b"), RawConsumer.tags(raw.call(consumer.pull(0))));
    }

    @Test
    void shouldGiveCppItsOwnErrorValueForRefusedOffset()
    {
        final Command response = call("CPP", consumer.request(RequestCode.QUERY_CONSUMER_OFFSET).with("queueId", 9));

        assertEquals(ResultCode.SUCCESS, response.code());
        assertEquals(-2, response.longValue("offset"));
    }

    @Test
    void shouldNotSendGoAnErrorThatItTakesForStoredRetry()
    {
        final Command sendBack = Command.request(RequestCode.CONSUMER_SEND_MSG_BACK).with("group", consumer.group);
        assertEquals(ResultCode.SYSTEM_ERROR, call("CPP", sendBack).code());

        write("GO", sendBack);
        assertEquals(ResultCode.PULL_NOT_FOUND, raw.call(consumer.pull(0)).code());

        final String id = call("GO", send()).text("msgId");
        fixture.pull(consumer.topic, 0);
        assertEquals(ResultCode.SUCCESS,
            call("GO", sendBack.with("offset", Long.parseLong(id.substring(id.length() - 16), 16))).code());
    }

    @Test
    void shouldReadTimeoutOfGoRequestAsSeconds() throws Exception
    {
        final Message request = request();
        // This pull outlasts a scan for expired requests.
        raw.call(consumer.pull(1).with("sysFlag", 6).with("suspendTimeoutMillis", 1200));

        fixture.producer().send(MessageUtil.createReplyMessage(request, BODY));

        assertArrayEquals(BODY, raw.nextRequest().body());
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void shouldFlagReplyOfGoOnlyIfItIsCompressed(final boolean isCompressed) throws Exception
    {
        final Message reply = MessageUtil.createReplyMessage(request(), BODY);

        call("GO", consumer.request(RequestCode.SEND_REPLY_MESSAGE).with("sysFlag", 1)
            .with("properties", MessageDecoder.messageProperties2String(reply.getProperties()))
            .body(isCompressed ? new ZlibCompressor().compress(BODY, 5) : BODY));

        assertEquals(isCompressed, 0 != raw.nextRequest().intValue("sysFlag"));
    }

    @Test
    void shouldAllowTraces()
    {
        assertEquals("true", call("GO", send()).text("TRACE_ON", ""));
    }

    private Message request()
    {
        call("GO", send().with("properties", MessageDecoder.messageProperties2String(
            Map.of("CORRELATION_ID", consumer.topic, "REPLY_TO_CLIENT", "@1", "TTL", "30"))));
        return fixture.pull(consumer.topic, 0);
    }

    private Command send()
    {
        return Command.request(RequestCode.SEND_MESSAGE).with("topic", consumer.topic).with("queueId", 0).body(BODY);
    }

    private Command call(final String language, final Command request)
    {
        write(language, request);
        return raw.nextResponse();
    }

    private void write(final String language, final Command request)
    {
        final byte[] header =
            Json.write(Map.of("code", request.code(), "language", language, "extFields", request.fields()));
        final int length = Integer.BYTES + header.length + request.body().length;
        raw.write(ByteBuffer.allocate(Integer.BYTES + length)
            .putInt(length).putInt(header.length).put(header).put(request.body()).array());
    }
}
