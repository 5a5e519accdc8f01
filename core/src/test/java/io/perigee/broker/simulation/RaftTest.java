package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;
import io.perigee.raft.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import static io.perigee.journal.storage.StoragePages.PAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RaftTest extends RaftFixture
{
    @Test
    void shouldReportNoShutdownAtTheFirstStart()
    {
        start(AckLevel.DURABLE);

        final String notices = List.of(leader.notices, first.notices, second.notices).toString();
        assertTrue(notices.contains("adopting its log"), notices);
        assertFalse(notices.contains(ErrorCode.SHUTTING_DOWN.label()), notices);
        assertFalse(notices.contains(ErrorCode.ROLE_CHANGED.label()), notices);
    }

    @Test
    void shouldFailOverWithoutNameServers()
    {
        start(AckLevel.DURABLE);
        final ReplicaReader reader = set.addReader(true);
        set.pass(SECOND_NS);
        set.nameServers.forEach((nameServer) -> nameServer.actor().pause(5 * SECOND_NS));
        final long startNs = set.simulation.nowNs();
        leader.actor().pause(5 * SECOND_NS);
        send(5);
        set.await(reader::isAtEnd, "the reader has not followed");

        assertTrue(set.simulation.nowNs() - startNs < 3 * RaftSet.ELECTION_NS);
        set.verify();
    }

    @ParameterizedTest
    @EnumSource(AckLevel.class)
    void shouldHandOverWithoutAFailedSend(final AckLevel level)
    {
        start(level);
        publisher.finish(400);
        for (final SimulatedReplica next : List.of(first, second, leader))
        {
            change(ReplicaAction.TRANSFER_LEADER, next);
            assertTrue(set.simulation.runUntil(next::isLeader, RaftSet.ELECTION_NS / 2));
        }

        set.verify();
        assertEquals(level, publisher.ackLevel());
    }

    @ParameterizedTest
    @CsvSource({"DURABLE,5,false", "REPLICATED,5,true", "REPLICATED,1,false", "LEADER,1,true"})
    void shouldWaitForWhatItsLevelNames(final AckLevel level, final int stalledAgent, final boolean isAcknowledged)
    {
        start(level);
        final long visiblePosition = leader.context().positions().dispatch().get();
        set.others(leader).forEach((follower) -> follower.stall(stalledAgent, RaftSet.ELECTION_NS));
        publisher.finish(1);
        set.pass(RaftSet.ELECTION_NS / 2);

        assertEquals(isAcknowledged, publisher.isDone());
        assertEquals(isAcknowledged && AckLevel.LEADER != level,
            leader.context().positions().dispatch().get() > visiblePosition);
        set.verify();
    }

    @Test
    void shouldRepairDamageThatTheStartFinds()
    {
        start(AckLevel.DURABLE);
        while (first.durablePosition() < 2L * first.log().segmentLength())
        {
            send(100);
        }
        first.rot(true, 2);
        first.deleteSnapshots();

        awaitNotice(first, "is damaged at");
        awaitNotice(first, "repaired");
        set.verify();
    }

    @Test
    void shouldReportCatchingUpUntilTheMemberHasTheLeadersRecords()
    {
        start(AckLevel.DURABLE);
        set.members.forEach((member) -> assertFalse(member.context().replica().isCatchingUp));
        kill(first);
        while (leader.endPosition() < 2L * leader.log().segmentLength())
        {
            send(100);
        }
        final long missedPosition = leader.endPosition();

        publisher.finish(1_000);
        first.isHeld = false;
        set.await(() -> null != first.broker() && 0 != first.broker().leaderId(), "the member has no leader");
        assertTrue(first.context().replica().isCatchingUp);
        set.await(() -> !first.context().replica().isCatchingUp, "the member is still catching up");

        assertTrue(first.endPosition() >= missedPosition);
        set.verify();
    }

    @Test
    void shouldReportCatchingUpWhenAConnectedMemberFallsBehind()
    {
        start(AckLevel.DURABLE);
        first.heldAgents.set(RaftSet.DISPATCHER);
        while (leader.endPosition() < first.endPosition() + leader.log().segmentLength())
        {
            send(100);
        }

        set.await(() -> first.context().replica().isCatchingUp, "the member seems to be current");
        assertFalse(second.context().replica().isCatchingUp);
        first.heldAgents.clear();
        set.await(() -> !first.context().replica().isCatchingUp, "the member is still catching up");
    }

    @Test
    void shouldForceManyRecordsAtOnceOnAFollower()
    {
        start(AckLevel.DURABLE);
        final long forces = first.context().counters().forces().get();
        first.stall(RaftSet.FLUSHER, SECOND_NS);
        send(50);
        set.awaitEqualLogs();

        assertEquals(forces + 1, first.context().counters().forces().get());
    }

    @Test
    void shouldReplaceALeaderWhoseDiskHangs()
    {
        start(AckLevel.DURABLE);
        leader.stall(RaftSet.FLUSHER, 100 * SECOND_NS);
        send(1_000);

        assertNotSame(leader, set.leader());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void shouldSurviveADeathAtEachStepOfACut(final boolean isPowerLoss)
    {
        for (int access = 1; access < 30; access++)
        {
            start(AckLevel.DURABLE);
            set.others(leader).forEach(this::kill);
            publisher.finish(60);
            set.pass(RaftSet.ELECTION_NS);
            publisher.process().crash();
            publisher.finish(0);
            leader.stall(RaftSet.HOUSEKEEPING, 100 * SECOND_NS);
            leader.actor().pause(SECOND_NS);
            set.members.forEach((member) -> member.isHeld = false);
            awaitNotice(leader, "cutting");
            leader.dieAt(access, isPowerLoss);
            leader.stall(RaftSet.HOUSEKEEPING, 0);
            set.awaitEqualLogs();
            leader.die(isPowerLoss, 0);

            set.verify();
            assertFalse(leader.notices.toString().contains("damaged"), leader.notices::toString);
        }
    }

    @Test
    void shouldLeadAgainAfterACut()
    {
        start(AckLevel.DURABLE);
        set.isolate(leader, SECOND_NS);
        send(60);
        awaitNotice(leader, "cutting");
        change(ReplicaAction.TRANSFER_LEADER, leader);
        send(60);

        set.verify();
    }

    @Test
    void shouldNotAnswerAReadAsADeposedLeader()
    {
        start(AckLevel.DURABLE);
        try (Admin admin = set.client().admin().timeout(Duration.ofMillis(100)))
        {
            admin.describeTopic(BrokerSwarm.topicName(0));
            set.isolate(leader, SECOND_NS);
            set.others(leader).forEach((other) -> set.network.partition("10.0.3.1", other.address(), SECOND_NS));

            assertThrows(PerigeeException.class, () -> admin.describeTopic(BrokerSwarm.topicName(0)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"power", "disk", "vote"})
    void shouldElectNoLeaderWithAMemberThatHasLostData(final String loss)
    {
        start(AckLevel.REPLICATED);
        kill(second);
        first.stall(RaftSet.FLUSHER, SECOND_NS / 2);
        send(20);
        kill(leader);
        first.die("power".equals(loss), 0);
        if ("disk".equals(loss))
        {
            set.replaceDisk(first);
        }
        else if ("vote".equals(loss))
        {
            first.storage.content(RaftRules.VOTE_FILE, "garbage".getBytes(StandardCharsets.UTF_8));
            set.rules.forgetVotes(first);
        }
        second.isHeld = false;
        assertFalse(set.simulation.runUntil(() -> null != set.leader(), 3 * SECOND_NS));

        leader.isHeld = false;
        set.verify();
    }

    @Test
    void shouldElectOnceAndBeforeTheTimeoutWhenTheLeadersPortIsClosed()
    {
        start(AckLevel.REPLICATED);
        final long term = leader.view().node().term();

        kill(leader);

        assertTrue(set.simulation.runUntil(() -> null != set.leader(), RaftSet.ELECTION_NS * 3 / 4));
        assertEquals(term + 1, set.leader().view().node().term());
    }

    @Test
    void shouldRestartWithAllMembersAfterAllHaveLostPower()
    {
        start(AckLevel.REPLICATED);
        set.members.forEach((member) -> member.die(true, 0));
        send(20);

        set.verify();
    }

    @Test
    void shouldServeCommittedMessagesWithoutALeader()
    {
        start(AckLevel.DURABLE);
        kill(leader);
        kill(first);

        set.await(set.addReader(false)::isAtEnd, "the follower has served nothing");
    }

    @Test
    void shouldFormAMajorityWithAMemberThatRetentionHasPassed()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) ->
            ctx.journal().set(JournalContext.RETENTION_LENGTH, 3L * ReplicationFixture.SEGMENT_LENGTH);
        settle();
        kill(first);
        send(1_500);
        kill(second);
        first.isHeld = false;
        send(20);

        awaitNotice(first, "copied the log");
    }

    @Test
    void shouldTakeBackAMemberThatHasMissedManyTerms()
    {
        start(AckLevel.DURABLE);
        kill(second);
        for (int i = 0; i < RaftLog.KEPT_TERMS + 2; i++)
        {
            final SimulatedReplica next = 0 == i % 2 ? first : leader;
            change(ReplicaAction.TRANSFER_LEADER, next);
            set.await(next::isLeader, "the transfer has failed");
        }
        second.isHeld = false;

        set.verify();
        assertFalse(second.notices.toString().contains("has deleted"));
    }

    @Test
    void shouldCopyTheLogAgainIfASegmentIsMissing()
    {
        start(AckLevel.DURABLE);
        send(500);
        set.awaitEqualLogs();
        first.close();
        first.storage.lose(first.log().segment(ReplicationFixture.SEGMENT_LENGTH));

        set.verify();
    }

    @Test
    void shouldElectALeaderWhileAllDisksAreFull()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.DISK_RESERVE, 0L)
            .set(JournalContext.METADATA_RESERVE, 4096).set(JournalContext.QUEUE_PAGE_POOL, 2L * PAGE_LENGTH);
        publisher.allow(Set.of(ErrorCode.STORAGE_FULL));
        leader = set.awaitEqualLogs();
        for (final SimulatedReplica member : set.members)
        {
            member.hasBadDisk = true;
            member.storage.capacityBytes(member.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY));
        }
        send(500);
        set.pass(SECOND_NS);
        assertTrue(leader.context().positions().dispatch().get() < leader.endPosition());
        kill(leader);

        set.await(() -> null != set.leader(), "no leader has started its term");
    }

    @Test
    void shouldKeepItsNameFromAStandaloneBroker()
    {
        start(AckLevel.DURABLE);
        final SimulatedReplica stranger = set.add();
        configure(stranger.number, (ctx) -> ctx.set(BrokerContext.MEMBERS, "").set(BrokerContext.MEMBER_ID, 0));
        set.isolate(stranger, 100 * SECOND_NS);
        awaitNotice(stranger, ErrorCode.BROKER_NAME_TAKEN.label());

        assertEquals(leader.number, set.client().admin().brokers().get(0).memberId());
    }

    @Test
    void shouldWriteOffsetsBeforeItLeaves()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.set(BrokerContext.OFFSETS_INTERVAL, 100 * SECOND_NS);
        final ReplicaReader reader = set.addReader(true);
        settle();
        set.pass(SECOND_NS);
        send(20);
        set.pass(SECOND_NS);
        reader.process().actor().stop();
        leader.leave();
        set.await(() -> first.isLeader() || second.isLeader(), "the leader stays");

        assertEquals(set.history.queue(0).length(),
            set.client().admin().committedOffset("group", BrokerSwarm.topicName(0), 0));
    }

    @Test
    void shouldNotAnswerWithAnOffsetThatAFailoverTakesBack()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.set(BrokerContext.OFFSETS_INTERVAL, 100 * SECOND_NS);
        final ReplicaReader reader = set.addReader(true);
        settle();
        set.pass(SECOND_NS);
        send(20);
        set.pass(SECOND_NS);
        reader.process().actor().stop();
        final long offset = set.client().admin().committedOffset("group", BrokerSwarm.topicName(0), 0);
        kill(leader);
        set.await(() -> null != set.leader(), "no member has taken over");

        assertEquals(offset, set.client().admin().committedOffset("group", BrokerSwarm.topicName(0), 0));
    }

    @Test
    void shouldReuseTheQueueOffsetsOfRecordsThatWereCut()
    {
        start(AckLevel.DURABLE);
        final long endPosition = leader.endPosition();
        set.isolate(leader, SECOND_NS);
        publisher.finish(20);
        set.await(() -> leader.endPosition() > endPosition, "the leader has appended nothing");
        publisher.process().crash();
        publisher.finish(0);
        awaitNotice(leader, "cutting");
        change(ReplicaAction.TRANSFER_LEADER, leader);
        set.await(leader::isLeader, "the transfer has failed");
        send(60);

        set.verify();
    }
}
