package io.perigee.broker.simulation;

import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ReplicaRole;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

    @Test
    void shouldNotWaitForANewSlaveThatCannotCopyTheRecord()
    {
        start(false);
        final long position = send("lost", 0);
        send("plain", 0);
        fill(3);
        set.replicas.forEach((replica) -> damage(replica, position));
        final SimulatedReplica added = ((ReplicaSet)set).add(ReplicaRole.SLAVE, (ctx) -> {});
        set.await(() -> added.notices.toString().contains("is damaged"), "the copy goes on");

        expect("plain");
    }

    @Test
    void shouldNotWaitForAMemberThatCannotCopyTheRecord()
    {
        start(true);
        final long position = send("lost", 0);
        send("plain", 0);
        fill(3);
        set.replicas.forEach((replica) -> damage(replica, position));
        ((RaftSet)set).replaceDisk(other);
        set.await(() -> other.notices.toString().contains("is damaged"), "the copy goes on");

        expect("plain");
    }

    private static void damage(final SimulatedReplica replica, final long position)
    {
        replica.storage.flipBit(replica.log().segment(position & -SEGMENT_LENGTH), position % SEGMENT_LENGTH + 97, 0);
    }
}
