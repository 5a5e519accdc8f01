package io.perigee.broker.simulation;

import io.perigee.client.Admin;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaAction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HandOverTest extends RaftFixture
{
    private static final int PREPARER = 9;

    @ParameterizedTest
    @EnumSource(AckLevel.class)
    void shouldHandOverToTheMemberWithRoom(final AckLevel level)
    {
        start(level);
        fill(first, 91);
        set.pass(SECOND_NS / 5);
        fill(leader, 91);
        set.pass(SECOND_NS / 5);

        assertSame(second, set.leader());
        assertEquals(List.of(Obstacle.DISK_FULL), obstacles(leader));
        assertEquals(List.of(), obstacles(second));
        assertEquals(ErrorCode.MEMBER_CHANGE_INVALID, set.request(ReplicaAction.TRANSFER_LEADER, leader));
        send(10);
    }

    @Test
    void shouldShowTheTimeOfAnElection()
    {
        start(AckLevel.DURABLE);
        set.pass(5 * SECOND_NS);
        final long beforeMs = first.context().epochClock().time();
        change(ReplicaAction.TRANSFER_LEADER, first);
        set.await(first::isLeader, "the member does not take over");

        try (Admin admin = set.client().admin())
        {
            final long electedMs = admin.members(ReplicaAction.QUERY, 0, "").elections().stream()
                .max(Comparator.comparingLong(MemberState.Election::term)).orElseThrow().timestampMs();
            assertTrue(electedMs >= beforeMs, electedMs + " is before " + beforeMs);
        }
    }

    @Test
    void shouldElectTheMemberWithRoom()
    {
        for (int i = 0; i < 6; i++)
        {
            start(AckLevel.DURABLE);
            final long term = leader.view().node().term();
            fill(0 == i % 2 ? first : second, 91);
            set.pass(SECOND_NS / 5 + i * SECOND_NS / 50);
            kill(leader);
            set.await(() -> null != set.leader(), "no leader was elected");

            assertSame(0 == i % 2 ? second : first, set.leader());
            assertEquals(term + 1, set.leader().view().node().term());
        }
    }

    @Test
    void shouldStayAndServeReadersUntilAnotherMemberHasRoom()
    {
        start(AckLevel.DURABLE);
        final long term = leader.view().node().term();
        set.others(leader).forEach((member) -> fill(member, 91));
        set.pass(SECOND_NS / 5);
        fill(leader, 91);
        final ReplicaReader reader = set.addReader(false);
        for (int i = 0; i < 4; i++)
        {
            first.storage.capacityBytes(Long.MAX_VALUE);
            set.pass(SECOND_NS / 2);
            fill(first, 91);
            set.pass(SECOND_NS / 2);
        }
        assertEquals(term, leader.view().node().term());
        assertTrue(reader.isAtEnd());

        first.storage.capacityBytes(Long.MAX_VALUE);
        set.pass(3 * SECOND_NS);

        assertSame(first, set.leader());
    }

    @Test
    void shouldLeaveTheReserveOfFullFollowersToTerms()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.DISK_RESERVE, 0L)
            .set(JournalContext.RETENTION_LENGTH, 0L);
        publisher.allow(Set.of(ErrorCode.STORAGE_FULL));
        settle();
        set.others(leader).forEach((member) -> fill(member, 100));
        for (int i = 0; i < 200 && obstacles(leader).isEmpty(); i++)
        {
            send(5);
            set.pass(RaftSet.ELECTION_NS / 2);
        }
        send(500);

        assertEquals(List.of(Obstacle.MAJORITY_FULL), obstacles(leader));
        kill(leader);
        set.await(() -> null != set.leader(), "no leader has started its term");
    }

    @Test
    void shouldRestartAFollowerThatHasUsedAllItsSpace()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.DISK_RESERVE, 0L)
            .set(JournalContext.RETENTION_LENGTH, 0L);
        settle();
        fill(first, 100);
        send(1_000);
        assertTrue(first.endPosition() < leader.endPosition());

        first.die(false, 0);
        set.await(() -> first.isReady() && obstacles(first).contains(Obstacle.DISK_FULL), "it does not start");

        first.storage.capacityBytes(Long.MAX_VALUE);
        set.verify();
    }

    @Test
    void shouldHandOverWhenTheLogIsNotPrepared()
    {
        start(AckLevel.DURABLE);
        leader.stall(PREPARER, 100 * SECOND_NS);

        send(1_000);

        assertNotSame(leader, set.leader());
        assertTrue(leader.notices.toString().contains("cannot accept messages: stalled"), leader.notices::toString);
    }

    private static void fill(final SimulatedReplica member, final int percent)
    {
        member.hasBadDisk = true;
        member.storage.capacityBytes(member.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY) * 100 / percent);
    }

    private static List<Obstacle> obstacles(final SimulatedReplica member)
    {
        return Obstacle.of(member.context().replica().obstacles);
    }
}
