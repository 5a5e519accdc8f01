package io.perigee.broker.simulation;

import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A consumer fails on a message whose record was damaged after its delivery. */
class DamagedOriginalTest extends WaitingFixture
{
    private static final int DEAD_LETTER = -1;

    private Subscriber member;
    private long original;

    @Test
    void shouldLeaveTheDeadLetterToTheConsumerIfNoReplicaHasTheOriginal()
    {
        deliver();
        set.replicas.forEach(this::damage);

        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(1));
        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(DEAD_LETTER));
        assertEquals(0, client.admin().queueOffsets("%DLQ%desk", 0).maxOffset());
    }

    @Test
    void shouldRefuseTheDeadLetterUntilTheReplicaReturns()
    {
        deliver();
        ReplicationFixture.stop(other);
        damage(writer);
        assertEquals(ErrorCode.CORRUPT, sendBack(DEAD_LETTER));

        other.isHeld = false;
        set.await(() -> poll(member) && writer.context().counters().repairedRecords().get() > 0, "no repair");
        assertEquals(ErrorCode.OK, sendBack(DEAD_LETTER));
        expect(new Subscription().topic("%DLQ%desk").queue(0).fromEarliest(), "failed");
    }

    @Test
    void shouldRepairAnOriginalThatIsDamagedAfterItWasLoaded()
    {
        deliver();
        assertEquals(ErrorCode.OK, sendBack(1));
        damage(writer);
        assertEquals(ErrorCode.OK, sendBack(1));
    }

    private void deliver()
    {
        start(false);
        original = send("failed", 0);
        member = expect(new Subscription().topic(TOPIC).allQueues().fromEarliest().group("desk"), "failed");
        fill(2);
    }

    private ErrorCode sendBack(final int delayLevel)
    {
        status = null;
        set.await(
            () -> poll(member) && member.sendBack(member.topicId(TOPIC), 0, original, delayLevel, 16), "no lease");
        set.await(() -> poll(member) && null != status, "no answer");
        return status;
    }

    private void damage(final SimulatedReplica replica)
    {
        replica.storage.flipBit(replica.log().segment(original & -SEGMENT_LENGTH), original % SEGMENT_LENGTH + 97, 0);
    }
}
