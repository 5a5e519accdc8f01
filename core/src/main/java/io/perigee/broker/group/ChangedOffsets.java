package io.perigee.broker.group;

import org.agrona.MutableDirectBuffer;

/**
 * Offsets that have changed since they were last appended to the log, in the order of their first change. Appending
 * them takes time in proportion to their number, not to that of all groups and queues. Owned by the sequencer.
 */
public final class ChangedOffsets
{
    private CommittedOffset first;
    private CommittedOffset last;

    public boolean isEmpty()
    {
        return null == first;
    }

    /**
     * Add an offset, unless it is in the list already.
     *
     * @param offset that may have changed before.
     */
    public void add(final CommittedOffset offset)
    {
        if (offset.isChanged)
        {
            return;
        }
        offset.isChanged = true;
        if (null == first)
        {
            first = offset;
        }
        else
        {
            last.nextChanged = offset;
        }
        last = offset;
    }

    /**
     * Write rows of a record, from the first offset on. They stay in the list until {@link #removeFirst(int)}.
     *
     * @param buffer   to write to, from 0.
     * @param rowLimit at most so many.
     * @return how many there are now in the buffer.
     */
    public int put(final MutableDirectBuffer buffer, final int rowLimit)
    {
        int rows = 0;
        for (CommittedOffset offset = first; null != offset && rows < rowLimit; offset = offset.nextChanged)
        {
            GroupRecords.putOffsetsRow(buffer, rows * GroupRecords.OFFSETS_ROW_LENGTH,
                offset.groupId(), offset.topicId(), offset.queueId(), offset.storedEpoch(), offset.currentOffset());
            rows++;
        }

        return rows;
    }

    /**
     * Remove the first rows, which were appended.
     *
     * @param rows that {@link #put(MutableDirectBuffer, int)} has written.
     */
    public void removeFirst(final int rows)
    {
        for (int i = 0; i < rows; i++)
        {
            final CommittedOffset removed = first;
            first = removed.nextChanged;
            removed.nextChanged = null;
            removed.isChanged = false;
        }
    }

    public void clear()
    {
        while (!isEmpty())
        {
            removeFirst(1);
        }
    }
}
