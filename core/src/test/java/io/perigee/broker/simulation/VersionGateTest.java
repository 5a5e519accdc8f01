package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.function.Consumer;

import static io.perigee.broker.append.RecordWriter.NOT_READY;
import static io.perigee.broker.append.RecordWriter.TOO_OLD;
import static io.perigee.broker.simulation.MixedVersions.NEXT;
import static io.perigee.broker.simulation.MixedVersions.append;
import static io.perigee.broker.simulation.MixedVersions.version;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The version gate of a lone broker, and of a master with slaves. */
class VersionGateTest extends ReplicationFixture
{
    private static final long ABSENCE_NS = 5 * SECOND_NS;
    /** After which unknown replicas have had their time to connect. */
    private static final long SETTLED_NS = 2 * SECOND_NS;

    private final MixedVersions versions = new MixedVersions();

    VersionGateTest()
    {
        set.settings = versions.andThen((ctx) -> ctx.set(BrokerContext.SLAVE_ABSENCE, ABSENCE_NS));
        set.network.tap(versions);
    }

    @Test
    void shouldLeaveALogForTheFirstVersionWhileTheSettingHoldsIt()
    {
        set.settings = versions.andThen((ctx) -> ctx.set(BrokerContext.MAX_RECORD_VERSION, RecordFormat.FIRST_VERSION));
        upgrade(master);
        send(100);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.FIRST);
        master.close();
        send(10);

        assertEquals(RecordFormat.FIRST_VERSION, version(master));
    }

    @Test
    void shouldWriteANewTypeOnlyAfterTheRaiseIsCommitted()
    {
        upgrade(master);
        master.stall(RaftSet.FLUSHER, SECOND_NS);
        assertEquals(NOT_READY, append(master));
        final long endPosition = master.endPosition();
        set.pass(SECOND_NS / 2);

        assertEquals(NOT_READY, append(master));
        assertEquals(endPosition, master.endPosition());
        awaitInvented(master);
        set.await(() -> master.notices.toString().contains("has records of version " + NEXT), "there is no notice");
    }

    @Test
    void shouldRefuseAnOlderStartAfterAKill()
    {
        upgrade(master);
        master.stall(RaftSet.HOUSEKEEPING, SECOND_NS);
        awaitInvented(master);
        master.die(false, 0);

        assertDowngradeRefused();
    }

    @Test
    void shouldKeepTheVersionWhenRetentionHasDeletedItsRecord()
    {
        final Consumer<BrokerContext> mixed = set.settings;
        shortenRetention();
        set.settings = set.settings.andThen(mixed);
        upgrade(master);
        awaitInvented(master);
        send(2_000);
        set.await(() -> !master.storage.exists(master.log().segment(0)), "the first segment is kept");
        master.close();
        set.await(master::isReady, "the master does not start");
        assertTrue(append(master) > 0);

        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        versions.upgrade(slave);
        set.awaitEqualLogs();
        assertEquals(NEXT, version(slave));
        stop(slave);
        assertDowngradeRefused();
    }

    @Test
    void shouldForgetARaiseThatIsCutOff()
    {
        upgrade(master);
        master.stall(RaftSet.FLUSHER, SECOND_NS);
        assertEquals(NOT_READY, append(master));
        master.leave();
        set.pass(SETTLED_NS);

        addSlave();
        assertEquals(TOO_OLD, append(master));
    }

    @Test
    void shouldStayAtTheVersionOfTheSetting()
    {
        set.settings = versions.andThen((ctx) -> ctx.set(BrokerContext.MAX_RECORD_VERSION, NEXT - 1));
        upgrade(master);

        assertEquals(TOO_OLD, append(master));
    }

    @Test
    void shouldWaitForEverySlaveAndMirror()
    {
        final SimulatedReplica mirror = set.add(ReplicaRole.MIRROR, (ctx) -> {});
        final SimulatedReplica slave = addSlave();
        for (final SimulatedReplica replica : List.of(master, slave))
        {
            upgrade(replica);
            set.pass(ABSENCE_NS);
            assertEquals(TOO_OLD, append(master));
            send(20);
        }
        upgrade(mirror);
        awaitInvented(master);
        send(20);

        set.awaitEqualLogs();
        assertEquals(List.of(NEXT, NEXT), List.of(version(slave), version(mirror)));
    }

    @Test
    void shouldGiveUnknownSlavesTimeToConnectAfterAStart()
    {
        set.settings = versions.andThen((ctx) -> ctx.set(BrokerContext.MAX_RECORD_VERSION, RecordFormat.FIRST_VERSION));
        upgrade(master);
        // This run keeps no list of its slaves.
        versions.downgrade(master);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.FIRST);
        send(10);
        set.settings = versions;
        versions.upgrade(master);
        set.await(master::isReady, "the master does not start");

        assertEquals(TOO_OLD, append(master));
        awaitInvented(master);
    }

    @Test
    void shouldNotWaitAfterAStartIfTheLastRunHadNoSlave()
    {
        send(10);
        upgrade(master);
        master.close();
        set.await(master::isReady, "the master does not start");

        assertEquals(NOT_READY, append(master));
    }

    @Test
    void shouldWaitForARequiredSlaveThatItHasNeverMet()
    {
        upgrade(master);
        master.context().replica().requiredSlaves = 1;

        assertEquals(TOO_OLD, append(master));
    }

    @Test
    void shouldRememberAnAbsentSlaveOverAPowerLossAndThenRefuseIt()
    {
        final SimulatedReplica slave = addSlave();
        stop(slave);
        master.die(true, 0);
        upgrade(master);
        assertEquals(TOO_OLD, append(master));

        awaitInvented(master);
        slave.isHeld = false;
        assertRefused(slave);
        slave.refusal = null;
        upgrade(slave);
        set.awaitEqualLogs();
    }

    @Test
    void shouldRefuseANewSlaveOfAnOlderVersionBeforeItStoresAnything()
    {
        upgrade(master);
        awaitInvented(master);
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});

        assertRefused(slave);
        assertFalse(slave.storage.exists(slave.log().segment(0)));
    }

    @Test
    void shouldNotShipARaiseThatIsDurableButNotCommitted()
    {
        final SimulatedReplica slave = addSlave();
        stop(slave);
        upgrade(master);
        set.pass(ABSENCE_NS);
        master.stall(RaftSet.SEQUENCER, 20 * SECOND_NS);
        assertEquals(NOT_READY, append(master));
        slave.isHeld = false;

        assertRefused(slave);
        assertEquals(NEXT - 1, version(master));
    }

    @Test
    void shouldWaitForTheFormerMasterAfterAPromotion()
    {
        final SimulatedReplica slave = addSlave();
        upgrade(slave);
        stop(master);
        set.master = slave;
        slave.context().replica().isPromoted = true;
        set.await(() -> slave.isMaster() && slave.isReady(), "the promotion has failed");
        set.pass(SETTLED_NS);
        assertEquals(TOO_OLD, append(slave));

        master.isHeld = false;
        set.await(master::isFollowing, "the former master does not follow");
        set.pass(ABSENCE_NS);
        assertEquals(TOO_OLD, append(slave));
        upgrade(master);
        awaitInvented(slave);
    }

    @Test
    void shouldNotWaitAfterAPromotionInANewLog()
    {
        versions.upgrade(master);
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        upgrade(slave);
        set.awaitEqualLogs();
        assertFalse(master.notices.toString().contains("has records of version"));

        stop(master);
        set.master = slave;
        slave.context().replica().isPromoted = true;
        set.await(() -> slave.isMaster() && slave.isReady(), "the promotion has failed");

        assertTrue(append(slave) > 0);
    }

    private void upgrade(final SimulatedReplica replica)
    {
        // The log is created by the older version.
        set.await(() -> master != replica || replica.isReady(), "the master does not start");
        versions.upgrade(replica);
        set.await(replica::isReady, "the replica does not start");
        set.pass(SETTLED_NS);
    }

    private void awaitInvented(final SimulatedReplica replica)
    {
        set.await(() -> append(replica) > 0, "the gate does not open");
        assertEquals(NEXT, version(replica));
    }

    private void assertRefused(final SimulatedReplica slave)
    {
        versions.watch(slave);
        set.await(() -> null != slave.refusal, "the slave is not refused");
        versions.assertNotFed();
        assertEquals(ErrorCode.VERSION_UNSUPPORTED, slave.refusal.code());
        assertTrue(slave.refusal.getMessage().contains("too new for this slave"), slave.refusal::getMessage);
        assertTrue(master.notices.toString().contains("has version " + NEXT + ", so upgrade it"), master::toString);
    }

    private void assertDowngradeRefused()
    {
        versions.downgrade(master);
        final String refusal = assertThrows(AssertionError.class, () -> set.pass(SECOND_NS)).getCause().getMessage();

        assertTrue(refusal.endsWith("the log has records of version " + NEXT +
            ", and this version of Perigee supports " + (NEXT - 1) + ": start a newer one"), refusal);
    }
}
