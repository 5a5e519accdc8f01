package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class QueueLeaseTest
{
    private static final long TIMEOUT_MS = 5_000;

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);
    private final TestMember first = new TestMember(fixture, 1);
    private final TestMember second = new TestMember(fixture, 2);
    private int groupId;

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldGiveAQueueToOneMemberAtATime()
    {
        join(first);
        join(second);
        final long generation = acquired(first, 0).generation();
        second.acquire(groupId, 0);
        final LeaseReplyDecoder refusal = leaseReply(second);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), refusal.status());
        assertEquals(0, refusal.retryMs());

        first.release(groupId, generation);
        assertEquals(ErrorCode.OK.status(), leaseReply(first).status());
        assertEquals(List.of(1L, 2L), members(second));
        final LeaseReplyDecoder next = acquired(second, 0);
        assertTrue(next.generation() > generation);
        assertEquals(1, next.wasTaken());
    }

    @Test
    void shouldNotifyTheOwnerWhenItsOfferedQueueIsWanted()
    {
        join(first);
        join(second);
        final long generation = acquired(first, 0).generation();
        first.offer(groupId, generation);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), leaseReply(first).status());

        second.acquire(groupId, 0);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), leaseReply(second).status());
        assertEquals(List.of(1L, 2L), members(first));
        first.offer(groupId, generation);
        assertEquals(ErrorCode.OK.status(), leaseReply(first).status());

        join(new TestMember(fixture, 3));
        first.offer(groupId, generation);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), leaseReply(first).status());
    }

    @Test
    void shouldTellAllMembersWhoIsThere()
    {
        join(first);
        assertEquals(List.of(1L), members(first));
        join(second);
        assertEquals(List.of(1L, 2L), members(first));
        assertEquals(List.of(1L, 2L), members(second));

        leave(second);
        assertEquals(List.of(1L), members(first));
    }

    @Test
    void shouldRefusePullsAndCommitsOfAnOlderLease()
    {
        first.send(1, 0, "one");
        assertEquals(0, first.offsetOfStored());
        join(first);
        join(second);
        final long generation = acquired(first, 0).generation();
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.leaseGroupId = groupId;
        consumer.leaseGeneration = generation;
        consumer.pull(1, 0, 0, 100_000);
        assertEquals(RecordsDecoder.TEMPLATE_ID, consumer.templateId(consumer.reply()));
        first.commitOffset(groupId, generation, 1, false);
        assertEquals(ErrorCode.OK.status(), offsetReply(first).status());

        first.release(groupId, generation);
        leaseReply(first);
        assertEquals(1, acquired(second, 0).queueOffset());
        first.commitOffset(groupId, generation, 1, false);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), offsetReply(first).status());
        fixture.pass(TimeUnit.MILLISECONDS.toNanos(300));
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), pullEnd(consumer).status());
        consumer.pull(2, 0, 0, 100_000);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), pullEnd(consumer).status());
    }

    @Test
    void shouldNameTheReasonOfARefusedCommit()
    {
        join(first);
        join(second);
        final long generation = acquired(first, 0).generation();
        second.commitOffset(groupId, generation, 0, false);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), offsetReply(second).status());
        second.deleteTopic("orders");
        second.frame(TopicReplyDecoder.TEMPLATE_ID);
        first.commitOffset(groupId, generation, 0, false);
        assertEquals(ErrorCode.TOPIC_NOT_FOUND.status(), offsetReply(first).status());
    }

    @Test
    void shouldKeepTheQueueOfALostMemberForItsTimeout()
    {
        join(first);
        join(second);
        final long generation = acquired(first, 0).generation();
        first.link().close();
        fixture.runUntilIdle();
        second.acquire(groupId, 0);
        final int retryMs = leaseReply(second).retryMs();
        assertTrue(retryMs > TIMEOUT_MS - 100 && retryMs <= TIMEOUT_MS, Integer.toString(retryMs));

        final TestMember again = new TestMember(fixture, 1);
        join(again);
        assertEquals(0, acquired(again, generation).wasTaken());
    }

    @Test
    void shouldFreeTheQueueOfALostMemberInTheEnd()
    {
        join(first);
        join(second);
        acquired(first, 0);
        first.link().close();
        for (int i = 0; i < 6; i++)
        {
            fixture.pass(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS / 5));
            second.keepAlive();
        }

        assertEquals(1, acquired(second, 0).wasTaken());
    }

    @Test
    void shouldFreeTheQueueOfAMemberThatLeaves()
    {
        join(first);
        join(second);
        acquired(first, 0);
        leave(first);

        acquired(second, 0);
    }

    @Test
    void shouldHonourLeasesAfterARestart()
    {
        join(first);
        final long generation = acquired(first, 0).generation();
        fixture.stop();
        fixture.start();
        final TestMember other = new TestMember(fixture, 2);
        join(other);
        other.acquire(groupId, 0);
        final LeaseReplyDecoder refusal = leaseReply(other);
        assertEquals(ErrorCode.QUEUE_TAKEN.status(), refusal.status());
        assertTrue(refusal.retryMs() > 0);

        final TestMember again = new TestMember(fixture, 1);
        join(again);
        final LeaseReplyDecoder reply = acquired(again, generation);
        assertEquals(0, reply.wasTaken());
        assertTrue(reply.generation() > generation);
    }

    @Test
    void shouldRefuseAMemberWithAnotherSubscription()
    {
        join(first);
        second.subscriptionHash = 5;
        second.joinGroup("desk");
        assertEquals(ErrorCode.SUBSCRIPTION_DIFFERS.status(), groupReply(second).status());

        leave(first);
        second.joinGroup("desk");
        assertEquals(ErrorCode.OK.status(), groupReply(second).status());
    }

    @Test
    void shouldRefuseLeasesOfStrangers()
    {
        join(first);
        second.acquire(groupId, 0);
        assertEquals(ErrorCode.NOT_A_MEMBER.status(), leaseReply(second).status());
        second.pollGroup(groupId, 1);
        assertEquals(ErrorCode.NOT_A_MEMBER.status(), groupReply(second).status());
        second.memberId = 0;
        second.joinGroup("desk");
        assertEquals(ErrorCode.GROUP_TAKEN.status(), groupReply(second).status());
    }

    private void join(final TestMember member)
    {
        member.joinGroup("desk");
        final GroupReplyDecoder reply = groupReply(member);
        assertEquals(ErrorCode.OK.status(), reply.status());
        groupId = reply.groupId();
    }

    private void leave(final TestMember member)
    {
        member.closeSession();
        fixture.runUntilIdle();
    }

    private LeaseReplyDecoder acquired(final TestMember member, final long lastGeneration)
    {
        member.acquire(groupId, lastGeneration);
        final LeaseReplyDecoder reply = leaseReply(member);
        assertEquals(ErrorCode.OK, ErrorCode.of(reply.status()));
        return reply;
    }

    private static LeaseReplyDecoder leaseReply(final TestMember client)
    {
        return new LeaseReplyDecoder().wrapAndApplyHeader(
            client.frame(LeaseReplyDecoder.TEMPLATE_ID), 0, client.replyHeader());
    }

    private static GroupReplyDecoder groupReply(final TestMember client)
    {
        return new GroupReplyDecoder().wrapAndApplyHeader(
            client.frame(GroupReplyDecoder.TEMPLATE_ID), 0, client.replyHeader());
    }

    private static OffsetReplyDecoder offsetReply(final TestMember client)
    {
        return new OffsetReplyDecoder().wrapAndApplyHeader(
            client.frame(OffsetReplyDecoder.TEMPLATE_ID), 0, client.replyHeader());
    }

    private static PullEndDecoder pullEnd(final TestClient client)
    {
        return new PullEndDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader());
    }

    /** The last list of members that a client was sent. */
    private static List<Long> members(final TestMember client)
    {
        final List<Long> members = new ArrayList<>();
        MutableDirectBuffer frame = client.reply();
        while (null != frame)
        {
            if (GroupMembersDecoder.TEMPLATE_ID == client.templateId(frame))
            {
                members.clear();
                final GroupMembersDecoder list =
                    new GroupMembersDecoder().wrapAndApplyHeader(frame, 0, client.replyHeader());
                list.members().forEach((member) ->
                {
                    members.add(member.memberId());
                    assertEquals("test", member.clientId());
                });
            }
            frame = client.reply();
        }

        return members;
    }
}
