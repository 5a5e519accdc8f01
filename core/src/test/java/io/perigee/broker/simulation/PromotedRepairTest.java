package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.replica.StoredRole;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Damage in the log of a promoted slave. */
class PromotedRepairTest extends WaitingFixture
{
    @Test
    void shouldRepairFromTheOldMasterWhenItReturns()
    {
        start(false);
        final long first = send("first", 4_000);
        final long second = send("second", 4_000);
        final long third = send("third", 4_000);
        final long half = prepare("half");
        promoteWithDamage(first, second, half);
        damage(writer, third);

        set.pass(12 * SECOND_NS);
        other.close();
        set.pass(12 * SECOND_NS);
        writer.isHeld = false;

        expect("third", "first", "second");
        client.admin().endTransaction(transactionId, true);
        expect("third", "first", "second", "half");
        set.awaitEqualLogs();
    }

    @Test
    void shouldGiveUpTheOldMaster()
    {
        start(false);
        set.settings = set.settings.andThen((ctx) -> ctx.set(BrokerContext.SLAVE_ABSENCE, 8 * SECOND_NS));
        final long position = send("lost", 4_000);
        send("next", 4_000);
        promoteWithDamage(position);

        awaitNotice(other, "the old master");
        awaitNotice(other, "perigee broker give-up");
        assertEquals(List.of(Obstacle.REPAIRING), client.admin().describeReplica().obstacles());
        assertEquals(List.of(), other.context().obstacles());
        expect("next");
        awaitNotice(other, "no other replica has it");
        awaitNotice(other, "restore that file");
        giveUp();
        assertEquals(List.of(), client.admin().describeReplica().obstacles());
    }

    @Test
    void shouldServeOtherQueuesAndEndTheWaitForTheOldMasterWithOneCommand()
    {
        start(false);
        final long position = send("lost", 0);
        send("next", 0);
        promoteWithDamage(position);
        restartWithoutQueues();

        final Subscriber fillers =
            client.addSubscriber(new Subscription().topic(BrokerSwarm.topicName(0)).allQueues().fromEarliest());
        set.await(() -> poll(fillers) && 24 == bodies.size(), "an intact topic waits");
        final int topicId = client.admin().describeTopic(TOPIC).topicId();
        assertEquals(ErrorCode.RECORD_AWAITED,
            assertThrows(PerigeeException.class, () -> client.admin().backlog(topicId, 0, 0)).code());

        client.admin().giveUpDamage();
        expectAfterLost("next");
        restartWithoutQueues();
        expectAfterLost("next");
        assertEquals(List.of(), client.admin().describeReplica().obstacles());
    }

    @Test
    void shouldNotAwaitTheOldMasterForALaterRecord()
    {
        start(false);
        promoteWithDamage();
        final long position = send("lost", 0);
        send("next", 0);
        fill(3);
        damage(other, position);

        expectAfterLost("next");
        set.await(() -> errors.toString().contains("position " + position), "the damage is not reported");
    }

    @Test
    void shouldRepairDamageAfterTheCheckpointFromAnotherSlave()
    {
        start(false);
        ((ReplicaSet)set).add(ReplicaRole.SLAVE, (ctx) -> {});
        set.awaitEqualLogs();

        promoteWithFreshDamage();
        ((ReplicaSet)set).master = other;

        expect("fresh");
        assertTrue(other.isMaster());
    }

    @Test
    void shouldStayASlaveIfOnlyTheOldMasterCanRepairItsStart()
    {
        start(false);

        promoteWithFreshDamage();
        final AssertionError refusal = assertThrows(AssertionError.class, () -> set.pass(6 * SECOND_NS));

        assertTrue(refusal.getCause().getMessage().contains("the promotion is cancelled"));
        assertEquals(StoredRole.State.SLAVE, StoredRole.read(other.context().journal()).state());
    }

    private void restartWithoutQueues()
    {
        ReplicationFixture.stop(other);
        lose(other, "consumequeue");
        other.isHeld = false;
        set.await(other::isReady, "the master does not start");
    }

    /** Without snapshots a start needs the whole log. */
    private void promoteWithFreshDamage()
    {
        final long position = send("fresh", 0);
        fill(3);
        ReplicationFixture.stop(writer);
        other.isHeld = true;
        other.context().replica().isPromoted = true;
        set.await(() -> null == other.broker(), "the slave does not stop");
        other.deleteSnapshots();
        damage(other, position);
        other.isHeld = false;
    }

    private void promoteWithDamage(final long... positions)
    {
        fill(3);
        ReplicationFixture.stop(writer);
        for (final long position : positions)
        {
            damage(other, position);
        }
        ((ReplicaSet)set).master = other;
        other.context().replica().isPromoted = true;
        set.await(() -> other.isMaster() && other.isReady(), "the promotion has failed");
    }
}
