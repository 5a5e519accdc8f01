package io.perigee.broker.simulation;

import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ReplicaAction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Batch records of an idempotent producer, each with messages of several queues, are cut off a log and repaired.
 */
class RaftBatchRecordTest extends RaftFixture
{
    private static final long NONE = -1;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStoreEachMessageOnceAfterBatchRecordsWereCut(final boolean isRepeatedAtOldLeader)
    {
        start(AckLevel.DURABLE);
        send(60);
        set.awaitEqualLogs();
        final long commitPosition = leader.endPosition();
        set.isolate(leader, SECOND_NS);
        publisher.finish(60);
        set.await(() -> NONE != entryOfOtherQueue(leader, commitPosition), "the leader has appended no batch record");
        assertEquals(commitPosition, leader.view().log().commitPosition());
        if (isRepeatedAtOldLeader)
        {
            publisher.process().actor().pause(3 * SECOND_NS);
        }
        awaitNotice(leader, "cutting");
        lead(leader);
        assertEquals(isRepeatedAtOldLeader, NONE == entryOfOtherQueue(leader, commitPosition));
        send(60);

        set.verify();
        assertEqualSnapshots();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepairABatchRecordFromAPeer(final boolean isFoundByStart)
    {
        start(AckLevel.DURABLE);
        final int segmentLength = first.log().segmentLength();
        while (first.context().counters().checkpointPosition().get() < 2L * segmentLength)
        {
            send(100);
        }
        final long position = entryOfOtherQueue(first, 0);
        assertTrue(position > 0 && position < segmentLength, "no batch record is in the first segment");
        first.hasBadDisk = true;
        if (isFoundByStart)
        {
            first.die(false, 0);
            first.deleteSnapshots();
        }
        // The queue offset of the entry.
        first.storage.flipBit(first.log().segment(0), position + Long.BYTES, 6);

        awaitNotice(first, "repaired");
        set.awaitEqualLogs();
        lead(first);
        send(60);

        set.verify();
        assertEqualSnapshots();
    }

    private void lead(final SimulatedReplica member)
    {
        change(ReplicaAction.TRANSFER_LEADER, member);
        set.await(member::isLeader, "the transfer has failed");
    }

    /** Snapshots hold the offsets of queues and the last sends of producers. */
    private void assertEqualSnapshots()
    {
        set.await(
            () -> set.members.stream().allMatch((member) ->
                member.context().counters().checkpointPosition().get() == member.context().positions().append().get()),
            "a member has no checkpoint at the end of its log");
        for (final SimulatedReplica member : List.of(first, second))
        {
            assertArrayEquals(newestSnapshot(leader), newestSnapshot(member));
        }
    }

    private static byte[] newestSnapshot(final SimulatedReplica member)
    {
        final SnapshotStore snapshots = new SnapshotStore(member.storage, SimulatedReplica.DIRECTORY);
        return member.storage.content(snapshots.file(LongStream.of(snapshots.positions()).max().orElseThrow()));
    }

    /** Position of the first entry with a producer id whose queue is not that of its batch record. */
    private static long entryOfOtherQueue(final SimulatedReplica member, final long fromPosition)
    {
        final LogReader reader = member.view().reader();
        final MessageCursor cursor = new MessageCursor();
        long found = NONE;
        reader.seek(fromPosition);
        while (NONE == found && reader.next(member.endPosition()) > 0)
        {
            final RecordView record = new RecordView().wrap(reader.buffer(), reader.offset());
            cursor.wrap(reader.buffer(), reader.offset(), reader.position());
            while (NONE == found && cursor.next())
            {
                found = 0 != record.producerId() && record.queueId() != cursor.queueId() ? cursor.position() : NONE;
            }
        }
        reader.release();
        return found;
    }
}
