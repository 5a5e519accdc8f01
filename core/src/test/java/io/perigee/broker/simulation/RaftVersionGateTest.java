package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.perigee.broker.append.RecordWriter.NOT_READY;
import static io.perigee.broker.append.RecordWriter.TOO_OLD;
import static io.perigee.broker.simulation.MixedVersions.NEXT;
import static io.perigee.broker.simulation.MixedVersions.append;
import static io.perigee.broker.simulation.MixedVersions.version;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RaftVersionGateTest extends RaftFixture
{
    private final MixedVersions versions = new MixedVersions();

    @Test
    void shouldUseANewTypeOnlyWhenEveryMemberAndLearnerSupportsIt()
    {
        startGroup(false);
        change(ReplicaAction.ADD_MEMBER, set.add());
        for (final SimulatedReplica member : set.members)
        {
            assertGateClosed();
            versions.upgrade(member);
            settle();
        }
        awaitInvented();
        leader.die(true, SECOND_NS);
        settle();

        assertTrue(append(leader) > 0);
        set.verify();
        set.members.forEach((member) -> assertEquals(NEXT, version(member)));
    }

    @Test
    void shouldWaitForAMemberThatIsAway()
    {
        startGroup(true);
        kill(second);
        assertGateClosed();

        second.isHeld = false;
        awaitInvented();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldStartAtTheNewestVersionOfAllFounders(final int upgradedCount)
    {
        create(3, AckLevel.DURABLE);
        set.settings = versions;
        set.members.subList(0, upgradedCount).forEach(versions::upgrade);
        settle();

        kill(leader);
        set.await(() -> null != set.leader(), "there is no leader");

        assertEquals(3 == upgradedCount ? NEXT : NEXT - 1, version(set.leader()));
    }

    @Test
    void shouldLeaveALogForTheFirstVersionWhileTheSettingHoldsIt()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.set(BrokerContext.MAX_RECORD_VERSION, RecordFormat.FIRST_VERSION);
        settle();
        send(100);
        set.pass(2 * SECOND_NS);

        rollBack();
    }

    @Test
    void shouldGoBackAfterARaiseWasCutOff()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.FIRST);
        settle();
        // A sampled message starts a run, so no batch record raises the version.
        set.settings = versions.andThen((ctx) -> ctx.set(BrokerContext.TRACE_INTERVAL, 1));
        set.members.forEach(versions::upgrade);
        settle();
        set.pass(2 * SECOND_NS);
        final SimulatedReplica deposed = leader;
        set.isolate(deposed, 2 * SECOND_NS);
        assertEquals(NOT_READY, append(deposed));
        awaitNotice(deposed, "cutting");
        settle();
        assertEquals(RecordFormat.FIRST_VERSION, deposed.context().versions().required());
        // Its next checkpoint is of the log without the raise.
        send(20);

        rollBack();
    }

    @Test
    void shouldRefuseAMemberThatIsDowngraded()
    {
        startGroup(true);
        awaitInvented();
        settle();
        versions.downgrade(second);
        set.replaceDisk(second);
        versions.watch(second);
        awaitNotice(leader, "too old, as it supports records up to version " + (NEXT - 1));
        send(20);
        set.pass(SECOND_NS);
        versions.assertNotFed();

        versions.downgrade(first);
        final Throwable refusal = assertThrows(AssertionError.class, () -> set.pass(SECOND_NS)).getCause();
        assertTrue(refusal.getMessage().endsWith("start a newer one"), refusal::toString);
    }

    @Test
    void shouldNotFoundAGroupWithAMemberThatCannotReadTheLog()
    {
        create(1, AckLevel.DURABLE);
        set.tap = versions;
        set.settings = versions.andThen((ctx) -> ctx.set(BrokerContext.MEMBERS, "").set(BrokerContext.MEMBER_ID, 0));
        final SimulatedReplica founder = set.members.get(0);
        versions.upgrade(founder);
        set.await(() -> founder.isReady() && append(founder) > 0, "the gate does not open");
        send(5);
        founder.die(false, 0);
        set.settings = versions;
        set.rules.inherit(founder.endPosition());
        versions.upgrade(set.add());
        final SimulatedReplica old = set.add();
        versions.watch(old);

        awaitNotice(founder, "too old");
        set.pass(SECOND_NS);
        versions.assertNotFed();
        versions.upgrade(old);
        settle();
        assertEquals(NEXT, version(old));
    }

    @Test
    void shouldWaitForAMirrorAlsoAfterAnElection()
    {
        startGroup(true);
        final SimulatedReplica mirror = set.add();
        set.members.remove(mirror);
        mirror.afterAgent = () -> {};
        configure(mirror.number, (ctx) -> ctx.set(BrokerContext.MEMBERS, "").set(BrokerContext.MEMBER_ID, 0)
            .set(BrokerContext.ROLE, ReplicaRole.MIRROR));
        set.settings = set.settings.andThen(versions);
        set.await(mirror::isFollowing, "the mirror does not follow");
        assertGateClosed();
        leader.close();
        set.await(() -> null != set.leader(), "there is no leader");
        for (int i = 0; i < 300; i++)
        {
            assertEquals(TOO_OLD, append(set.leader()));
            set.pass(SECOND_NS / 100);
        }

        versions.upgrade(mirror);
        awaitInvented();
        set.await(() -> mirror.isFollowing() && NEXT == version(mirror), "the mirror does not follow");
    }

    private void startGroup(final boolean isUpgraded)
    {
        create(3, AckLevel.DURABLE);
        set.settings = versions;
        set.tap = versions;
        settle();
        if (isUpgraded)
        {
            set.members.forEach(versions::upgrade);
            settle();
        }
    }

    private void rollBack()
    {
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.FIRST);
        for (final SimulatedReplica member : set.members)
        {
            member.close();
            settle();
        }
        set.verify();
    }

    private void assertGateClosed()
    {
        set.pass(2 * SECOND_NS);
        assertEquals(TOO_OLD, append(set.leader()));
    }

    private void awaitInvented()
    {
        set.await(() -> null != set.leader() && append(set.leader()) > 0, "the gate does not open");
    }
}
