package io.perigee.broker.checkpoint;

import io.perigee.broker.delay.DelayedMessage;
import io.perigee.broker.metadata.GroupStart;
import io.perigee.broker.metadata.Lease;
import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.Producer;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.Permission;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;

import static io.perigee.broker.metadata.MetadataTest.newMetadata;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SnapshotRowsTest
{
    private static final int CAPACITY = SnapshotRows.MAX_ROW_LENGTH;
    private static final int MUTATIONS = 20_000;

    @Test
    void shouldReadWhatWasWritten()
    {
        final Metadata metadata = largeMetadata();
        final byte[] bytes = encode(metadata, 64 * 1024);
        final Metadata copy = decode(bytes);

        assertEquals(2, copy.topics().count());
        assertEquals("orders", copy.topics().byId(1).name());
        assertEquals(600, copy.topics().byId(1).queueCount());
        assertEquals(599_000, copy.topics().byId(1).queue(599).nextAppendOffset);
        assertEquals("fills", copy.topics().byId(2).name());
        assertEquals(2, copy.groups().count());
        assertEquals("risk", copy.groups().byId(1).name());
        assertEquals(300, copy.groups().byId(1).offsets().size());
        assertEquals(299 * 7, copy.groups().byId(1).offsets().get(299).currentOffset());
        assertEquals(299 % 3, copy.groups().byId(1).offsets().get(299).resetEpoch());
        assertEquals(0, copy.groups().byId(2).offsets().size());
        final Producer producer = copy.producers().get(77);
        assertEquals(2, producer.epoch());
        assertEquals(300, producer.count());
        assertEquals(299, producer.find(1299));
        assertEquals(299 * 100L, producer.position(299));
        assertEquals(300 * 100L, producer.endPosition(299));
        assertEquals(5, copy.producers().oldest().id());
        assertEquals(List.of(new DelayedMessage(100, 64, 7, 2, 50)), List.copyOf(copy.delayedMessages().all()));
        assertArrayEquals(bytes, encode(copy, 64 * 1024));
    }

    @Test
    void shouldKeepChangesAndDeletionsOfTopics()
    {
        final Metadata metadata = smallMetadata();
        metadata.topics().change(1, 2, 1, Permission.READ);
        metadata.topics().addDeleted(2, "fills");
        metadata.topics().add(3, "fills", 1);
        metadata.topics().permission(Permission.READ);
        final byte[] bytes = encode(metadata, CAPACITY);
        final Metadata copy = decode(bytes);

        assertEquals(2, copy.topics().byId(1).readQueueCount());
        assertEquals(1, copy.topics().byId(1).writeQueueCount());
        assertEquals(Permission.READ, copy.topics().byId(1).permission());
        assertEquals(1000, copy.topics().byId(1).queue(1).nextAppendOffset);
        assertNull(copy.topics().byId(2));
        assertEquals(3, copy.topics().byName("fills").id());
        assertEquals(Permission.READ, copy.topics().permission());
        assertArrayEquals(bytes, encode(copy, CAPACITY));
    }

    @Test
    void shouldKeepIdsOfDeletedGroups()
    {
        final Metadata metadata = smallMetadata();
        metadata.groups().addDeleted(2);
        metadata.groups().add(3, "audit");
        metadata.groups().addDeleted(4);
        final byte[] bytes = encode(metadata, CAPACITY);
        final Metadata copy = decode(bytes);

        assertNull(copy.groups().byId(2));
        assertEquals(3, copy.groups().byName("audit").id());
        assertEquals(4, copy.groups().lastId());
        assertEquals(2, copy.groups().count());
        assertArrayEquals(bytes, encode(copy, CAPACITY));
    }

    @Test
    void shouldKeepStartsBesideLeases()
    {
        final Metadata metadata = smallMetadata();
        metadata.groups().addDeleted(2);
        metadata.groups().add(3, "audit").replaceStart(GroupStart.NONE, new GroupStart(1, 1, 0));
        metadata.groups().byId(1).replaceStart(GroupStart.NONE, new GroupStart(1, 77, 1_800_000_000_000L));
        metadata.topics().byId(1).queue(0).lease(new Lease(1, 5, 6, 7));
        final Metadata copy = decode(encode(metadata, CAPACITY));

        assertEquals(new GroupStart(1, 77, 1_800_000_000_000L), copy.groups().byId(1).start(1));
        assertEquals(new GroupStart(1, 1, 0), copy.groups().byId(3).start(1));
        assertEquals(List.of(new Lease(1, 5, 6, 7)), List.of(copy.topics().byId(1).queue(0).leases()));
    }

    @Test
    void shouldWriteTheSameInSmallSlices()
    {
        assertArrayEquals(encode(largeMetadata(), 64 * 1024), encode(largeMetadata(), CAPACITY));
    }

    @Test
    void shouldWriteNothingOfNothing()
    {
        assertEquals(0, encode(newMetadata(), CAPACITY).length);
        assertEquals(0, decode(new byte[0]).topics().count());
    }

    @Test
    void shouldNeedRoomForTheLongestRow()
    {
        assertThrows(IllegalArgumentException.class,
            () -> new SnapshotEncoder(new ExpandableArrayBuffer(), CAPACITY - 1));
    }

    @Test
    void shouldNameRowOfUnknownType()
    {
        final byte[] bytes = encode(largeMetadata(), 64 * 1024);
        new UnsafeBuffer(bytes).putInt(SnapshotRows.TYPE_OFFSET, 99);

        final JournalException ex = assertThrows(JournalException.class, () -> decode(bytes));
        assertEquals(JournalException.Kind.INVALID, ex.kind());
        assertTrue(ex.getMessage().contains(
            "the row at byte 0 has the type 99 in version 0, which this version of Perigee does not support"));
    }

    @Test
    void shouldAnswerWithAnImageOrAnExceptionWhateverTheBytesAre()
    {
        final Metadata metadata = smallMetadata();
        metadata.topics().change(1, 2, 1, Permission.READ);
        metadata.topics().addDeleted(2, "fills");
        metadata.topics().permission(Permission.READ);
        metadata.groups().addDeleted(2);
        final byte[] whole = encode(metadata, CAPACITY);
        int refused = 0;
        for (int seed = 0; seed < MUTATIONS; seed++)
        {
            final Random random = new Random(seed);
            final byte[] bytes = java.util.Arrays.copyOf(whole, random.nextInt(whole.length + 16));
            for (int i = random.nextInt(4); i > 0 && bytes.length > 0; i--)
            {
                bytes[random.nextInt(bytes.length)] = (byte)(random.nextBoolean() ? random.nextInt() : -1);
            }
            try
            {
                decode(bytes);
            }
            catch (final JournalException expected)
            {
                refused++;
            }
        }
        assertTrue(refused > MUTATIONS / 2, "refused " + refused);
    }

    private static Metadata largeMetadata()
    {
        final Metadata metadata = newMetadata();
        metadata.topics().add(1, "orders", 600);
        for (int queue = 0; queue < 600; queue++)
        {
            metadata.topics().byId(1).queue(queue).nextAppendOffset = queue * 1000L;
        }
        metadata.topics().add(2, "fills", 1);
        metadata.groups().add(1, "risk");
        for (int queue = 0; queue < 300; queue++)
        {
            metadata.groups().byId(1).committed(1, queue).apply(queue % 3, queue * 7L);
        }
        metadata.groups().add(2, "audit");
        metadata.producers().add(77, 2, 1000, 0, 0, 64, 100);
        metadata.producers().add(5, 0, 0, 0, 0, 64, 100);
        for (int send = 1; send < 300; send++)
        {
            metadata.producers().add(77, 2, 1000 + send, send * 100L, send, 64, send * 100L + 100);
        }
        metadata.delayedMessages().add(new DelayedMessage(100, 64, 7, 2, 50));
        return metadata;
    }

    private static Metadata smallMetadata()
    {
        final Metadata metadata = newMetadata();
        metadata.topics().add(1, "orders", 2);
        metadata.topics().byId(1).queue(1).nextAppendOffset = 1000;
        metadata.groups().add(1, "risk");
        metadata.groups().byId(1).committed(1, 1).apply(2, 500);
        metadata.producers().add(77, 2, 1000, 0, 0, 64, 100);
        metadata.delayedMessages().add(new DelayedMessage(100, 64, 7, 1, 50));
        return metadata;
    }

    private static byte[] encode(final Metadata metadata, final int capacity)
    {
        final UnsafeBuffer slice = new UnsafeBuffer(new byte[capacity]);
        final ExpandableArrayBuffer target = new ExpandableArrayBuffer();
        final SnapshotEncoder encoder = new SnapshotEncoder(slice, capacity);
        encoder.begin(metadata);
        int length = 0;
        for (int sliceLength = encoder.encode(); sliceLength > 0; sliceLength = encoder.encode())
        {
            target.putBytes(length, slice, 0, sliceLength);
            length += sliceLength;
        }
        final byte[] bytes = new byte[length];
        target.getBytes(0, bytes);
        return bytes;
    }

    private static Metadata decode(final byte[] bytes)
    {
        final Metadata metadata = newMetadata();
        SnapshotDecoder.decode(new UnsafeBuffer(bytes), 0, bytes.length, metadata, null);

        return metadata;
    }
}
