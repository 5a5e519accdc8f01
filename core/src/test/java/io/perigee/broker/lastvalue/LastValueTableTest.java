package io.perigee.broker.lastvalue;

import com.sun.management.ThreadMXBean;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class LastValueTableTest
{
    private static final int TOPIC = 1;
    private static final int QUEUES = 3;
    private static final int MAX_KEYS = 200;

    private final LastValueTable table = new LastValueTable();
    private final LastValueKeys keys = new LastValueKeys();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[128]);
    private final RecordView view = new RecordView();
    private final SplittableRandom random = new SplittableRandom(1);
    private final long[] nextOffsets = new long[QUEUES];
    private long position;

    LastValueTableTest()
    {
        record.putInt(RecordLayout.HEADER_LENGTH, MAX_KEYS);
        record.putInt(RecordLayout.HEADER_LENGTH + Integer.BYTES, 16);
        header(RecordType.LAST_VALUES, Long.BYTES);
        table.apply(view, position);
        keys.apply(view, position);
        keys.commitPosition(() -> position - 10 * record.capacity());
    }

    @Test
    void shouldHoldTheLastValueOfEachKeyInTheOrderOfItsQueue()
    {
        final Map<Long, Long> expected = new HashMap<>();
        for (int i = 0; i < 100_000; i++)
        {
            final long key = random.nextLong(5 * MAX_KEYS);
            final boolean isDeletion = random.nextBoolean() || MAX_KEYS == expected.size();
            append(key, isDeletion);
            expected.compute(key, (same, old) -> isDeletion ? null : position);
        }

        final Map<Long, Long> held = new HashMap<>();
        for (final QueueValues queue : table.topic(TOPIC).queues())
        {
            for (int index = 0; index < queue.size(); index++)
            {
                final LastValue value = queue.value(index);
                assertEquals(index, queue.indexOf(queue.offset(index)));
                if (null != value && !value.isMarker())
                {
                    view.wrap(new UnsafeBuffer(value.record()), 0);
                    held.put(view.buffer().getLong(view.keysOffset()), view.position());
                }
            }
        }
        assertEquals(expected, held);
        assertEquals(expected.size(), keys.topic(TOPIC).count());
    }

    @Test
    void shouldFreeTheValuesOfADeletedTopicThatAPullRefersTo()
    {
        append(1, false);
        final TopicValues pulled = table.topic(TOPIC);
        final TopicKeys changed = keys.topic(TOPIC);
        final WeakReference<LastValue> value = new WeakReference<>(pulled.slot(0));

        header(RecordType.TOPIC_DELETE, 0);
        table.apply(view, position);
        keys.apply(view, position);
        System.gc();

        assertNull(value.get());
        assertEquals(0, pulled.slotCount());
        assertEquals(0, changed.count());
    }

    @Test
    void shouldRevertTheKeysOfUncommittedRecords()
    {
        append(1, false);
        final long cutPosition = position + 1;
        append(2, false);
        append(3, false);
        append(1, true);
        keys.revert(cutPosition);

        assertEquals(1, keys.topic(TOPIC).count());
        append(1, true);
        assertEquals(0, keys.topic(TOPIC).count());
    }

    @Test
    void shouldReplaceKeysWithoutAllocating()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        long allocatedBytes = 1;
        long key = 0;
        for (int round = 0; round < 20 && allocatedBytes > 0; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 10_000; i++, key++)
            {
                append(key, false);
                append(key, false);
                append(key - MAX_KEYS / 2, true);
            }
            allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;
        }

        assertEquals(0, allocatedBytes);
    }

    private void append(final long key, final boolean isDeletion)
    {
        final int queueId = random.nextInt(QUEUES);
        header(RecordType.MESSAGE, isDeletion ? Long.BYTES : 2 * Long.BYTES);
        record.putShort(RecordLayout.QUEUE_ID_OFFSET, (short)queueId);
        record.putLong(RecordLayout.QUEUE_OFFSET_OFFSET, nextOffsets[queueId]++);
        record.putShort(RecordLayout.KEYS_LENGTH_OFFSET, (short)Long.BYTES);
        record.putLong(RecordLayout.HEADER_LENGTH, key);
        position += record.capacity();
        keys.onAppended(record, 0, position);
        table.apply(view, position);
    }

    private void header(final int type, final int payloadLength)
    {
        record.putInt(RecordLayout.LENGTH_OFFSET, RecordLayout.recordLength(payloadLength));
        record.putByte(RecordLayout.TYPE_OFFSET, (byte)type);
        record.putInt(RecordLayout.TOPIC_ID_OFFSET, TOPIC);
        view.wrap(record, 0);
    }
}
