package io.perigee.broker.simulation;

import io.perigee.client.Subscription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        damage(other, position);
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
        damage(writer, position);
        writer.stall(agent, 0);
        return position;
    }

    private static void damage(final SimulatedReplica replica, final long position)
    {
        replica.storage.flipBit(
            replica.log().segment(position & -SEGMENT_LENGTH), position % SEGMENT_LENGTH + OFFSET_IN_BODY, 0);
    }
}
