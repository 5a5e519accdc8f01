package io.perigee.broker.simulation;

import io.perigee.broker.LogAccess;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.history.LogComparison;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.PolledSubscriber;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.ConnectEncoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ConnectReplyEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedServer;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReplicationTest extends ReplicationFixture
{
    @Test
    void shouldHideMessagesUntilASlaveHasThem()
    {
        set.requiredSlaves = 1;
        set.add(ReplicaRole.MIRROR, (ctx) -> {});
        final ReplicaReader reader = set.addReader(true);
        publisher.allow(Set.of(ErrorCode.SLAVE_NOT_AVAILABLE));
        send(10);
        master.close();
        set.pass(2 * SECOND_NS);
        assertEquals(0, set.history.acknowledgedCount());
        assertEquals(0, reader.readCount());
        assertTrue(reader.subscriber().isConnected());

        addSlave();
        set.await(() -> 10 == reader.readCount(), "the messages stay hidden");
        send(1);
        assertEquals(1, set.history.acknowledgedCount());
    }

    @Test
    void shouldNotEndAPeriodBeforeAcknowledgedMessagesThatARestartHides()
    {
        set.requiredSlaves = 1;
        set.settings = (ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, 10 * SECOND_NS);
        master.close();
        final SimulatedReplica slave = addSlave();
        send(10);
        stop(slave);
        master.die(false, SECOND_NS / 10);
        final ReplicaReader reader = set.addReader(false).untilLatest();
        set.pass(5 * SECOND_NS);
        assertFalse(reader.subscriber().isAtEnd());

        slave.isHeld = false;
        set.await(reader.subscriber()::isAtEnd, "the period does not end");
        assertEquals(10, reader.readCount());
    }

    @Test
    void shouldNotEndAPeriodAtASlaveThatHasMissedMessages()
    {
        final SimulatedReplica slave = addSlave();
        send(10);
        set.awaitEqualLogs();
        stop(slave);
        send(5);
        stop(master);
        slave.isHeld = false;
        final ReplicaReader reader = set.addReader(false).untilLatest();
        set.await(() -> 10 == reader.readCount(), "the slave is not read");
        set.pass(SECOND_NS);
        assertFalse(reader.subscriber().isAtEnd());

        master.isHeld = false;
        set.await(reader.subscriber()::isAtEnd, "the period does not end");
        assertEquals(15, reader.readCount());
    }

    @Test
    void shouldWaitForASlaveWhileItsSlowLinkCarriesTheLog()
    {
        set.requiredSlaves = 1;
        final SimulatedReplica slave = addSlave();
        master.close();
        send(1);
        set.network.limitRate(slave.address(), 8 * 1024);
        send(300);

        assertEquals(301, set.history.acknowledgedCount());
    }

    @Test
    void shouldFindTheMasterAtANameServerThatIsFarAway()
    {
        set.settings = (ctx) -> ctx.set(BrokerContext.SESSION_TIMEOUT, 5 * SECOND_NS)
            .set(BrokerContext.SLOW_CLIENT_TIMEOUT, 10 * SECOND_NS)
            .set(BrokerContext.SLAVE_TIMEOUT, 2 * SECOND_NS)
            .set(BrokerContext.KEEP_ALIVE_INTERVAL, SECOND_NS * 3 / 10);
        master.close();
        send(1);
        set.network.settings(new NetworkSettings(SECOND_NS / 5, 1, NetworkSettings.ETHERNET_FRAME_LENGTH, 64 * 1024,
            0, 0, 5 * SECOND_NS, SECOND_NS, 0, Long.MAX_VALUE, 0, 0, 0, 0));
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});

        set.await(slave::isFollowing, "the slave does not follow");
    }

    @Test
    void shouldNotWaitForTheFlushIntervalWhenASlaveIsRequired()
    {
        set.requiredSlaves = 1;
        set.settings = (ctx) ->
            ctx.set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC).set(BrokerContext.FLUSH_INTERVAL, 10 * SECOND_NS);
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        set.await(slave::isFollowing, "the slave does not follow");
        publisher.finish(3);
        set.pass(SECOND_NS);

        assertEquals(3, set.history.acknowledgedCount());
    }

    @Test
    void shouldBoundTheMessagesThatWaitForSlaves()
    {
        set.requiredSlaves = 1;
        publisher.allow(Set.of(ErrorCode.SLAVE_NOT_AVAILABLE, ErrorCode.SLAVES_BEHIND));
        send(1_000);

        assertTrue(master.endPosition() < SEGMENT_LENGTH, master.toString());
    }

    @Test
    void shouldNotTakeTheRefusalOfAnotherSlaveForThatOfItsMaster()
    {
        final SimulatedReplica slave = addSlave();
        set.network.tap((senderId, receiverId, buffer, offset, length) ->
        {
            if (ConnectReplyDecoder.TEMPLATE_ID == FrameGuard.check(buffer, offset, length))
            {
                new ConnectReplyEncoder().wrap(new UnsafeBuffer(buffer), offset + MessageHeaderEncoder.ENCODED_LENGTH)
                    .status(ErrorCode.NOT_AUTHORIZED.status()).brokerId(2);
            }
        });
        slave.close();
        set.pass(2 * SECOND_NS);

        assertNull(slave.refusal);
    }

    @Test
    void shouldStopWaitingForASlaveWhoseDiskIsFull()
    {
        set.requiredSlaves = 1;
        final SimulatedReplica slave = addSlave();
        slave.hasBadDisk = true;
        slave.storage.capacityBytes(slave.storage.usedSpaceBytes(SimulatedReplica.DIRECTORY));
        publisher.allow(Set.of(ErrorCode.SLAVE_NOT_AVAILABLE, ErrorCode.SLAVES_BEHIND));
        send(2_000);

        assertTrue(slave.isFollowing());
        assertTrue(set.history.acknowledgedCount() < 2_000);
    }

    @Test
    void shouldSendAReaderThatIsFarBehindToASlaveAndBack()
    {
        addSlave();
        send(3_000);
        final ReplicaReader reader = set.addReader(true);
        set.await(reader::isAtEnd, "the reader stops");
        set.pass(SECOND_NS / 100);
        final long frames = set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER);
        send(100);
        set.await(reader::isAtEnd, "the reader stops");

        assertTrue(frames > 200, frames + " frames");
        assertEquals(frames, set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER));
        assertEquals(3_100, reader.readCount());
    }

    @Test
    void shouldStreamABacklogFromTheSlaveAndItsEndFromTheMaster()
    {
        final SimulatedReplica slave = addSlave();
        send(6_000);
        final Int2IntCounterMap slaveBytes = new Int2IntCounterMap(0);
        rewriteFrames(slave, (frame) ->
            slaveBytes.getAndAdd(FrameGuard.check(frame, 0, frame.capacity()), frame.capacity()));
        final ReplicaReader reader = set.addReader(true);
        set.await(reader::isAtEnd, "the reader stops");
        set.pass(SECOND_NS / 100);
        final int streamedBytes = slaveBytes.get(BlockPartDecoder.TEMPLATE_ID);
        send(100);
        set.await(reader::isAtEnd, "the reader stops");

        assertTrue(streamedBytes > 10 * slaveBytes.get(RecordsDecoder.TEMPLATE_ID), slaveBytes::toString);
        assertEquals(streamedBytes, slaveBytes.get(BlockPartDecoder.TEMPLATE_ID));
        assertEquals(6_100, reader.readCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void shouldReturnFromTheStreamOfASlaveWhileMessagesFlow(final int rest)
    {
        final SimulatedReplica slave = addSlave();
        send(3_000);
        final ReplicaReader reader = set.addReader(false);
        for (int i = 0; i < 3_000 / rest; i++)
        {
            send(rest);
        }
        set.await(reader::isAtEnd, "the reader stops");
        set.pass(SECOND_NS / 100);
        final long frames = set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER);
        send(100);
        set.await(reader::isAtEnd, "the reader stops");

        assertTrue(slave.isFollowing() && frames > 20, frames + " frames");
        assertEquals(frames, set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER));
    }

    @Test
    void shouldReadABacklogOfASharedTopicAtTheSlave()
    {
        set.network.groups().share(SimulatedServer.address(2), "prices");
        set.add(ReplicaRole.SLAVE,
            (ctx) -> ctx.set(BrokerContext.SHARED_TOPICS, BrokerSwarm.topicName(0) + ":unencrypted"));
        set.awaitEqualLogs();
        send(3_000);
        final ReplicaReader reader = set.addReader(false);
        set.await(reader::isAtEnd, "the reader stops");

        assertTrue(set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER) > 200);
        assertEquals(3_000, reader.readCount());
    }

    @Test
    void shouldStartANewReaderAtItsMasterIfASlaveHasRemovedMore()
    {
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> ctx.journal()
            .set(JournalContext.RETENTION_LENGTH, 4L * SEGMENT_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, SECOND_NS / 100));
        send(3_000);
        set.await(() -> slave.isReady() && LogAccess.of(slave.broker()).minPosition() > 0, "the slave keeps all");
        stop(master);
        final ReplicaReader reader = set.addReader(false).fromEarliest();
        set.await(() -> null != reader.subscriber() && null != reader.subscriber().broker() &&
            !reader.subscriber().broker().isMaster(), "the reader does not try the slave");
        set.pass(SECOND_NS);
        master.isHeld = false;

        set.await(() -> 3_000 == reader.readCount(), "the reader lacks messages");
    }

    @Test
    void shouldSuggestASlaveWithPartsOfLargeMessages()
    {
        addSlave();
        final SimulatedPublisher large =
            new SimulatedPublisher(set.simulation, set.network, swarm(1), set.history, (actor) -> false, 99);
        large.finish(500);
        set.await(large::isDone, "the publisher still waits");
        final Set<Integer> ids = new HashSet<>();
        rewriteFrames(master, (frame) ->
        {
            if (RecordPartDecoder.TEMPLATE_ID == FrameGuard.check(frame, 0, frame.capacity()))
            {
                ids.add(new RecordPartDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder())
                    .suggestedBrokerId());
            }
        });
        set.await(set.addReader(false)::isAtEnd, "the reader stops");

        assertTrue(ids.contains(set.slaves().get(0).context().replica().brokerId()), ids.toString());
    }

    @Test
    void shouldReturnToTheMasterWhenTheSlaveDies()
    {
        final SimulatedReplica slave = addSlave();
        send(3_000);
        final ReplicaReader reader = set.addReader(false);
        assertTrue(set.runUntil(() -> set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER) > 20, SECOND_NS));
        slave.die(false, 60 * SECOND_NS);

        set.await(reader::isAtEnd, "the reader stops");
    }

    @Test
    void shouldStopAPollAtTheMasterAndAtTheSlave()
    {
        addSlave();
        send(3_000);
        final PolledSubscriber subscriber =
            (PolledSubscriber)set.client().addSubscriber(new Subscription().topic(BrokerSwarm.topicName(0)));

        int total = 0;
        for (int i = 0; i < 10_000 && total < 3_000; i++)
        {
            final int count = subscriber.poll((message) -> subscriber.stopPoll(), 100);
            assertTrue(count <= 1, count + " messages after " + total);
            total += count;
            set.pass(SECOND_NS / 10_000);
        }
        assertEquals(3_000, total);
        assertTrue(set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER) > 20);
    }

    @Test
    void shouldFilterBySqlAtTheSlaveAsAtTheMaster()
    {
        addSlave();
        send(3_000);
        final ReplicaReader reader = set.addReader(false).bySql();

        set.await(reader::isAtEnd, "the reader lacks messages");
        assertTrue(set.simulation.trace().count(TraceKind.READ_BESIDE_MASTER) > 20);
        assertTrue(reader.readCount() > 100 && reader.readCount() < 1_000, reader.readCount() + " messages");
    }

    @Test
    void shouldHandOverOffsetsWhenTheMasterReturns()
    {
        addSlave();
        final ReplicaReader member = set.addReader(true);
        send(10);
        set.await(member::isAtEnd, "the member stops");
        member.process().actor().pause(2 * SECOND_NS);
        send(1_000);
        set.awaitEqualLogs();
        master.isHeld = true;
        master.die(false, 0);
        set.await(member::isAtEnd, "the member does not read at the slave");
        member.subscriber().flushCommits();
        set.pass(SECOND_NS);
        assertFalse(member.subscriber().areCommitsStored());

        master.isHeld = false;
        set.await(member.subscriber()::areCommitsStored, "the offsets are not stored");
        member.process().crash();
        set.pass(3 * SECOND_NS);
        assertEquals(1_010, member.readCount());
    }

    @Test
    void shouldCopyNoFasterThanTheCopyRate()
    {
        set.settings = (ctx) -> ctx.set(BrokerContext.SLAVE_COPY_RATE, 4L * SEGMENT_LENGTH);
        send(3_000);
        set.add(ReplicaRole.MIRROR, (ctx) -> {});
        set.pass(2 * SECOND_NS);

        assertEquals(8, master.context().counters().shippedBytes().get() / (double)SEGMENT_LENGTH, 1);
        set.awaitEqualLogs();
    }

    @Test
    void shouldContinueAnInterruptedCopy()
    {
        send(3_000);
        set.pass(SECOND_NS);
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        set.runUntil(() -> null != slave.context() && slave.endPosition() > 10 * SEGMENT_LENGTH, SECOND_NS);
        slave.die(true, 0);
        set.awaitEqualLogs();

        assertTrue(master.context().counters().shippedBytes().get() < master.endPosition() + 2 * SEGMENT_LENGTH);
    }

    @Test
    void shouldLetSendsWaitForTheSlaveAfterARestartOfTheMaster()
    {
        set.requiredSlaves = 1;
        set.settings = (ctx) -> ctx.set(BrokerContext.SLAVE_TIMEOUT, 2 * SECOND_NS);
        final SimulatedReplica slave = addSlave();
        slave.actor().pause(SECOND_NS / 5);
        master.close();
        send(10);

        assertEquals(10, set.history.acknowledgedCount());
    }

    @Test
    void shouldKeepRunningWhenARecordOfTheMasterIsDamaged()
    {
        final SimulatedReplica slave = addSlave();
        stop(slave);
        send(3_000);
        master.rot(false);
        master.close();
        slave.isHeld = false;
        set.pass(5 * SECOND_NS);

        assertTrue(slave.isReady(), String.valueOf(slave.refusal));
        assertTrue(slave.notices.toString().contains(ErrorCode.CORRUPT.label()), slave.notices.toString());
    }

    @Test
    void shouldFollowAgainAfterAnAcceptedLoss()
    {
        final SimulatedReplica slave = addSlave();
        send(1_000);
        set.awaitEqualLogs();
        slave.close();
        slave.storage.flipBit(slave.log().segment(SEGMENT_LENGTH), RecordLayout.CRC_BEGIN_OFFSET + 8, 0);
        slave.hasBadDisk = true;
        set.settings = (ctx) -> ctx.journal().set(JournalContext.ACCEPT_LOSS_FROM, (long)SEGMENT_LENGTH);

        set.awaitEqualLogs();
    }

    @Test
    void shouldCountASlaveAgainWhenItsCloneHasStopped()
    {
        set.requiredSlaves = 1;
        final SimulatedReplica slave = addSlave();
        slave.close();
        final SimulatedStorageIo disk = slave.storage.copy();
        set.awaitEqualLogs();
        final SimulatedReplica clone = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        clone.storage = disk;
        set.awaitEqualLogs();
        assertEquals(1, master.context().replica().peerCount);
        stop(clone);
        set.pass(SECOND_NS);

        assertEquals(1, master.context().replica().peerCount);
    }

    @Test
    void shouldNotDeleteARefusedLogWhenRetentionPassesIt()
    {
        final SimulatedReplica slave = replaceDiskOfMaster(true, 0);
        assertRefused(slave, ErrorCode.LOG_DIVERGED, "this slave is ahead");
        shortenRetention();
        master.close();
        send(3_000);
        set.pass(2 * SECOND_NS);
        slave.refusal = null;

        assertRefused(slave, ErrorCode.LOG_DIVERGED, "no valid record that continues");
    }

    @Test
    void shouldRefuseASecondMasterOfTheSameName()
    {
        send(1);
        final SimulatedReplica second = set.add(ReplicaRole.MASTER, (ctx) -> {});

        assertRefused(second, ErrorCode.BROKER_NAME_TAKEN, "is running");
        assertEquals(List.of(), second.storage.files());
    }

    @Test
    void shouldRefuseASlaveThatIsAheadOfItsMaster()
    {
        final SimulatedReplica slave = replaceDiskOfMaster(true, 0);

        assertRefused(slave, ErrorCode.LOG_DIVERGED, "this slave is ahead");
    }

    @Test
    void shouldRefuseASlaveWhoseMasterHasWrittenOtherRecords()
    {
        final SimulatedReplica slave = replaceDiskOfMaster(true, 500);

        assertRefused(slave, ErrorCode.LOG_DIVERGED, "no valid record that continues");
    }

    @Test
    void shouldRefuseASlaveOfAnotherLog()
    {
        final SimulatedReplica slave = replaceDiskOfMaster(false, 0);

        assertRefused(slave, ErrorCode.LOG_DIVERGED, "has another log");
    }

    @Test
    void shouldRefuseASlaveWithOtherSegments()
    {
        final SimulatedReplica slave =
            set.add(ReplicaRole.SLAVE, (ctx) -> ctx.journal().set(JournalContext.SEGMENT_LENGTH, 16 * 1024));

        assertRefused(slave, ErrorCode.CONFIGURATION_INVALID, "segment.length=" + SEGMENT_LENGTH);
        assertEquals(List.of(), slave.storage.files());
    }

    @Test
    void shouldRefuseASlaveOfAnotherHostWithoutTheToken()
    {
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> ctx.set(BrokerContext.ADMIN_TOKEN, "guess"));

        assertRefused(slave, ErrorCode.NOT_AUTHORIZED, "perigee.broker.admin.token");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNameBothProtocolsIfMasterOrSlaveIsOlder(final boolean isMasterOlder)
    {
        final SimulatedReplica slave = set.add(ReplicaRole.SLAVE, (ctx) -> {});
        rewriteFrames(isMasterOlder ? master : slave, (frame) ->
        {
            final int templateId = FrameGuard.check(frame, 0, frame.capacity());
            if (ConnectEncoder.TEMPLATE_ID == templateId || ConnectReplyEncoder.TEMPLATE_ID == templateId)
            {
                new MessageHeaderEncoder().wrap(frame, 0).version(16);
            }
        });

        assertRefused(slave, ErrorCode.VERSION_UNSUPPORTED, "speaks protocol 1 (Perigee 0.6 or older) and ");
        set.pass(SECOND_NS);
        assertEquals(isMasterOlder ? 0 : 1, master.notices.stream().filter((it) -> it.startsWith("PG-2003")).count());
        assertEquals(List.of(), slave.storage.files());
    }

    private void rewriteFrames(final SimulatedReplica sender, final Consumer<UnsafeBuffer> change)
    {
        set.network.tap((senderId, receiverId, buffer, offset, length) ->
        {
            if (sender.actor().id() == senderId)
            {
                change.accept(new UnsafeBuffer(buffer, offset, length));
            }
        });
    }

    /** Give the master an older copy of its disk, or an empty one, and start the slave when it has stored more. */
    private SimulatedReplica replaceDiskOfMaster(final boolean isCopy, final int laterCount)
    {
        final SimulatedReplica slave = addSlave();
        final SimulatedStorageIo disk = isCopy ? master.storage.copy() : new SimulatedStorageIo();
        send(100);
        set.awaitEqualLogs();
        stop(slave);
        master.close();
        master.storage = disk;
        IntStream.range(0, CALM.queueCount()).forEach((queue) -> set.history.queue(queue).cut(0));
        publisher.process().crash();
        send(laterCount);
        slave.isHeld = false;
        return slave;
    }

    private void assertRefused(final SimulatedReplica slave, final ErrorCode code, final String words)
    {
        final LogComparison before =
            new LogComparison(slave.storage.copy(), SimulatedReplica.DIRECTORY, SEGMENT_LENGTH);
        final long endPosition = slave.highestPosition();
        set.await(() -> null != slave.refusal, "the slave is not refused");

        assertEquals(code, slave.refusal.code());
        assertTrue(slave.refusal.getMessage().contains(words), slave.refusal.getMessage());
        assertEquals(endPosition, slave.endPosition());
        assertEquals(endPosition, before.compare(slave.log(), endPosition));
    }
}
