package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Damage in a record that has left the tail window before the dispatcher or the snapshot follower has read it. */
class FreshDamageTest extends WaitingFixture
{
    private static final int DISPATCHER = 2;
    private static final String VALUE = "v".repeat(16);
    private static final int OFFSET_IN_BODY = 122;

    @ParameterizedTest
    @ValueSource(ints = {DISPATCHER, RaftSet.HOUSEKEEPING})
    void shouldServeAndStoreTheRepairedValue(final int agent)
    {
        damageBefore(agent);
        set.pass(2 * SECOND_NS);
        expect(new Subscription().topic(TOPIC).queue(0).fromLastValues(), VALUE).close();

        writer.close();
        expect(new Subscription().topic(TOPIC).queue(0).fromLastValues(), VALUE);
    }

    @ParameterizedTest
    @ValueSource(ints = {DISPATCHER, RaftSet.HOUSEKEEPING})
    void shouldReportARecordThatNoReplicaHas(final int agent)
    {
        final long position = damageBefore(agent);
        flip(other, position + OFFSET_IN_BODY);
        writer.isHeld = true;
        set.pass(2 * SECOND_NS);

        assertTrue(errors.toString().contains("last checkpoint: the record at position " + position), errors::toString);
    }

    @Test
    void shouldStopDuringTheRepair()
    {
        final long position = damageBefore(DISPATCHER);
        other.isHeld = true;
        other.die(false, 0);
        set.pass(SECOND_NS);
        assertTrue(writer.broker().dispatchPosition() <= position);

        writer.close();
    }

    @Test
    void shouldNotApplyARecordThatIsDamagedBeforeItsReplay()
    {
        start(false);
        final long position = send("delayed", 8_000);
        fill(3);
        other.die(false, 0);
        other.deleteSnapshots();
        other.stall(RaftSet.SEQUENCER, 60 * SECOND_NS);
        set.await(() -> null != other.broker(), "the slave does not start");
        flip(other, position + RecordLayout.TOPIC_ID_OFFSET + 2);
        other.stall(RaftSet.SEQUENCER, 0);

        set.awaitEqualLogs();
        set.pass(SECOND_NS);
        assertEquals(1, other.broker().monitor().delayedMessages());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStartWithTheLossAcceptedAtEveryReplica(final boolean isRaft)
    {
        start(isRaft);
        send("kept", 0);
        final long position = send("lost", 0);
        fill(3);
        for (final SimulatedReplica replica : set.replicas)
        {
            replica.die(false, 0);
            replica.deleteSnapshots();
            damage(replica, position);
        }
        writer.isHeld = !isRaft;
        awaitNotice(other, JournalContext.ACCEPT_LOSS_FROM + "=" + position);

        final Consumer<BrokerContext> settings = set.settings;
        for (final SimulatedReplica replica : set.replicas)
        {
            // The rules of Raft forbid this loss.
            replica.afterAgent = () -> {};
            replica.die(false, 0);
            replica.isHeld = false;
            set.settings = settings.andThen((ctx) ->
            {
                ctx.journal().set(JournalContext.ACCEPT_LOSS_FROM, position);
                set.settings = settings;
            });
            set.await(() -> null != replica.broker(), "a replica does not start");
        }

        set.awaitEqualLogs();
        expect("kept");
    }

    private long damageBefore(final int agent)
    {
        start(false);
        client.admin().keepLastValues(TOPIC, 4, 0);
        final long position = send(VALUE, 0);
        fill(3);
        writer.die(false, 0);
        writer.deleteSnapshots();
        writer.stall(agent, 60 * SECOND_NS);
        set.await(() -> null != writer.broker(), "the master does not start");
        set.pass(SECOND_NS);
        flip(writer, position + OFFSET_IN_BODY);
        writer.stall(agent, 0);
        return position;
    }
}
