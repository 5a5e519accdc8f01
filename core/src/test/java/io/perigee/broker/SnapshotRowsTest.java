package io.perigee.broker;

import io.perigee.broker.group.GroupStart;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.producer.Producer;
import io.perigee.broker.retry.OldRetry;
import io.perigee.broker.topic.Lease;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.Permission;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

import static io.perigee.broker.TablesTest.newTables;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SnapshotRowsTest
{
    private static final int SHORT_SLICE = 1;
    private static final int MUTATIONS = 20_000;

    @Test
    void shouldKeepTheWaitAfterALoss()
    {
        final Tables tables = largeTables();
        tables.groups.byId(1).committed(1, 0).apply(~9, 5);
        final Tables copy = decode(encode(tables, 64 * 1024));

        assertEquals(9, copy.groups.byId(1).offset(1, 0).resetEpoch());
        assertTrue(copy.groups.byId(1).offset(1, 0).isAfterLoss());
        assertFalse(copy.groups.byId(1).offset(1, 1).isAfterLoss());
    }

    @Test
    void shouldReadWhatWasWritten()
    {
        final Tables tables = largeTables();
        final byte[] bytes = encode(tables, 64 * 1024);
        final Tables copy = decode(bytes);

        assertEquals(2, copy.topics.count());
        assertEquals("orders", copy.topics.byId(1).name());
        assertEquals(600, copy.topics.byId(1).queueCount());
        assertEquals(599_000, copy.topics.byId(1).queue(599).nextAppendOffset);
        assertEquals("fills", copy.topics.byId(2).name());
        assertEquals(2, copy.groups.count());
        assertEquals("risk", copy.groups.byId(1).name());
        assertEquals(300, copy.groups.byId(1).offsets().size());
        assertEquals(299 * 7, copy.groups.byId(1).offsets().get(299).currentOffset());
        assertEquals(299 % 3, copy.groups.byId(1).offsets().get(299).resetEpoch());
        assertEquals(0, copy.groups.byId(2).offsets().size());
        final Producer producer = copy.producers.get(77);
        assertEquals(2, producer.epoch());
        assertEquals(300, producer.count());
        assertEquals(299, producer.find(1299));
        assertEquals(299 * 100L, producer.position(299));
        assertEquals(300 * 100L, producer.endPosition(299));
        assertEquals(5, copy.producers.oldest().id());
        assertEquals(List.of(new OldRetry(100, 64, 7, 2, 50)), List.copyOf(copy.oldRetries.all()));
        assertArrayEquals(bytes, encode(copy, 64 * 1024));
    }

    @Test
    void shouldKeepChangesAndDeletionsOfTopics()
    {
        final Tables tables = smallTables();
        tables.topics.change(1, 2, 1, Permission.READ);
        tables.topics.addDeleted(2, "fills");
        tables.topics.add(3, "fills", 1);
        tables.topics.permission(Permission.READ);
        final byte[] bytes = encode(tables, SHORT_SLICE);
        final Tables copy = decode(bytes);

        assertEquals(2, copy.topics.byId(1).readQueueCount());
        assertEquals(1, copy.topics.byId(1).writeQueueCount());
        assertEquals(Permission.READ, copy.topics.byId(1).permission());
        assertEquals(1000, copy.topics.byId(1).queue(1).nextAppendOffset);
        assertNull(copy.topics.byId(2));
        assertEquals(3, copy.topics.byName("fills").id());
        assertEquals(Permission.READ, copy.topics.permission());
        assertArrayEquals(bytes, encode(copy, SHORT_SLICE));
    }

    @Test
    void shouldKeepIdsOfDeletedGroups()
    {
        final Tables tables = smallTables();
        tables.groups.addDeleted(2);
        tables.groups.add(3, "audit");
        tables.groups.addDeleted(4);
        final byte[] bytes = encode(tables, SHORT_SLICE);
        final Tables copy = decode(bytes);

        assertNull(copy.groups.byId(2));
        assertEquals(3, copy.groups.byName("audit").id());
        assertEquals(4, copy.groups.lastId());
        assertEquals(2, copy.groups.count());
        assertArrayEquals(bytes, encode(copy, SHORT_SLICE));
    }

    @Test
    void shouldReadAndWriteTheStoredRowsOfVersion6()
    {
        final byte[] bytes = HexFormat.of().parseHex(
            "0c0000000f00000006000000" + "0c0000001800000000000001" +
            "110000001900000000001000" + "01000000" + "74" +
            "200000000200000000001000" + "00000000" + "0000000000000000" + "0700000000000000" +
            "0c0000001a00000000000002" + "0d0000000300000000002000" + "67");
        final Tables tables = decode(bytes);

        assertEquals(List.of(1 << 24, 1 << 25), List.of(tables.topics.lastId(), tables.groups.lastId()));
        assertEquals(7, tables.topics.byName("t").queue(0).nextAppendOffset);
        assertEquals("g", tables.groups.nameOf(1 << 21));
        assertArrayEquals(bytes, encode(tables, SHORT_SLICE));
    }

    @Test
    void shouldKeepStartsBesideLeases()
    {
        final Tables tables = smallTables();
        tables.groups.addDeleted(2);
        tables.groups.add(3, "audit").replaceStart(GroupStart.NONE, new GroupStart(1, 1, 0));
        tables.groups.byId(1).replaceStart(GroupStart.NONE, new GroupStart(1, 77, 1_800_000_000_000L));
        tables.topics.byId(1).queue(0).lease(new Lease(1, 5, 6, 7));
        final Tables copy = decode(encode(tables, SHORT_SLICE));

        assertEquals(new GroupStart(1, 77, 1_800_000_000_000L), copy.groups.byId(1).start(1));
        assertEquals(new GroupStart(1, 1, 0), copy.groups.byId(3).start(1));
        assertEquals(List.of(new Lease(1, 5, 6, 7)), List.of(copy.topics.byId(1).queue(0).leases()));
    }

    @Test
    void shouldWriteTheSameInSmallSlices()
    {
        assertArrayEquals(encode(largeTables(), 64 * 1024), encode(largeTables(), SHORT_SLICE));
    }

    @Test
    void shouldWriteNothingOfNothing()
    {
        assertEquals(0, encode(newTables(), SHORT_SLICE).length);
        assertEquals(0, decode(new byte[0]).topics.count());
    }

    @Test
    void shouldNameRowOfUnknownType()
    {
        final byte[] bytes = encode(largeTables(), 64 * 1024);
        new UnsafeBuffer(bytes).putInt(Integer.BYTES, 99);

        final JournalException ex = assertThrows(JournalException.class, () -> decode(bytes));
        assertEquals(JournalException.Kind.INVALID, ex.kind());
        assertTrue(ex.getMessage().contains(
            "the row at byte 64 has the type 99 in version 0, which this version of Perigee does not support"));
    }

    @Test
    void shouldAnswerWithAnImageOrAnExceptionWhateverTheBytesAre()
    {
        final Tables tables = smallTables();
        tables.topics.change(1, 2, 1, Permission.READ);
        tables.topics.addDeleted(2, "fills");
        tables.topics.permission(Permission.READ);
        tables.groups.addDeleted(2);
        final byte[] whole = encode(tables, SHORT_SLICE);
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

    private static Tables largeTables()
    {
        final Tables tables = newTables();
        tables.topics.add(1, "orders", 600);
        for (int queue = 0; queue < 600; queue++)
        {
            tables.topics.byId(1).queue(queue).nextAppendOffset = queue * 1000L;
        }
        tables.topics.add(2, "fills", 1);
        tables.groups.add(1, "risk");
        for (int queue = 0; queue < 300; queue++)
        {
            tables.groups.byId(1).committed(1, queue).apply(queue % 3, queue * 7L);
        }
        tables.groups.add(2, "audit");
        tables.producers.add(77, 2, 1000, 0, 0, 64, 100);
        tables.producers.add(5, 0, 0, 0, 0, 64, 100);
        for (int send = 1; send < 300; send++)
        {
            tables.producers.add(77, 2, 1000 + send, send * 100L, send, 64, send * 100L + 100);
        }
        tables.oldRetries.add(new OldRetry(100, 64, 7, 2, 50));
        return tables;
    }

    private static Tables smallTables()
    {
        final Tables tables = newTables();
        tables.topics.add(1, "orders", 2);
        tables.topics.byId(1).queue(1).nextAppendOffset = 1000;
        tables.groups.add(1, "risk");
        tables.groups.byId(1).committed(1, 1).apply(2, 500);
        tables.producers.add(77, 2, 1000, 0, 0, 64, 100);
        tables.oldRetries.add(new OldRetry(100, 64, 7, 1, 50));
        return tables;
    }

    private static byte[] encode(final Tables tables, final int sliceLength)
    {
        final ByteBuffer target = ByteBuffer.allocate(64 * 1024);
        final RowWriter rows = new RowWriter(sliceLength);
        rows.begin(tables.all);
        for (ByteBuffer slice = rows.nextSlice(); slice.hasRemaining(); slice = rows.nextSlice())
        {
            target.put(slice);
        }
        return java.util.Arrays.copyOf(target.array(), target.position());
    }

    private static Tables decode(final byte[] bytes)
    {
        final Tables tables = newTables();
        new RowReader(tables.all, bytes.length).read(new UnsafeBuffer(bytes));

        return tables;
    }
}
