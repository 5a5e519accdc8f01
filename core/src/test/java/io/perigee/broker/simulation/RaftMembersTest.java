package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.ForgedFrames;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.LogAckDecoder;
import io.perigee.protocol.LogBytesDecoder;
import io.perigee.protocol.LogFetchDecoder;
import io.perigee.protocol.LogRefusalDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PeerMessageDecoder;
import io.perigee.protocol.ReplicaAction;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

import java.util.Set;
import java.util.random.RandomGenerator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RaftMembersTest extends RaftFixture
{
    @Test
    void shouldReplaceADeadMemberWithoutRestartingTheOthers()
    {
        start(AckLevel.DURABLE);
        kill(second);
        set.members.remove(second);
        final SimulatedReplica added = set.add();
        awaitNotice(added, "cluster add-member");
        change(ReplicaAction.ADD_MEMBER, added);
        change(ReplicaAction.PROMOTE, added);
        change(ReplicaAction.REMOVE_MEMBER, second);
        assertEquals(ErrorCode.MEMBER_CHANGE_INVALID, set.request(ReplicaAction.ADD_MEMBER, second));
        kill(leader);
        send(20);

        leader.isHeld = false;
        set.verify();
    }

    @Test
    void shouldRefuseChangesThatWouldStallTheGroup()
    {
        start(AckLevel.DURABLE);
        kill(second);
        final SimulatedReplica absent = set.add();
        absent.isHeld = true;
        change(ReplicaAction.ADD_MEMBER, absent);
        set.pass(SECOND_NS);

        assertEquals(ErrorCode.MEMBER_BEHIND, set.request(ReplicaAction.PROMOTE, absent));
        assertEquals(ErrorCode.MEMBER_BEHIND, set.request(ReplicaAction.REMOVE_MEMBER, first));
        assertEquals(ErrorCode.MEMBER_BEHIND, set.request(ReplicaAction.TRANSFER_LEADER, second));
        assertEquals(ErrorCode.MEMBER_CHANGE_INVALID, set.request(ReplicaAction.REMOVE_MEMBER, leader));
        assertEquals(ErrorCode.MEMBER_CHANGE_INVALID, set.request(ReplicaAction.TRANSFER_LEADER, absent));
    }

    @Test
    void shouldFoundAGroupOnTheLogOfAStandaloneBroker()
    {
        create(1, AckLevel.DURABLE);
        configure(1, (ctx) -> ctx.set(BrokerContext.MEMBERS, "").set(BrokerContext.MEMBER_ID, 0));
        send(300);
        set.members.get(0).close();
        set.settings = (ctx) -> {};
        set.rules.inherit(set.members.get(0).endPosition());
        set.add();
        set.add();
        settle();
        leader.die(true, SECOND_NS);
        send(20);

        set.verify();
    }

    @Test
    void shouldNotFoundAGroupWithListsThatDisagree()
    {
        create(3, AckLevel.DURABLE);
        configure(3, (ctx) -> ctx.set(BrokerContext.MEMBERS, "2=10.0.0.2:9000,3=10.0.0.3:9000"));
        awaitNotice(set.members.get(1), "it lists the members 2=");

        assertFalse(set.simulation.runUntil(() -> null != set.leader(), 3 * SECOND_NS));
    }

    @Test
    void shouldRefuseAnotherLevelOrToken()
    {
        start(AckLevel.DURABLE);
        configure(first.number, (ctx) -> ctx.set(BrokerContext.LEVEL, AckLevel.LEADER));
        first.close();
        awaitNotice(leader, "another perigee.raft.level");
        configure(first.number, (ctx) -> ctx.set(BrokerContext.ADMIN_TOKEN, "other"));
        first.close();
        awaitNotice(first, "perigee.broker.admin.token");

        assertNoMajority();
    }

    @Test
    void shouldRefuseAMemberOfAnotherGroup()
    {
        start(AckLevel.DURABLE);
        first.afterAgent = () -> {};
        configure(first.number, (ctx) -> ctx.set(BrokerContext.MEMBERS, first.number + "=" + RaftSet.address(first)));
        set.isolate(first, SECOND_NS);
        set.replaceDisk(first);
        awaitNotice(first, "the log of another group");

        assertNoMajority();
    }

    @Test
    void shouldRefuseASecondMemberWithAnId()
    {
        start(AckLevel.DURABLE);
        kill(first);
        final SimulatedReplica clone = set.add();
        configure(clone.number, (ctx) -> ctx.set(BrokerContext.MEMBER_ID, first.number).set(BrokerContext.MEMBERS,
            leader.view().log().members().toString().replace(first.address(), clone.address())));
        awaitNotice(leader, "its id is that of " + RaftSet.address(first));

        assertNoMajority();
    }

    @Test
    void shouldRefuseTheDirectoryOfAnotherMember()
    {
        start(AckLevel.DURABLE);
        kill(second);
        first.close();
        first.storage = second.storage;

        assertRefusedStart(first, "belongs to member " + second.number);
    }

    @Test
    void shouldNotRunAMemberAlone()
    {
        start(AckLevel.DURABLE);
        configure(first.number, (ctx) -> ctx.set(BrokerContext.MEMBERS, "").set(BrokerContext.MEMBER_ID, 0));

        assertRefusedStart(first, "--members");
    }

    @Test
    void shouldIgnoreCorruptedFrames()
    {
        start(AckLevel.DURABLE);
        final RandomGenerator random = set.simulation.random("corruption");
        final Set<Integer> templates = Set.of(PeerMessageDecoder.TEMPLATE_ID, LogAckDecoder.TEMPLATE_ID,
            LogFetchDecoder.TEMPLATE_ID, LogBytesDecoder.TEMPLATE_ID, LogRefusalDecoder.TEMPLATE_ID);
        set.tap = (senderId, receiverId, buffer, offset, length) ->
        {
            if (templates.contains(FrameGuard.check(buffer, offset, length)) && 0 == random.nextInt(40))
            {
                // No checksum covers the unused bytes between records, which the logs are compared with.
                final int index =
                    offset + random.nextInt(MessageHeaderDecoder.ENCODED_LENGTH + buffer.getShort(offset));
                ((MutableDirectBuffer)buffer).putByte(index, (byte)(buffer.getByte(index) ^ 1 << random.nextInt(8)));
            }
        };
        publisher.finish(Long.MAX_VALUE);
        set.pass(8 * SECOND_NS);
        set.tap = (senderId, receiverId, buffer, offset, length) -> {};
        send(1);

        set.verify();
        assertTrue(set.leader().view().node().term() < 100);
    }

    @Test
    void shouldNotLeadAloneFromTheFirstRecordsOfAGroupThatHasGrown()
    {
        create(1, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, 1_000 * SECOND_NS);
        send(400);
        final SimulatedReplica founder = set.members.get(0);
        for (int i = 0; i < 2; i++)
        {
            final SimulatedReplica added = set.add();
            change(ReplicaAction.ADD_MEMBER, added);
            change(ReplicaAction.PROMOTE, added);
        }
        set.awaitEqualLogs();
        set.replaceDisk(founder);
        set.simulation.runUntil(
            () -> null != founder.view() && 1 == founder.view().log().members().all().size(), 10 * SECOND_NS);
        set.isolate(founder, 2 * SECOND_NS);
        founder.die(false, 0);

        assertFalse(set.simulation.runUntil(founder::isLeader, SECOND_NS));
        assertEquals(1, founder.view().log().members().all().size());
        set.verify();
    }

    @Test
    void shouldFailOverToAMemberThatWasAddedAfterTheClientHadConnected()
    {
        start(AckLevel.DURABLE);
        final SimulatedReplica added = set.add();
        change(ReplicaAction.ADD_MEMBER, added);
        change(ReplicaAction.PROMOTE, added);
        set.pass(SECOND_NS);
        change(ReplicaAction.TRANSFER_LEADER, added);
        set.nameServers.forEach((nameServer) -> nameServer.actor().pause(5 * SECOND_NS));
        set.await(added::isLeader, "the transfer has failed");
        publisher.finish(1);

        assertTrue(set.simulation.runUntil(publisher::isDone, RaftSet.ELECTION_NS));
    }

    @Test
    void shouldNotFoundAGroupOnALogWithListsThatDisagree()
    {
        create(1, AckLevel.DURABLE);
        configure(1, (ctx) -> ctx.set(BrokerContext.MEMBERS, "").set(BrokerContext.MEMBER_ID, 0));
        send(20);
        set.members.get(0).close();
        configure(1, (ctx) -> ctx.set(BrokerContext.MEMBERS, "1=10.0.0.1:9000,2=10.0.0.2:9000"));
        set.rules.inherit(set.members.get(0).endPosition());
        set.add();
        set.add();
        awaitNotice(set.members.get(0), "it lists the members");

        assertFalse(set.simulation.runUntil(() -> null != set.members.get(0).view().node().leadership(), SECOND_NS));
    }

    @Test
    void shouldRefuseFramesOfAnotherProtocol()
    {
        start(AckLevel.DURABLE);
        set.tap = (senderId, receiverId, buffer, offset, length) ->
        {
            if (first.actor().id() == senderId && LogAckDecoder.TEMPLATE_ID == FrameGuard.check(buffer, offset, length))
            {
                ((MutableDirectBuffer)buffer).putShort(offset + MessageHeaderDecoder.versionEncodingOffset(), (short)9);
            }
        };
        send(1);

        awaitNotice(first, ErrorCode.VERSION_UNSUPPORTED.label());
    }

    @Test
    void shouldNotJoinALeaderThatItsListLacks()
    {
        start(AckLevel.DURABLE);
        configure(first.number, (ctx) -> ctx.set(BrokerContext.MEMBERS,
            first.number + "=" + RaftSet.address(first) + ",9=10.0.0.9:9000"));
        set.replaceDisk(first);
        awaitNotice(first, "has no log yet");

        assertNoMajority();
    }

    @Test
    void shouldIgnoreTheTermOfAStranger()
    {
        start(AckLevel.DURABLE);
        final long term = leader.view().node().term();
        final SimulatedReplica stranger = set.add();
        set.tap = (senderId, receiverId, buffer, offset, length) ->
        {
            if (stranger.actor().id() == senderId &&
                PeerMessageDecoder.TEMPLATE_ID == FrameGuard.check(buffer, offset, length))
            {
                ForgedFrames.raiseTerm((MutableDirectBuffer)buffer, offset);
            }
        };
        set.pass(3 * SECOND_NS);

        assertEquals(term, leader.view().node().term());
    }

    private void assertNoMajority()
    {
        final long position = leader.view().log().commitPosition();
        kill(second);
        publisher.finish(1);
        set.pass(RaftSet.ELECTION_NS);
        publisher.process().actor().stop();
        set.pass(2 * SECOND_NS);

        assertFalse(leader.isLeader());
        assertEquals(position, leader.view().log().commitPosition());
    }

    private void assertRefusedStart(final SimulatedReplica member, final String words)
    {
        member.close();
        final Throwable refusal = assertThrows(AssertionError.class, () -> set.pass(SECOND_NS)).getCause();

        assertTrue(refusal.getMessage().contains(words), refusal::toString);
    }
}
