package io.perigee.broker.producer;

import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.RecordFormat;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ProducerTableTest
{
    private static final int RECORD_LENGTH = 100;

    private final ProducerTable table = new ProducerTable(8 * Producer.MIN_SENDS);
    private long position;

    @Test
    void shouldFindLastSends()
    {
        final ProducerTable large = new ProducerTable();
        final int count = 3 * Producer.MAX_SENDS + 7;
        for (int sequence = 0; sequence < count; sequence++)
        {
            add(large, 1, sequence);
        }
        final Producer producer = large.get(1);
        assertEquals(Producer.MAX_SENDS, producer.count());
        for (int sequence = 0; sequence < count; sequence++)
        {
            final int send = producer.find(sequence);
            if (sequence < count - Producer.MAX_SENDS)
            {
                assertEquals(Producer.FORGOTTEN, send);
            }
            else
            {
                assertEquals(sequence, producer.sequence(send));
                assertEquals(sequence * (long)RECORD_LENGTH, producer.position(send));
                assertEquals(sequence * 2L, producer.queueOffset(send));
                assertEquals(RECORD_LENGTH, producer.recordLength(send));
                assertEquals((sequence + 1L) * RECORD_LENGTH, producer.endPosition(send));
            }
        }
        assertEquals(Producer.NOT_STORED, producer.find(count));
    }

    @Test
    void shouldNotTakeRefusedSendForStoredOne()
    {
        add(table, 1, 0);
        add(table, 1, 2);
        assertEquals(Producer.NOT_STORED, table.get(1).find(1));
        assertEquals(1, table.get(1).find(2));
    }

    @Test
    void shouldExtendSendByRecordsOfItsBatch()
    {
        add(table, 1, 0);
        table.get(1).extend(5 * RECORD_LENGTH);
        assertEquals(5 * RECORD_LENGTH, table.get(1).endPosition(0));
        assertEquals(RECORD_LENGTH, table.get(1).recordLength(0));
    }

    @Test
    void shouldForgetSendsThatAreCutOff()
    {
        add(table, 1, 0);
        add(table, 2, 0);
        add(table, 1, 1);
        add(table, 2, 1);
        table.get(1).cut(2 * RECORD_LENGTH);
        table.get(2).cut(2 * RECORD_LENGTH);
        assertEquals(0, table.get(1).find(0));
        assertEquals(0, table.get(2).find(0));
        assertEquals(Producer.NOT_STORED, table.get(1).find(1));
        assertEquals(Producer.NOT_STORED, table.get(2).find(1));
    }

    @Test
    void shouldStayIncompleteInALargerHeap()
    {
        for (int id = 1; id <= 9; id++)
        {
            add(table, id, 0);
        }
        final RecordVersions versions = new RecordVersions(RecordFormat.CURRENT);
        final RowWriter rows = new RowWriter(4096);
        rows.begin(new Metadata(versions, table));
        final ProducerTable large = new ProducerTable();

        new RowReader(new Metadata(versions, large), 4096).read(new UnsafeBuffer(rows.nextSlice()));

        assertTrue(large.isIncomplete());
        assertEquals(2, large.oldest().id());
    }

    @Test
    void shouldForgetProducerThatWasSilentForLongest()
    {
        for (int id = 1; id <= 8; id++)
        {
            add(table, id, 0);
        }
        assertTrue(table.isIncomplete());
        add(table, 1, 1);
        add(table, 9, 4);
        assertNull(table.get(2));
        assertNotNull(table.get(1));
        assertEquals(3, table.oldest().id());
        // It may be one that was forgotten.
        assertEquals(Producer.FORGOTTEN, table.get(9).find(3));
    }

    @Test
    void shouldNarrowSlowProducersAndForgetNone()
    {
        final int maxSends = 16 * Producer.NARROW_SENDS;
        final ProducerTable shared = new ProducerTable(maxSends);
        long fastSequence = 0;
        for (int sequence = 0; sequence < 2 * Producer.WIDE_SENDS; sequence++)
        {
            for (int id = 2; id <= 12; id++)
            {
                add(shared, id, sequence);
                add(shared, 1, fastSequence++);
            }

            int count = shared.get(1).count();
            assertEquals(Math.min(fastSequence, Producer.WIDE_SENDS), count);
            for (int id = 2; id <= 12; id++)
            {
                final Producer slow = shared.get(id);
                final int oldest = Math.max(0, sequence + 1 - Producer.NARROW_SENDS);
                assertEquals(2L * oldest, slow.queueOffset(slow.find(oldest)));
                assertEquals(slow.sequence(0) - 1, slow.forgottenSequence());
                count += slow.count();
            }
            assertTrue(count <= maxSends);
        }
    }

    @Test
    void shouldWidenNewProducersAndNeverTakeAStoredSendForANewOne()
    {
        final ProducerTable shared = new ProducerTable(16 * Producer.NARROW_SENDS);
        for (int id = 1; id <= 4; id++)
        {
            add(shared, -1 - id, 0);
        }
        for (int id = 1; id <= 30; id++)
        {
            for (int sequence = 0; sequence < Producer.WIDE_SENDS; sequence++)
            {
                add(shared, id, sequence);
            }

            assertEquals(0, shared.get(id).find(0));
            assertEquals(id >= 8, shared.isIncomplete());
            for (final Producer early : new Producer[]{shared.get(-2), shared.get(1)})
            {
                assertTrue(null == early ? shared.isIncomplete() : Producer.NOT_STORED != early.find(0));
            }
        }
        assertNull(shared.get(1));
    }

    @Test
    void shouldRememberItsWindowForEachBusyProducerBesideManySilentOnes()
    {
        final ProducerTable shared = new ProducerTable();
        for (int i = 0; i < ProducerTable.MAX_SENDS; i++)
        {
            add(shared, 1000 + i / 1000, i % 1000);
        }

        final long[] sequences = new long[101];
        for (final int busyCount : new int[]{24, 100, 25, 1})
        {
            position += 1L << 30;
            for (int run = 0; run < 2 * Producer.MAX_SENDS / 1024; run++)
            {
                for (int id = 1; id <= busyCount; id++)
                {
                    for (int i = 0; i < 1024; i++)
                    {
                        add(shared, id, sequences[id]++);
                    }
                }
            }

            assertEquals(busyCount > 24 ? 4096 : 16_384, shared.window());
            int count = 0;
            for (int id = 1; id <= busyCount; id++)
            {
                assertTrue(shared.get(id).find(sequences[id] - shared.window()) >= 0, id + " of " + busyCount);
                count += shared.get(id).count();
            }
            assertTrue(count <= ProducerTable.MAX_SENDS);
        }
    }

    @Test
    void shouldStartAgainWithNewEpoch()
    {
        add(table, 1, 0);
        table.add(1, 1, 0, 500, 7, RECORD_LENGTH, 600);
        assertEquals(1, table.get(1).epoch());
        assertEquals(1, table.get(1).count());
        assertEquals(500, table.get(1).position(table.get(1).find(0)));
        assertFalse(table.isIncomplete());
    }

    private void add(final ProducerTable producers, final long id, final long sequence)
    {
        producers.add(id, 0, sequence, position, sequence * 2, RECORD_LENGTH, position + RECORD_LENGTH);
        position += RECORD_LENGTH;
    }
}
