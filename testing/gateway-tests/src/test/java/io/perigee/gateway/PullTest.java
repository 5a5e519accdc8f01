package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.body.ConsumerRunningInfo;
import org.apache.rocketmq.remoting.protocol.body.ProcessQueueInfo;
import org.apache.rocketmq.remoting.protocol.filter.FilterAPI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

import static io.perigee.gateway.RawConsumer.messages;
import static io.perigee.gateway.RawConsumer.tags;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class PullTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();
    private final RawConsumer consumer = new RawConsumer(fixture);
    private final RawClient raw = consumer.raw;

    @AfterEach
    void close()
    {
        consumer.close();
    }

    @Test
    void shouldNameNextOffsetInEachResult() throws Exception
    {
        consumer.produce("a", "b", "c");

        assertResult(ResultCode.SUCCESS, 2, consumer.pull(0).with("maxMsgNums", 2));
        assertResult(ResultCode.SUCCESS, 1, consumer.pull(0).with("maxMsgBytes", 1));
        assertResult(ResultCode.PULL_RETRY_IMMEDIATELY, 3, consumer.pull(1).with("subscription", "a || x"));
        assertResult(ResultCode.PULL_RETRY_IMMEDIATELY, 3, sql("TAGS = 'x'"));
        assertResult(ResultCode.PULL_NOT_FOUND, 3, consumer.pull(3));
        assertResult(ResultCode.PULL_NOT_FOUND, 3, waiting(3, 10));
        assertResult(ResultCode.PULL_OFFSET_MOVED, 3, consumer.pull(4));
        assertResult(ResultCode.PULL_OFFSET_MOVED, 0, consumer.pull(-2));
        assertResult(ResultCode.PULL_NOT_FOUND, 0, consumer.pull(0).with("topic", "%RETRY%" + consumer.group));
    }

    @ParameterizedTest
    @CsvSource({"2", "1000"})
    void shouldPassTheTagsThatTheBrokerSkips(final int tagCount) throws Exception
    {
        final String expression = String.join("||", IntStream.range(0, tagCount).mapToObj((i) -> "t" + i).toList());
        consumer.produce("a", "t1");
        assertEquals(List.of("t1"), tags(raw.call(consumer.pull(0).with("subscription", expression))));

        consumer.produce("b");
        Await.until(() -> ResultCode.PULL_RETRY_IMMEDIATELY ==
            raw.call(consumer.pull(2).with("subscription", expression)).code());
        consumer.produce("c", "t0");
        assertEquals(List.of("t0"), tags(raw.call(waiting(3, 10_000).with("subscription", expression))));
        fixture.server().broker().monitor().sentMessages(
            (group, topic, queueId, count) -> assertTrue(!consumer.topic.equals(topic) || count <= 2));
    }

    @Test
    void shouldMoveAHeldPullPastSkippedTags() throws Exception
    {
        consumer.produce("a");
        assertEquals(List.of("a"), tags(raw.call(waiting(0, 5000).with("subscription", "a"))));

        consumer.produce("b");
        assertResult(ResultCode.PULL_RETRY_IMMEDIATELY, 2, waiting(1, 8000).with("subscription", "a"));
    }

    @Test
    void shouldNameBatchAndFindItsMessagesOldestFirst() throws Exception
    {
        assertNotNull(fixture.producer().send(List.of(new Message(consumer.topic, "a", "k", new byte[1]),
            new Message(consumer.topic, "b", "k", new byte[1]))).getTransactionId());

        final Command query = consumer.request(RequestCode.QUERY_MESSAGE)
            .with("key", "k").with("maxNum", 2).with("beginTimestamp", 0).with("endTimestamp", Long.MAX_VALUE);
        Await.until(() -> ResultCode.SUCCESS == raw.call(query).code() && 2 == tags(raw.call(query)).size());
        assertEquals(List.of("a", "b"), tags(raw.call(query)));
    }

    @Test
    void shouldRefuseBadPullsAndServeTheNext() throws Exception
    {
        consumer.produce("a", "b");

        assertEquals(ResultCode.TOPIC_NOT_EXIST, raw.call(consumer.pull(0).with("topic", "missing")).code());
        assertEquals(ResultCode.INVALID_PARAMETER, raw.call(consumer.pull(0).with("queueId", -7)).code());
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(consumer.pull(0).with("topic", "t".repeat(5000))).code());
        assertEquals(ResultCode.SUBSCRIPTION_NOT_EXIST, raw.call(consumer.pull(0).with("sysFlag", 0)).code());
        assertEquals(ResultCode.SUBSCRIPTION_PARSE_FAILED, raw.call(sql("TAGS = = 1")).code());
        assertEquals(ResultCode.SUBSCRIPTION_PARSE_FAILED, raw.call(sql("")).code());
        assertEquals(List.of("b"), tags(raw.call(sql("TAGS IN ('b', '" + "x".repeat(2000) + "')"))));
    }

    @Test
    void shouldReadMoreThanItsWindowInOrder() throws Exception
    {
        final List<String> sent = IntStream.range(0, 4000).mapToObj(Integer::toString).toList();
        for (int i = 0; i < sent.size(); i += 100)
        {
            consumer.produce(sent.subList(i, i + 100).toArray(String[]::new));
        }

        final List<String> received = new ArrayList<>();
        while (received.size() < sent.size())
        {
            received.addAll(tags(raw.call(consumer.pull(received.size()))));
        }
        assertEquals(sent, received);
        assertEquals(List.of("3999"), tags(raw.call(consumer.pull(0).with("subscription", "3999"))));
    }

    @Test
    @Tag("long")
    void shouldRereadLongMessagesThatExceedItsMemory() throws Exception
    {
        final byte[] body = new byte[3 << 20];
        new Random(1).nextBytes(body);
        consumer.produce("a");
        fixture.producer().send(new Message(consumer.topic, body));

        for (int offset = 0; offset < 2; offset++)
        {
            for (int group = 0; group < 16; group++)
            {
                raw.send(waiting(offset, 20_000).with("consumerGroup", "reader" + group).with("maxMsgNums", 1));
            }
            for (int group = 0; group < 16; group++)
            {
                assertArrayEquals(0 == offset ? new byte[100] : body, messages(raw.nextResponse()).get(0).getBody());
            }
        }
    }

    @Test
    void shouldMoveBackOnlyForConsumersThatCanSeek() throws Exception
    {
        consumer.produce("a", "b", "c");
        consumer.join("CONSUME_PASSIVELY");
        consumer.commit(3);
        consumer.commit(1);
        assertEquals(3, consumer.committed());

        consumer.join("CONSUME_ACTIVELY");
        consumer.commit(1);
        assertEquals(1, consumer.committed());
        assertEquals(ResultCode.SYSTEM_ERROR, consumer.commit(4));
        assertEquals(List.of("c"), tags(raw.call(consumer.pull(2))));
    }

    @Test
    void shouldIgnoreCommitsUntilClientFollowsReset() throws Exception
    {
        consumer.produce("a", "b", "c");
        consumer.join("CONSUME_PASSIVELY");
        consumer.commit(3);
        final long startNs = System.nanoTime();
        raw.send(waiting(3, 20_000));
        assertEquals(ResultCode.PULL_NOT_FOUND, raw.call(consumer.pull(3)).code());

        consumer.reset(1);
        assertEquals(ResultCode.PULL_OFFSET_MOVED, raw.nextResponse().code());
        assertTrue(System.nanoTime() - startNs >= 2_000_000_000L, "the reset has ended the held pull at once");
        consumer.commit(3);
        assertResult(ResultCode.PULL_OFFSET_MOVED, 1, consumer.pull(3).with("sysFlag", 5).with("commitOffset", 3));

        assertEquals(List.of("b", "c"), tags(raw.call(consumer.pull(1))));
        consumer.commit(2);
        assertEquals(2, consumer.committed());
    }

    @Test
    void shouldPassGroupBetweenNativeMembersAndGateway() throws Exception
    {
        final Subscription subscription = new Subscription().topic(consumer.topic).fromEarliest().group(consumer.group);
        consumer.join("CONSUME_PASSIVELY");
        try (Subscriber member = fixture.client().addSubscriber(subscription))
        {
            member.awaitConnected(Duration.ofSeconds(30));
            assertEquals(ResultCode.NO_PERMISSION, raw.call(consumer.pull(0)).code());
            assertEquals(ResultCode.NO_PERMISSION, consumer.commit(0));
        }

        consumer.produce("a", "b");
        Await.until(() -> ResultCode.SUCCESS == consumer.commit(1));
        raw.close();

        try (Subscriber member = fixture.client().addSubscriber(subscription))
        {
            Await.until(() -> 1 == member.poll((message) -> assertEquals(1, message.queueOffset()), 1));
        }
    }

    @Test
    void shouldNotCarryOffsetIntoRecreatedTopic() throws Exception
    {
        consumer.produce("old");
        consumer.join("CONSUME_PASSIVELY");
        consumer.commit(1);
        raw.send(waiting(1, 20_000));
        try (Admin admin = fixture.client().admin())
        {
            admin.deleteTopic(consumer.topic);
            assertEquals(ResultCode.TOPIC_NOT_EXIST, raw.nextResponse().code());
            admin.createTopic(consumer.topic, 1);
        }

        consumer.produce("a", "b");
        assertResult(ResultCode.PULL_OFFSET_MOVED, 0, consumer.pull(1));
        assertEquals(List.of("a", "b"), tags(raw.call(consumer.pull(0))));
    }

    @Test
    void shouldReportOffsets() throws Exception
    {
        consumer.produce("a", "b");
        final Command search = consumer.request(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP);
        final Command query = consumer.request(RequestCode.QUERY_CONSUMER_OFFSET);

        assertEquals(0, raw.call(consumer.request(RequestCode.GET_MIN_OFFSET)).longValue("offset"));
        assertEquals(2, raw.call(consumer.request(RequestCode.GET_MAX_OFFSET)).longValue("offset"));
        assertEquals(0, raw.call(search.with("timestamp", 0)).longValue("offset"));
        assertEquals(2, raw.call(search.with("timestamp", Long.MAX_VALUE)).longValue("offset"));
        assertEquals(1, raw.call(search.with("boundaryType", "UPPER")).longValue("offset"));
        assertEquals(0, raw.call(query).longValue("offset"));
        assertEquals(ResultCode.QUERY_NOT_FOUND, raw.call(query.with("setZeroIfNotFound", false)).code());
    }

    @Test
    void shouldNotSendOldClientAnErrorThatItTakesForNoOffset()
    {
        final Command query = consumer.request(RequestCode.QUERY_CONSUMER_OFFSET).with("queueId", "x");
        assertEquals(ResultCode.SYSTEM_ERROR, raw.call(query).code());

        raw.write(new String(RawClient.frame(query), StandardCharsets.ISO_8859_1)
            .replace("\"version\":" + Command.VERSION, "\"version\":409").getBytes(StandardCharsets.ISO_8859_1));
        assertEquals(ResultCode.PULL_NOT_FOUND, raw.call(consumer.pull(0)).code());
    }

    @ParameterizedTest
    @CsvSource({ "LZ4, JAVA, 399, 0", "ZSTD, JAVA, 399, 0", "ZSTD, GO, 479, 0", "ZSTD, JAVA, 401, 513" })
    void shouldRestoreBodyForClientThatReadsOnlyZlib(
        final CompressionType type, final String language, final int version, final int sysFlag) throws Exception
    {
        sendCompressed(type, 10_000);

        final byte[] stored = pullAs(language, version).body();
        assertEquals(sysFlag, MessageDecoder.decode(ByteBuffer.wrap(stored), true, false).getSysFlag());
        assertArrayEquals(new byte[10_000], MessageDecoder.decode(ByteBuffer.wrap(stored)).getBody());
    }

    @Test
    void shouldEndResponseWithBodyThatIsTooLongToRestore() throws Exception
    {
        sendCompressed(CompressionType.ZSTD, 9 << 20);
        consumer.produce("a");

        final List<MessageExt> popped = messages(raw.call(consumer.request(RequestCode.POP_MESSAGE)
            .with("maxMsgNums", 32).with("invisibleTime", 60_000).with("pollTime", 20_000)));

        assertEquals(List.of(9 << 20), popped.stream().map((one) -> one.getBody().length).toList());
        assertEquals(List.of("ZSTD:stream"),
            messages(pullAs("JAVA", 399)).stream().map((one) -> one.getProperty("__COMPRESSED")).toList());
    }

    @Test
    void shouldNotFilterByOutdatedSubscription() throws Exception
    {
        consumer.produce("a", "b");
        consumer.join("CONSUME_PASSIVELY");
        final Command pull = consumer.pull(0).with("sysFlag", 0).with("expressionType", "TAG");

        assertEquals(List.of("a"), tags(raw.call(pull)));
        assertEquals(List.of("a", "b"), tags(raw.call(pull.with("subVersion", 1))));
        assertEquals(ResultCode.SUBSCRIPTION_NOT_LATEST, raw.call(pull.with("expressionType", "SQL92")).code());
    }

    @Test
    void shouldQuerySubscriptionWhoseHeartbeatIsLate() throws Exception
    {
        final ConsumerRunningInfo info = new ConsumerRunningInfo();
        info.getMqTable().put(new MessageQueue(consumer.topic, "b0", 0), new ProcessQueueInfo());
        info.getSubscriptionSet().add(FilterAPI.build(consumer.topic, "TAGS = 'b'", "SQL92"));
        final Command answer = Command.success().body(info.encode());
        consumer.produce("a", "b");
        consumer.join("CONSUME_PASSIVELY");
        assertEquals(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, raw.nextRequest().code());

        raw.send(consumer.pull(0).with("sysFlag", 0).with("expressionType", "SQL92").with("subVersion", 1));
        raw.send(answer.answering(raw.nextRequest()));

        assertEquals(List.of("b"), tags(raw.nextResponse()));
    }

    @Test
    void shouldLockQueueForOneClient()
    {
        assertTrue(locks("first"));
        raw.call(lockRequest(RequestCode.UNLOCK_BATCH_MQ, "second"));
        assertFalse(locks("second"));
        assertTrue(locks("first"));

        raw.call(lockRequest(RequestCode.UNLOCK_BATCH_MQ, "first"));
        assertTrue(locks("second"));
    }

    private Command pullAs(final String language, final int version)
    {
        raw.write(new String(RawClient.frame(consumer.pull(0)), StandardCharsets.ISO_8859_1)
            .replace("\"JAVA\"", "%6s".formatted('"' + language + '"'))
            .replace("\"version\":" + Command.VERSION, "\"version\":" + version).getBytes(StandardCharsets.ISO_8859_1));
        return raw.nextResponse();
    }

    private void sendCompressed(final CompressionType type, final int length) throws IOException
    {
        raw.call(consumer.request(RequestCode.SEND_MESSAGE).with("sysFlag", 1 | type.getCompressionFlag())
            .body(CompressorFactory.getCompressor(type).compress(new byte[length], 1)));
    }

    private boolean locks(final String clientId)
    {
        return !raw.call(lockRequest(RequestCode.LOCK_BATCH_MQ, clientId)).json().objects("lockOKMQSet").isEmpty();
    }

    private Command lockRequest(final int code, final String clientId)
    {
        return Command.request(code).json(Map.of("consumerGroup", consumer.group, "clientId", clientId,
            "mqSet", List.of(Map.of("topic", consumer.topic, "queueId", 0))));
    }

    private Command sql(final String condition)
    {
        return consumer.pull(0).with("expressionType", "SQL92").with("subscription", condition);
    }

    private Command waiting(final long offset, final long waitMs)
    {
        return consumer.pull(offset).with("sysFlag", 6).with("suspendTimeoutMillis", waitMs);
    }

    private void assertResult(final int code, final long nextOffset, final Command pull)
    {
        final Command response = raw.call(pull);
        assertEquals(code, response.code(), response.remark());
        assertEquals(nextOffset, response.longValue("nextBeginOffset"));
    }
}
