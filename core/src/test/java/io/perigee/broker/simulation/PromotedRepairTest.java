package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Damage in the log of a promoted slave. */
class PromotedRepairTest extends WaitingFixture
{
    private static final Path ASIDE = SimulatedReplica.DIRECTORY.resolve(DirectoryLayout.ASIDE);
    private static final int DAMAGE_OFFSET = 97;

    @Test
    void shouldWaitForTheSegmentOfTheOldMaster()
    {
        start(false);
        final long first = send("first", 4_000);
        final long second = send("second", 4_000);
        final long third = send("third", 4_000);
        final long half = prepare("half");
        final Path oldLog = ASIDE.resolve(Long.toHexString(writer.logId()));
        promoteWithDamage(first, second, half);
        damage(writer, third);

        set.pass(12 * SECOND_NS);
        other.close();
        set.pass(12 * SECOND_NS);
        writer.isHeld = false;
        set.await(() -> writer.notices.toString().contains("is kept in"), "the old master does not return");
        set.pass(5 * SECOND_NS);
        assertFalse(other.notices.toString().contains("no other replica has it"), other.notices::toString);
        awaitNotice("to " + ASIDE.resolve(PositionName.of(0)));

        provide(firstSegment(oldLog));
        expect("first", "second", "third");
        client.admin().endTransaction(transactionId, true);
        expect("first", "second", "third", "half");
        set.awaitEqualLogs();
    }

    @Test
    void shouldRejectAnotherLogAndGiveUpTheOldMaster()
    {
        start(false);
        set.settings = set.settings.andThen((ctx) -> ctx.set(BrokerContext.SLAVE_ABSENCE, 8 * SECOND_NS));
        final int position = (int)send("lost", 4_000);
        send("next", 4_000);
        promoteWithDamage(position);

        // Another valid record at the same position.
        final byte[] segment = firstSegment(SimulatedReplica.DIRECTORY);
        final UnsafeBuffer buffer = new UnsafeBuffer(segment);
        segment[position + DAMAGE_OFFSET] ^= 2;
        final CRC32C crc = new CRC32C();
        crc.update(segment, position + RecordLayout.CRC_BEGIN_OFFSET,
            RecordLayout.contentLength(buffer, position) - RecordLayout.CRC_BEGIN_OFFSET);
        buffer.putInt(position + RecordLayout.CRC_OFFSET, RecordLayout.crcAt(crc.getValue(), position), LITTLE_ENDIAN);
        provide(segment);

        awaitNotice("does not repair it");
        expect("next");
        awaitNotice("no other replica has it");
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

        expect("next");
        assertTrue(errors.toString().contains("position " + position), errors::toString);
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

    private void awaitNotice(final String text)
    {
        set.await(() -> other.notices.toString().contains(text), "there is no report");
    }

    private byte[] firstSegment(final Path directory)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(SEGMENT_LENGTH);
        try (StorageFile file =
            writer.storage.open(directory.resolve(DirectoryLayout.COMMIT_LOG).resolve(PositionName.of(0))))
        {
            file.read(0, bytes);
        }
        return bytes.array();
    }

    private void provide(final byte[] segment)
    {
        set.await(() -> other.storage.exists(ASIDE), "there is no directory for the copy");
        try (StorageFile file = other.storage.create(ASIDE.resolve(PositionName.of(0))))
        {
            file.write(0, ByteBuffer.wrap(segment));
        }
    }

    private static void damage(final SimulatedReplica replica, final long position)
    {
        replica.storage.flipBit(
            replica.log().segment(position & -SEGMENT_LENGTH), position % SEGMENT_LENGTH + DAMAGE_OFFSET, 0);
    }
}
