package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.nameserver.NameServerContext;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.settings.Setting;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

class NamedLimitTest
{
    private BrokerFixture fixture;
    private TestMember member;

    @AfterEach
    void close()
    {
        if (null != fixture)
        {
            fixture.close();
        }
    }

    @Test
    void shouldNameSettingsThatExist()
    {
        assertEquals(
            List.<Setting<?>>of(BrokerContext.MAX_TOPICS, BrokerContext.MAX_QUEUES, BrokerContext.MAX_QUEUES_PER_TOPIC,
                BrokerContext.MAX_GROUPS, BrokerContext.MAX_OFFSETS,
                NameServerContext.MAX_BROKERS, NameServerContext.MAX_TOPICS, BrokerContext.MAX_LAST_VALUES_LENGTH)
                .stream().map(Object::toString).toList(),
            Arrays.stream(Limit.values()).filter((limit) -> Limit.HEAP != limit).map(Limit::setting).toList());
    }

    @Test
    void shouldNameNothingForAnOlderOrNewerBroker()
    {
        assertEquals("", Limit.describe(TopicReplyDecoder.reachedLimitNullValue()));
        assertEquals("", Limit.describe(Limit.NONE));
        assertEquals("", Limit.describe(1_000L << Integer.SIZE | 7));
    }

    @Test
    void shouldNameEachLimitOfTopics()
    {
        start((ctx) -> ctx.set(BrokerContext.MAX_TOPICS, 3).set(BrokerContext.MAX_QUEUES, 7)
            .set(BrokerContext.MAX_QUEUES_PER_TOPIC, 4));

        assertEquals("QUEUE_COUNT_INVALID it allows 4 queues in one topic (perigee.broker.max.queues.per.topic)",
            create("a", 5));
        assertEquals("OK ", create("a", 4));
        assertEquals("LIMIT_REACHED it allows 7 queues in all topics (perigee.broker.max.queues)", create("b", 2));
        assertEquals("OK ", create("b", 1));
        assertEquals("LIMIT_REACHED it allows 3 topics (perigee.broker.max.topics)", create("c", 1));
        assertEquals("OK ", create("a", 4));
    }

    @Test
    void shouldNameTheLimitThatRefusesARetry()
    {
        start((ctx) -> ctx.set(BrokerContext.MAX_TOPICS, 2));

        assertEquals(List.of(0L, 0L), sendBack("first", 2));
        assertEquals(List.of(Limit.TOPICS.field(2)), sendBack("second", 1));
    }

    @Test
    void shouldRefuseOnlyNewRowsOfLargeTablesWhenTheHeapIsFull()
    {
        final long[] heapBytes = { 2 << 20 };
        start((ctx) -> ctx.set(BrokerContext.TABLES_HEAP, heapBytes[0]).set(BrokerContext.MAX_TOPICS, 9));
        assertEquals("OK ", create("a", 1000));
        assertEquals("OK ", create("b", 1000));
        assertEquals("LIMIT_REACHED it allows 2 MiB of tables in its heap (-Xmx in PERIGEE_JVM_OPTS)",
            create("c", 1000));

        heapBytes[0] = 1 << 20;
        fixture.killAndStart();
        member = new TestMember(fixture, 1);
        assertEquals("OK ", create("b", 1000));
        member.joinGroup("small");
        assertEquals(ErrorCode.OK.status(), new GroupReplyDecoder()
            .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).status());
        member.deleteTopic("a");
        member.frame(TopicReplyDecoder.TEMPLATE_ID);
        assertEquals("OK ", create("c", 10));
    }

    @Test
    void shouldNameTheLimitOfSessions()
    {
        start((ctx) -> ctx.set(BrokerContext.MAX_SESSIONS, 1));
        final TestClient refused = new TestClient(fixture, Lane.REQUEST);

        refused.sendConnect(Lane.REQUEST, 16);

        final ConnectReplyDecoder reply =
            new ConnectReplyDecoder().wrapAndApplyHeader(refused.reply(), 0, refused.replyHeader());
        reply.skipBrokerName();
        assertEquals(ErrorCode.TOO_MANY_SESSIONS.sentence() + ": it allows 1 (perigee.broker.max.sessions)",
            reply.explanation());
    }

    private void start(final Consumer<BrokerContext> settings)
    {
        fixture = new BrokerFixture(FlushMode.SYNC, settings);
        member = new TestMember(fixture, 1);
    }

    private String create(final String topic, final int queueCount)
    {
        member.createTopic(topic, queueCount);
        final TopicReplyDecoder reply = new TopicReplyDecoder()
            .wrapAndApplyHeader(member.frame(TopicReplyDecoder.TEMPLATE_ID), 0, member.replyHeader());

        return ErrorCode.of(reply.status()) + " " + Limit.describe(reply.reachedLimit());
    }

    private List<Long> sendBack(final String group, final int count)
    {
        member = new TestMember(fixture, 1);
        member.joinGroup(group);
        final int groupId = new GroupReplyDecoder()
            .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).groupId();
        final Long[] limits = new Long[count];
        for (int i = 0; i < count; i++)
        {
            member.send(1, 0, "message");
            final long position = new SendAckDecoder()
                .wrapAndApplyHeader(member.frame(SendAckDecoder.TEMPLATE_ID), 0, member.replyHeader())
                .results().next().position();
            member.sendBack(groupId, 1, position, 0, 16);
            limits[i] = new OffsetReplyDecoder()
                .wrapAndApplyHeader(member.frame(OffsetReplyDecoder.TEMPLATE_ID), 0, member.replyHeader())
                .reachedLimit();
        }

        return List.of(limits);
    }
}
