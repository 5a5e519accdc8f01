package io.perigee.broker.group;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ChangedOffsetsTest
{
    private final ChangedOffsets changed = new ChangedOffsets();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[10 * GroupRecords.OFFSETS_ROW_LENGTH]);
    private final GroupTable groups = new GroupTable(null);
    private final Group first = groups.add(1, "first");
    private final Group second = groups.add(2, "second");

    @Test
    void shouldWriteWhatHasChangedOnceAndWithItsLastValue()
    {
        commit(first, 0, 5);
        commit(second, 0, 7);
        commit(first, 0, 6);
        assertEquals(List.of("1/0=6", "2/0=7"), rows(10));

        changed.removeFirst(2);
        assertTrue(changed.isEmpty());
        commit(first, 0, 8);
        assertEquals(List.of("1/0=8"), rows(10));
    }

    @Test
    void shouldKeepWhatDidNotFitForTheNextRecord()
    {
        for (int queueId = 0; queueId < 5; queueId++)
        {
            commit(first, queueId, 1);
        }
        assertEquals(List.of("1/0=1", "1/1=1", "1/2=1"), rows(3));
        assertEquals(List.of("1/0=1", "1/1=1", "1/2=1"), rows(3), "what was not appended is written again");

        changed.removeFirst(3);
        commit(first, 0, 2);
        assertEquals(List.of("1/3=1", "1/4=1", "1/0=2"), rows(10));
    }

    @Test
    void shouldNeverGoBack()
    {
        commit(first, 0, 5);
        changed.removeFirst(1);

        assertFalse(first.committed(1, 0).moveTo(0, 5));
        assertFalse(first.committed(1, 0).moveTo(0, 4));
        assertEquals(5, first.offset(1, 0).currentOffset());
        assertNull(first.offset(1, 1));
    }

    @Test
    void shouldGoBackInANewEpochOnly()
    {
        commit(first, 0, 5);
        final CommittedOffset offset = first.committed(1, 0);
        assertTrue(offset.moveTo(1, 2));
        assertEquals(2, offset.currentOffset());
        assertFalse(offset.moveTo(0, 9));
        assertTrue(offset.moveTo(1, 3));
        assertEquals(3, offset.currentOffset());
    }

    private void commit(final Group group, final int queueId, final long queueOffset)
    {
        final CommittedOffset offset = group.committed(1, queueId);
        assertTrue(offset.moveTo(0, queueOffset));
        changed.add(offset);
    }

    private List<String> rows(final int rowLimit)
    {
        final int count = changed.put(buffer, rowLimit);
        final List<String> rows = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            final int row = i * GroupRecords.OFFSETS_ROW_LENGTH;
            rows.add(GroupRecords.offsetsGroupId(buffer, row) + "/" +
                GroupRecords.offsetsQueueId(buffer, row) + "=" + GroupRecords.offsetsQueueOffset(buffer, row));
        }

        return rows;
    }
}
