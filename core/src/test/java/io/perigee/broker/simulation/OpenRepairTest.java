package io.perigee.broker.simulation;

import io.perigee.broker.LogAccess;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Readers that must not wait for a repair that cannot end. */
class OpenRepairTest extends WaitingFixture
{
    @Test
    void shouldContinueAfterADamagedMessageThatWasRead()
    {
        start(false);
        final long position = send("read", 0);
        final Subscriber subscriber = expect(new Subscription().topic(TOPIC).queue(0).fromEarliest(), "read");
        fill(3);
        set.replicas.forEach(ReplicationFixture::stop);
        damage(writer, position);
        writer.isHeld = false;

        send("next", 0);
        set.await(() -> poll(subscriber) && bodies.size() > 1, "the subscriber waits for the slave");
        assertEquals(List.of("read", "next"), bodies);
    }

    @ParameterizedTest
    @CsvSource({"true, 97", "false, 97", "true, 1", "false, 16"})
    void shouldCopyPastRecordsThatNoReplicaHas(final boolean isRaft, final int offset)
    {
        start(isRaft);
        final long position = send("lost", 0);
        send("plain", 0);
        fill(4);
        for (final SimulatedReplica replica : set.replicas)
        {
            flip(replica, position + offset);
            flip(replica, SEGMENT_LENGTH + RecordLayout.TERM_OFFSET);
        }
        other = set instanceof ReplicaSet pair ? pair.add(ReplicaRole.SLAVE, (ctx) -> {}) : other;
        replaceDisk();
        awaitNotice(other, "copying the damaged record at position " + position);
        send("later", 0);
        set.await(() -> other.isReady() && other.durablePosition() == writer.endPosition(), "the copy has stopped");

        set.pass(SECOND_NS);
        writer.close();
        expectAfterLost("plain", "later");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNameTheFixForAReplicaThatLagsBeforeALostRecord(final boolean isRaft)
    {
        start(isRaft);
        ReplicationFixture.stop(other);
        final long position = send("lost", 0);
        send("plain", 0);
        fill(3);
        set.replicas.stream().filter((replica) -> other != replica).forEach((replica) -> damage(replica, position));
        other.isHeld = false;

        awaitNotice(other, "with an empty directory");
        expectAfterLost("plain");
        replaceDisk();
        set.awaitEqualLogs();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRepairASlaveFromAnotherOne(final boolean hasMaster)
    {
        start(false);
        ((ReplicaSet)set).add(ReplicaRole.SLAVE, (ctx) -> {});
        final long position = send("plain", 0);
        fill(3);
        damage(writer, position);
        damage(other, position);
        if (!hasMaster)
        {
            ReplicationFixture.stop(writer);
        }

        LogAccess.of(other.broker()).repairs().request(position);
        awaitNotice(other, "repaired the log");
        assertFalse(other.notices.toString().contains("no other replica"), other.notices::toString);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void shouldDeliverLaterTimersOnceWhileOneWaitsForAReplica(final boolean isRaft, final boolean isIndexLost)
    {
        start(isRaft);
        send("second", 4_100);
        final long position = send("first", 4_000);
        send("recalled", 4_100);
        recall();
        fill(3);
        damageAllButOther(position + 97, isIndexLost);

        expect("second");
        writer.close();
        send("third", 100);
        expect("second", "third");

        other.isHeld = false;
        expect("second", "third", "first");
        send("last", 100);
        expect("second", "third", "first", "last");
        assertEquals(0, client.admin().describeReplica().storage().delayedMessages());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldHoldAMessageWhoseRecallWaitsForAReplica(final boolean isIndexLost)
    {
        start(false);
        send("recalled", 4_000);
        final long position = recall();
        send("later", 4_000);
        fill(3);
        damageAllButOther(position + RecordLayout.TERM_OFFSET, isIndexLost);

        expect("later");
        other.isHeld = false;
        awaitNotice(writer, "repaired the log");
        send("last", 100);
        expect("later", "last");
    }

    @Test
    void shouldStoreARepeatedSendOnceAfterATimerHasOvertaken()
    {
        start(false);
        final long position = send("first", 4_000);
        send("second", 4_100);
        fill(3);
        // The next start must apply both messages.
        set.settings = set.settings.andThen((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, 600 * SECOND_NS));
        damageAllButOther(position + 97, true);
        expect("second");

        sendAcrossKill("repeated");
        send("last", 0);
        expect("second", "repeated", "last");
    }

    private void damageAllButOther(final long position, final boolean isIndexLost)
    {
        ReplicationFixture.stop(other);
        for (final SimulatedReplica replica : set.replicas.stream().filter((each) -> other != each).toList())
        {
            flip(replica, position);
            if (isIndexLost)
            {
                replica.close();
                lose(replica, DirectoryLayout.TIMERS);
            }
        }
    }

    private void replaceDisk()
    {
        if (set instanceof RaftSet group)
        {
            group.replaceDisk(other);
        }
        else
        {
            other.die(false, 0);
            other.storage = new SimulatedStorageIo();
        }
    }
}
