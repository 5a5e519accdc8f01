package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaAction;
import io.perigee.sim.server.SimulatedServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replicas keep messages and delays, whatever their clocks, settings and disks do. */
class KeepingTest extends WaitingFixture
{
    private static final long DELAY_MS = 15_000;
    private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

    private long clockErrorMs;
    private boolean isChecked;

    @ParameterizedTest
    @CsvSource({"true, 1", "true, -57", "true, 72", "false, 1", "false, -57", "false, 72"})
    void shouldKeepADelayAtAReplicaThatTakesOverWithAWrongClock(final boolean isRaft, final long years)
    {
        start(isRaft);
        final String first = writer.address();
        configure((ctx) -> ctx.epochClock(() -> wallMs() + (first.equals(host(ctx)) ? 0 : clockErrorMs)));
        final long dueNs = sendDelayed();
        set.pass(5 * SECOND_NS);

        clockErrorMs = years * YEAR_MS;
        kill(writer);
        set.replicas.stream().filter((replica) -> writer != replica).forEach(SimulatedReplica::close);
        if (!isRaft)
        {
            promote();
        }

        assertDueAt(dueNs);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "-57, false", "72, false", "72, true"})
    void shouldKeepADelayAcrossARestartWithAWrongClock(final long years, final boolean isPowerLoss)
    {
        start(false);
        configure((ctx) -> ctx.epochClock(() -> wallMs() + clockErrorMs));
        final long dueNs = sendDelayed();

        clockErrorMs = years * YEAR_MS;
        writer.die(isPowerLoss, 0);
        awaitNotice(writer, "keep their remaining delays");
        assertDueAt(dueNs);

        clockErrorMs = 0;
        writer.close();
        set.await(writer::isReady, "the broker does not start");
        final long laterNs = sendDelayed();
        expect("delayed", "delayed");
        assertEquals(laterNs, set.simulation.nowNs(), SECOND_NS / 2.0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, -57})
    void shouldKeepADelayAcrossARestoreWithAWrongClock(final long years)
    {
        start(false);
        configure((ctx) -> ctx.epochClock(() -> wallMs() + clockErrorMs));
        final long dueNs = sendDelayed();
        set.pass(5 * SECOND_NS);
        kill(other);
        final Path backup = Path.of("/sim/backup");
        final SimulatedStorageIo source = writer.storage.copy();
        assertTrue(new JournalBackup(source, SimulatedServer.DIRECTORY, backup, InspectionListener.NONE).run()
            .verification().isWhole());

        clockErrorMs = years * YEAR_MS;
        writer.die(false, 0);
        writer.storage = source.copyDirectory(backup, SimulatedServer.DIRECTORY);
        assertDueAt(dueNs);
    }

    @Test
    void shouldNotCheckATransactionEarlyAfterARestartWithAClockAhead()
    {
        start(false);
        configure((ctx) -> ctx.epochClock(() -> wallMs() + clockErrorMs));
        final long startNs = set.simulation.nowNs();
        prepare("half");

        clockErrorMs = YEAR_MS;
        writer.close();
        try (TransactionPublisher shop = client.addTransactionPublisher(TOPIC, "", "shop", this))
        {
            set.await(() -> shop.poll() >= 0 && isChecked, "the transaction is not checked");
        }
        assertTrue(set.simulation.nowNs() - startNs >= writer.context().get(BrokerContext.TRANSACTION_TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeALongerRetentionFromTheLeader(final boolean isRaft)
    {
        start(isRaft);
        final Consumer<BrokerContext> lost = set.settings;
        final String first = writer.address();
        configure((ctx) ->
        {
            if (first.equals(host(ctx)))
            {
                ctx.journal().set(JournalContext.RETENTION_TIME, TimeUnit.DAYS.toNanos(3650));
            }
        });
        writer.close();
        set.await(() -> writer.isReady() || writer.isFollowing(), "the broker does not start");
        if (set instanceof RaftSet group)
        {
            set.await(() -> writer.isLeader() || ErrorCode.OK == group.request(
                ReplicaAction.TRANSFER_LEADER, writer), "the leader stays");
        }
        awaitNotice(other, "stays in force");

        set.settings = lost;
        set.replicas.forEach(SimulatedReplica::close);
        set.awaitEqualLogs();
        set.replicas.forEach((replica) ->
            assertEquals(10 * YEAR_MS, admin(replica).describeReplica().storage().retentionTimeMs()));
    }

    @Test
    void shouldReportASlaveThatIsFarBehind()
    {
        start(false);
        other.heldAgents.set(RaftSet.DISPATCHER);
        send("late", 0);
        set.pass(3 * SECOND_NS);
        assertEquals(List.of(Obstacle.STALE), admin(other).describeReplica().obstacles());

        other.heldAgents.clear();
        set.pass(SECOND_NS);
        assertEquals(List.of(), admin(other).describeReplica().obstacles());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportAReplicaThatLacksOldMessages(final boolean isRaft)
    {
        startWithShortReplica(isRaft);

        assertEquals(List.of(Obstacle.SHORT_LOG), admin(other).describeReplica().obstacles());
        assertEquals(List.of(), admin(writer).describeReplica().obstacles());
        awaitNotice(other, "short log");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotReportReplicasWithTheSameRetention(final boolean isRaft)
    {
        start(isRaft);
        configure((ctx) -> ctx.journal().set(JournalContext.RETENTION_TIME, SECOND_NS));
        set.replicas.forEach(SimulatedReplica::close);
        set.awaitEqualLogs();
        fill(20);

        for (final SimulatedReplica replica : set.replicas)
        {
            assertFalse(replica.storage.exists(replica.log().segment(0)));
            assertFalse(replica.notices.toString().contains("short log"), replica.notices::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRemoveExpiredSegmentsOfAnIdleLogAndKeepTwoSnapshots(final boolean isRaft)
    {
        start(isRaft);
        configure((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, TimeUnit.HOURS.toNanos(1))
            .set(BrokerContext.CHECKPOINT_LENGTH, 1L << 30)
            .journal().set(JournalContext.RETENTION_TIME, 4 * SECOND_NS));
        set.replicas.forEach(SimulatedReplica::close);
        set.awaitEqualLogs();
        fill(4);
        final long lastSegment = send("kept", 0) & -SEGMENT_LENGTH;
        set.replicas.forEach((replica) -> assertTrue(replica.storage.exists(replica.log().segment(0))));

        set.await(() -> set.replicas.stream().noneMatch((replica) ->
            replica.storage.exists(replica.log().segment(lastSegment - SEGMENT_LENGTH))), "a segment stays");
        for (final SimulatedReplica replica : set.replicas)
        {
            final Path snapshot = new SnapshotStore(replica.storage, SimulatedReplica.DIRECTORY)
                .file(replica.context().counters().checkpointPosition().get());
            assertEquals(2, replica.storage.list(snapshot.getParent()).size());
            assertFalse(set.simulation.runUntil(
                () -> 0 != replica.context().counters().checkpointRunning().get(), 2 * SECOND_NS));
            if (writer == replica)
            {
                replica.storage.delete(snapshot);
                replica.storage.forceDirectory(snapshot.getParent());
            }
            else
            {
                replica.storage.flipBit(snapshot, 100, 0);
            }
        }

        set.replicas.forEach((replica) -> replica.die(true, 0));
        set.awaitEqualLogs();
        assertEquals(set.replicas.size() - 1, errors.size(), errors::toString);
        expect("kept");
    }

    @Test
    void shouldRefuseToPromoteASlaveThatLacksOldMessages()
    {
        startWithShortReplica(false);
        kill(writer);
        other.close();
        awaitLostMaster();

        assertEquals(ErrorCode.LOG_SHORT, assertThrows(PerigeeException.class, admin(other)::promote).code());
        promote();
        set.pass(SECOND_NS);
        assertEquals(List.of(), admin(other).describeReplica().obstacles());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFreeDisksWithoutAFreeByteByATrim(final boolean isRaft)
    {
        start(isRaft);
        configure((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, TimeUnit.HOURS.toNanos(1))
            .set(BrokerContext.CHECKPOINT_LENGTH, 1L << 30).journal().set(JournalContext.DISK_DELETE_PERCENT, 100));
        set.replicas.forEach(SimulatedReplica::close);
        set.awaitEqualLogs();
        fill(20);
        set.replicas.forEach(SimulatedReplica::close);
        writer = set.awaitEqualLogs();
        set.replicas.forEach(
            (replica) -> replica.storage.capacityBytes(replica.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY)));
        awaitNotice(writer, "perigee broker trim");
        set.pass(5 * SECOND_NS);
        set.replicas.forEach((replica) -> assertTrue(replica.storage.exists(replica.log().segment(0))));

        final long position = writer.endPosition() - 2 * SEGMENT_LENGTH;
        set.replicas.forEach((replica) -> admin(replica).trimLog(position));
        set.pass(5 * SECOND_NS);

        for (final SimulatedReplica replica : set.replicas)
        {
            final long start = position & -SEGMENT_LENGTH;
            assertFalse(replica.storage.exists(replica.log().segment(start - SEGMENT_LENGTH)));
            assertTrue(replica.storage.exists(replica.log().segment(start)));
            assertEquals(List.of(), admin(replica).describeReplica().obstacles());
        }
        send("after", 0);
        expect("after");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStartANewGroupOnAFullDisk(final boolean isRaft)
    {
        start(isRaft);
        configure((ctx) -> ctx.journal().set(JournalContext.DISK_DELETE_PERCENT, 100));
        send("unread", 0);
        set.replicas.forEach(
            (replica) -> replica.storage.capacityBytes(replica.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY)));
        awaitNotice(writer, "messages are refused");

        expect(new Subscription().topic(TOPIC).group("new").fromEarliest(), "unread").close();
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        isChecked = true;
        return TransactionDecision.UNKNOWN;
    }

    private void startWithShortReplica(final boolean isRaft)
    {
        start(isRaft);
        final String second = other.address();
        configure((ctx) ->
            ctx.journal().set(JournalContext.RETENTION_LENGTH, second.equals(host(ctx)) ? 3L * SEGMENT_LENGTH : 0));
        other.close();
        fill(8);
        set.pass(SECOND_NS);
    }

    /** Returns the earliest due time. */
    private long sendDelayed()
    {
        send("delayed", DELAY_MS);
        return set.simulation.nowNs() + TimeUnit.MILLISECONDS.toNanos(DELAY_MS - 100);
    }

    private void assertDueAt(final long dueNs)
    {
        try (Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).queue(0).fromEarliest()))
        {
            set.await(() -> poll(subscriber) && !bodies.isEmpty(), "the message is not delivered");
        }
        final long lateNs = set.simulation.nowNs() - dueNs;
        assertTrue(lateNs >= 0 && lateNs < 2 * SECOND_NS, "late by " + lateNs + " ns");
    }

    private void promote()
    {
        awaitLostMaster();
        ((ReplicaSet)set).master = other;
        other.context().replica().isPromoted = true;
        set.await(() -> other.isMaster() && other.isReady(), "the slave is not promoted");
    }

    private void awaitLostMaster()
    {
        set.await(() -> null != other.broker() && other.context().replica().isMasterLost, "the master is not lost");
        set.pass(SECOND_NS);
    }

    private Admin admin(final SimulatedReplica replica)
    {
        try (Admin any = client.admin())
        {
            return client.admin(any.replicas("").stream()
                .filter((info) -> info.address().host().equals(replica.address())).findAny().orElseThrow());
        }
    }

    private void configure(final Consumer<BrokerContext> settings)
    {
        set.settings = set.settings.andThen(settings);
    }

    private long wallMs()
    {
        return 1_800_000_000_000L + TimeUnit.NANOSECONDS.toMillis(set.simulation.nowNs());
    }

    private static String host(final BrokerContext ctx)
    {
        return ctx.transport().address().host();
    }

    private static void kill(final SimulatedReplica replica)
    {
        replica.isHeld = true;
        replica.die(false, 0);
    }
}
