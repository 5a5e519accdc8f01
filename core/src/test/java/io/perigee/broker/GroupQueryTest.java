package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupInfoDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.TopicReplyDecoder;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class GroupQueryTest
{
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);
    private final TestMember admin = new TestMember(fixture, 9);
    private final TestMember first = new TestMember(fixture, 1);
    private final TestMember second = new TestMember(fixture, 2);
    private int groupId;

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void shouldReportLagRateAndOwner(final boolean isOnlyMember)
    {
        first.memberId = isOnlyMember ? 0 : 1;
        for (int i = 0; i < 65; i++)
        {
            first.send(1, 0, "m" + i);
            first.offsetOfStored();
        }
        final long membership = join(first);
        assertEquals(List.of("member test"), members());
        final long generation = isOnlyMember ? membership : acquire(first);
        first.commitOffset(groupId, generation, 10, false);
        first.commitOffset(groupId, generation, 60, false);

        assertEquals(List.of("queue 1/0 60 of 65, lag 5, 5/s, test"), queues());
        fixture.pass(TimeUnit.SECONDS.toNanos(1));
        first.closeSession();
        fixture.runUntilIdle();
        assertEquals(List.of("queue 1/0 60 of 65, lag 5, 0/s, "), queues());
    }

    @Test
    void shouldTellMembersOfEqualNamesApart()
    {
        join(first);
        join(second);
        acquire(second);

        assertEquals(List.of("member test#1", "member test#2"), members());
        assertEquals(List.of("queue 1/0 -1 of 0, lag 0, 0/s, test#2"), queues());
    }

    @Test
    void shouldReportReasonsOfRebalances()
    {
        join(first);
        acquire(first);
        join(second);
        second.closeSession();
        fixture.runUntilIdle();
        admin.alterTopic("orders", 2, 1, Permission.READ_WRITE);
        admin.frame(TopicReplyDecoder.TEMPLATE_ID);
        admin.resetOffset(groupId, 0, true);
        admin.frame(OffsetReplyDecoder.TEMPLATE_ID);
        join(new TestMember(fixture, 1));

        assertEquals(List.of(
            "test joined", "test#2 joined", "test#2 left", "topic orders was altered",
            "the offsets of topic orders were reset"), rebalances());
    }

    @Test
    void shouldNotReportAMemberThatReturnsWithinItsLease()
    {
        join(first);
        first.link().close();
        fixture.runUntilIdle();
        assertEquals(List.of("test joined", "test was disconnected"), rebalances());
        join(new TestMember(fixture, 1));
        assertEquals(List.of("test joined"), rebalances());
        join(second);
        second.link().close();
        fixture.runUntilIdle();
        join(new TestMember(fixture, 3));

        assertEquals(
            List.of("test joined", "test#2 joined", "test#2 was disconnected", "test#3 joined"), rebalances());
    }

    private long join(final TestMember member)
    {
        member.joinGroup("desk");
        final GroupReplyDecoder reply = new GroupReplyDecoder().wrapAndApplyHeader(
            member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader());
        assertEquals(ErrorCode.OK, ErrorCode.of(reply.status()));
        groupId = reply.groupId();
        return reply.generation();
    }

    private long acquire(final TestMember member)
    {
        member.acquire(groupId, 0);
        final LeaseReplyDecoder reply = new LeaseReplyDecoder().wrapAndApplyHeader(
            member.frame(LeaseReplyDecoder.TEMPLATE_ID), 0, member.replyHeader());
        assertEquals(ErrorCode.OK, ErrorCode.of(reply.status()));
        return reply.generation();
    }

    private List<String> members()
    {
        return rows().stream().filter((row) -> row.startsWith("member ")).toList();
    }

    private List<String> queues()
    {
        return rows().stream().filter((row) -> row.startsWith("queue ")).toList();
    }

    private List<String> rebalances()
    {
        return rows().stream().filter((row) -> !row.startsWith("queue ") && !row.startsWith("member ")).toList();
    }

    /** All rows of the group, which are asked for one by one. */
    private List<String> rows()
    {
        final List<String> rows = new ArrayList<>();
        int rowCount = 1;
        while (rows.size() < rowCount)
        {
            admin.queryGroup("desk", rows.size());
            final MutableDirectBuffer frame = admin.frame(GroupInfoDecoder.TEMPLATE_ID);
            final GroupInfoDecoder reply = new GroupInfoDecoder().wrapAndApplyHeader(frame, 0, admin.replyHeader());
            assertEquals(ErrorCode.OK, ErrorCode.of(reply.status()));
            rowCount = reply.rowCount();
            final GroupInfoDecoder.RowsDecoder row = reply.rows().next();
            rows.add(switch (row.topicId())
            {
                case 0 -> "member " + row.clientId();
                case -1 -> row.clientId();
                default -> "queue " + row.topicId() + "/" + row.queueId() + " " + row.queueOffset() + " of " +
                    row.maxQueueOffset() + ", lag " + row.lag() + ", " + row.perSecond() + "/s, " + row.clientId();
            });
        }
        return rows;
    }
}
