package io.perigee.broker.simulation;

import io.perigee.broker.LogAccess;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The readers of the log, and the data that is derived from it, at a damaged record. */
class RepairTest extends WaitingFixture
{
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRepairForEachReaderOfTheWriter(final boolean isRaft)
    {
        start(isRaft);
        final long plain = send("plain", 0);
        final long delayed = send("delayed", 8_000);
        fill(1);
        final long half = prepare("half");
        fill(2);

        damage(writer, half);
        client.admin().endTransaction(transactionId, true);
        damage(writer, plain);
        expect("plain", "half");
        damage(writer, delayed);
        expect("plain", "half", "delayed");
        assertFalse(errors.toString().contains("lost"), errors::toString);
    }

    @Test
    void shouldRepairAMessageThatIsSentBack()
    {
        start(true);
        final long position = send("failed", 0);
        final Subscriber member =
            expect(new Subscription().topic(TOPIC).allQueues().fromEarliest().group("desk"), "failed");
        fill(2);
        damage(writer, position);

        status = null;
        set.await(() -> poll(member) && member.sendBack(member.topicId(TOPIC), 0, position, 1, 16), "no lease");
        set.await(() -> poll(member) && null != status, "no answer");
        assertEquals(ErrorCode.OK, status);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeadWithWholeIndexesAfterARepair(final boolean isRaft)
    {
        start(isRaft);
        final long plain = send("plain", 0);
        send("first", 9_000);
        final long delayed = send("second", 9_000);
        send("third", 9_000);
        fill(3);
        ReplicationFixture.stop(other);
        damage(other, plain);
        damage(other, delayed);
        lose(other, DirectoryLayout.KEY_INDEX);
        other.isHeld = false;
        set.awaitEqualLogs();

        if (set instanceof ReplicaSet pair)
        {
            ReplicationFixture.stop(writer);
            pair.master = other;
            other.context().replica().isPromoted = true;
        }
        else
        {
            client.admin().members(ReplicaAction.TRANSFER_LEADER, other.number, "");
            set.await(other::isLeader, "the repaired member does not lead");
        }
        expect("plain", "first", "second", "third");
        assertEquals(1, client.admin().queryMessage(TOPIC, "plain", 8, 0, Long.MAX_VALUE).messages().size());
    }

    @Test
    void shouldWaitForAnAbsentMemberThatHasTheRecord()
    {
        start(true);
        final long position = send("delayed", 2_000);
        fill(2);
        ReplicationFixture.stop(other);
        set.replicas.stream().filter((member) -> other != member).forEach((member) -> damage(member, position));

        set.await(() -> writer.notices.toString().contains("start that member"), "there is no report");
        set.pass(3 * SECOND_NS);
        send("plain", 0);
        other.isHeld = false;
        expect("plain", "delayed");
    }

    @Test
    void shouldRepairASlaveFromAnotherSlaveThroughTheirMaster()
    {
        start(false);
        ((ReplicaSet)set).add(ReplicaRole.SLAVE, (ctx) -> {});
        final long position = send("plain", 0);
        fill(3);
        set.awaitEqualLogs();
        damage(writer, position);
        damage(other, position);

        LogAccess.of(other.broker()).repairs().request(position);
        awaitNotice(other, "repaired the log");

        assertFalse(other.notices.toString().contains("no other replica has it"), other.notices::toString);
    }

    @Test
    void shouldReadTheSegmentAfterDamageInTheTailWindow()
    {
        start(true);
        final long position = send("delayed", 2_000);
        fill(0);
        writer.storage.flipBit(SimulatedReplica.DIRECTORY.resolve(DirectoryLayout.WINDOW_FILE), position + 97, 0);

        expect("delayed");
        awaitNotice(writer, "check the memory");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportRecordsThatNoReplicaHasAndGoOn(final boolean isRaft)
    {
        start(isRaft);
        final long plain = send("lost", 0);
        send("plain", 0);
        final long delayed = send("lost", 4_000);
        send("delayed", 4_000);
        fill(3);
        set.replicas.forEach(ReplicationFixture::stop);
        for (final SimulatedReplica replica : set.replicas)
        {
            damage(replica, plain);
            damage(replica, delayed);
            lose(replica, "consumequeue");
            replica.isHeld = false;
        }

        set.pass(3 * SECOND_NS);
        expectAfterLost("plain", "delayed");
        giveUp();
        assertTrue(errors.toString().contains("may be lost: the record at position " + delayed), errors::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRepairTheRecordAfterALostOne(final boolean isDelayed)
    {
        start(false);
        final long delayMs = isDelayed ? 4_000 : 0;
        final long lost = send("lost", delayMs);
        final long next = send("next", delayMs);
        send("last", delayMs);
        fill(3);
        set.replicas.forEach(ReplicationFixture::stop);
        damage(writer, next);
        for (final SimulatedReplica replica : set.replicas)
        {
            damage(replica, lost);
            lose(replica, "consumequeue");
            lose(replica, "timers");
            replica.isHeld = false;
        }

        set.pass(3 * SECOND_NS);
        expectAfterLost("next", "last");
    }
}
