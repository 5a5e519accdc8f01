package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.RecallHandle;
import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.protocol.Permission;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * RocketMQ's producer sends, and Perigee's client reads.
 */
@Tag("system")
@Timeout(60)
class ProducerTest
{
    private static final byte[] BODY = "Grüße".getBytes(UTF_8);

    private final GatewayFixture fixture = GatewayFixture.shared();
    private final String topic = fixture.newTopic(1);

    @Test
    void shouldStoreMessageUnchanged() throws Exception
    {
        final Message message = new Message(topic, "tag", "k1 k2", 7, BODY, true);
        message.putUserProperty("城市", "\"東京\" 😀");

        final SendResult result = fixture.producer().send(message);

        final MessageExt stored = read(1).get(0);
        assertArrayEquals(BODY, stored.getBody());
        assertEquals(7, stored.getFlag());
        assertEquals(Map.of("TAGS", "tag", "KEYS", "k1 k2", "城市", "\"東京\" 😀", "UNIQ_KEY", result.getMsgId()),
            stored.getProperties());
        assertEquals(stored.getCommitLogOffset(), MessageDecoder.decodeMessageId(result.getOffsetMsgId()).getOffset());
    }

    @Test
    void shouldKeepOrderAndBornTimesOfPipelinedSendsUnderBackPressure()
    {
        final List<Long> bornTimes = IntStream.range(0, 3_000).mapToObj((i) -> 100_000L * (i / 3)).toList();
        try (RawClient raw = fixture.rawBroker())
        {
            bornTimes.forEach((time) -> raw.send(send(0).with("bornTimestamp", time).body(new byte[4_000])));
            for (int i = 0; i < bornTimes.size(); i++)
            {
                assertEquals(i, raw.nextResponse().longValue("queueOffset"));
            }
        }
        assertEquals(bornTimes, read(bornTimes.size()).stream().map(MessageExt::getBornTimestamp).toList());
    }

    @Test
    void shouldSendOneWayThroughVipChannel() throws Exception
    {
        final DefaultMQProducer producer = fixture.configure(new DefaultMQProducer("vip"));
        producer.setVipChannelEnabled(true);
        producer.start();
        try
        {
            producer.sendOneway(new Message(topic, BODY));
            assertArrayEquals(BODY, read(1).get(0).getBody());
        }
        finally
        {
            producer.shutdown();
        }
    }

    /** They are stored as a record, as a batch record, as a packed one, and as a record each. */
    @ParameterizedTest
    @ValueSource(ints = { 1, 3, 40, 150 })
    @SuppressWarnings("deprecation")
    void shouldNameEachMessageOfBatch(final int count) throws Exception
    {
        final SendResult result = fixture.producer().send(
            IntStream.range(0, count).mapToObj((i) -> new Message(topic, "t" + i % 3, new byte[1 + i])).toList());

        final String[] ids = result.getOffsetMsgId().split(",");
        final List<MessageExt> stored = read(count);
        for (int i = 0; i < count; i++)
        {
            assertEquals("t" + i % 3, stored.get(i).getTags());
            assertEquals(stored.get(i).getCommitLogOffset(), MessageDecoder.decodeMessageId(ids[i]).getOffset());
            assertEquals(1 + i, fixture.producer().viewMessage(topic, ids[i]).getBody().length);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "LZ4", "ZSTD", "ZLIB" })
    void shouldPassCompressedBodyInBothDirections(final String type) throws Exception
    {
        final byte[] body = "price ".repeat(50_000).getBytes(UTF_8);
        fixture.producer().setCompressType(CompressionType.of(type));

        fixture.producer().send(new Message(topic, body));

        final MessageExt stored = read(1).get(0);
        assertArrayEquals(body, stored.getBody());
        assertTrue(stored.getStoreSize() < body.length / 10);
        assertArrayEquals(body, fixture.pull(topic, 0).getBody());

        final var nativeType = io.perigee.common.compression.CompressionType.valueOf(type);
        final byte[] compressed = BodyCompression.compress(body, nativeType, 1);
        try (Publisher publisher = fixture.client().addPublisher(topic, 0))
        {
            publisher.awaitConnected(Duration.ofSeconds(30));
            publisher.offer(new OutgoingMessage().body(new UnsafeBuffer(compressed), 0, compressed.length)
                .property(MessageConst.PROPERTY_COMPRESSED, BodyCompression.mark(nativeType, body.length)));
            assertArrayEquals(body, fixture.pull(topic, 1).getBody());
        }
    }

    @Test
    void shouldDelayAndRecall() throws Exception
    {
        final String handle = fixture.producer().send(delayed(1_500)).getRecallHandle();
        fixture.producer().recallMessage(topic, handle);
        final SendResult kept = fixture.producer().send(delayed(1_500));

        final MessageExt first = read(1).get(0);
        assertEquals(kept.getMsgId(), first.getMsgId());
        assertEquals("1500", first.getProperty("TIMER_DELAY_MS"));
        assertTrue(System.currentTimeMillis() - first.getBornTimestamp() >= 1_500);
    }

    @Test
    void shouldAnswerRecallWithTheRegionThatItsTraceNeeds() throws Exception
    {
        final Command recall = Command.request(RequestCode.RECALL_MESSAGE).with("topic", topic)
            .with("recallHandle", fixture.producer().send(delayed(60_000)).getRecallHandle());
        try (RawClient raw = fixture.rawBroker())
        {
            assertEquals("DefaultRegion", raw.call(recall).text("MSG_REGION", ""));
        }
    }

    @Test
    void shouldNotRecallMessageOfAnotherTopic() throws Exception
    {
        final String other = fixture.newTopic(1);
        final String handle = fixture.producer().send(delayed(60_000)).getRecallHandle();
        final RecallHandle real =
            RecallHandle.decode(new String(Base64.getUrlDecoder().decode(handle), UTF_8).split(" ")[5]);
        final String forged = new RecallHandle(other, real.brokerName(), real.dueTime(), real.position(), "").text();
        try (RawClient raw = fixture.rawBroker())
        {
            for (final String text : List.of(handle, Base64.getUrlEncoder().encodeToString(forged.getBytes(UTF_8))))
            {
                final Command recall = Command.request(RequestCode.RECALL_MESSAGE).with("recallHandle", text);
                assertEquals(ResultCode.ILLEGAL_OPERATION, raw.call(recall.with("topic", other)).code());
            }
        }
    }

    @Test
    void shouldFollowChangesOfTopic()
    {
        try (RawClient raw = fixture.rawBroker())
        {
            assertEquals(ResultCode.SYSTEM_ERROR, raw.call(send(1)).code());
            fixture.admin((admin) -> admin.alterTopic(topic, 2, 2, Admin.UNCHANGED));
            assertEquals(1, raw.call(send(1)).intValue("queueId"));

            fixture.admin((admin) ->
            {
                admin.deleteTopic(topic);
                return admin.createTopic(topic, 2);
            });
            assertEquals(0, raw.call(send(1)).intValue("queueOffset"));

            fixture.admin((admin) -> admin.alterTopic(topic, 0, 0, Permission.READ));
            assertEquals(ResultCode.NO_PERMISSION, raw.call(send(0)).code());
        }
    }

    @Test
    void shouldRefuseWhatCannotBeStored()
    {
        try (RawClient raw = fixture.rawBroker())
        {
            assertEquals(ResultCode.TOPIC_NOT_EXIST, raw.call(send(0).with("topic", "missing")).code());
            assertEquals(ResultCode.MESSAGE_ILLEGAL, raw.call(send(0).body(new byte[(4 << 20) + 1])).code());
            for (final String text : List.of("DELAY\1x", "TIMER_DELAY_SEC\0019999999", "a\1" + "é".repeat(20_000)))
            {
                assertEquals(ResultCode.MESSAGE_ILLEGAL, raw.call(send(0).with("properties", text)).code());
            }
            assertEquals(ResultCode.SYSTEM_ERROR, raw.call(send(0).with("topic", "中".repeat(255))).code());
            assertEquals(
                ResultCode.SYSTEM_ERROR, raw.call(send(Integer.MAX_VALUE).with("properties", "PGROUP\1g")).code());

            assertEquals(0, raw.call(send(-1).body(new byte[4 << 20])).intValue("queueOffset"));
        }
    }

    private Message delayed(final long delayMs)
    {
        final Message message = new Message(topic, BODY);
        message.setDelayTimeMs(delayMs);
        return message;
    }

    private Command send(final int queueId)
    {
        return Command.request(RequestCode.SEND_MESSAGE).with("topic", topic).with("queueId", queueId).body(BODY);
    }

    private List<MessageExt> read(final int count)
    {
        return fixture.readNatively(topic, count);
    }
}
