package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupInfoDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.SendAckDecoder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class FailedMessagesTest
{
    private static final int DEAD_LETTER = -1;

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);
    private final TestMember admin = new TestMember(fixture, 9);
    private final TestMember desk = new TestMember(fixture, 1);
    private final TestMember risk = new TestMember(fixture, 2);

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldReportRetriesAndDeadLettersOfEachGroup()
    {
        final int deskId = join(desk, "desk");
        join(risk, "risk");
        fail(deskId, 1);
        fail(deskId, 18);
        fail(deskId, DEAD_LETTER);
        fixture.pass(TimeUnit.MILLISECONDS.toNanos(20));
        assertCounts("desk", 2, 1);
        assertCounts("risk", 0, 0);

        // One retry is due, but the group has no offset in its topic, and so no lag.
        fixture.pass(TimeUnit.SECONDS.toNanos(2));
        assertCounts("desk", 2, 1);
    }

    private void assertCounts(final String group, final long waitingRetries, final long deadLetters)
    {
        admin.queryGroup(group, 0);
        final GroupInfoDecoder reply = new GroupInfoDecoder()
            .wrapAndApplyHeader(admin.frame(GroupInfoDecoder.TEMPLATE_ID), 0, admin.replyHeader());
        assertEquals(List.of(waitingRetries, deadLetters), List.of(reply.waitingRetries(), reply.deadLetters()));

        final Map<String, Long> metric = new HashMap<>();
        fixture.broker().monitor().waitingRetries(metric::put);
        assertEquals(waitingRetries, metric.get(group));
        fixture.broker().monitor().deadLetters(metric::put);
        assertEquals(deadLetters, metric.get(group));
    }

    private static int join(final TestMember member, final String group)
    {
        member.joinGroup(group);
        return new GroupReplyDecoder()
            .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).groupId();
    }

    private void fail(final int groupId, final int delayLevel)
    {
        desk.send(1, 0, "m");
        final long position = new SendAckDecoder()
            .wrapAndApplyHeader(desk.frame(SendAckDecoder.TEMPLATE_ID), 0, desk.replyHeader())
            .results().next().position();
        desk.sendBack(groupId, 1, position, delayLevel, 16);
        assertEquals(ErrorCode.OK.status(), new OffsetReplyDecoder()
            .wrapAndApplyHeader(desk.frame(OffsetReplyDecoder.TEMPLATE_ID), 0, desk.replyHeader()).status());
    }
}
