package io.perigee.broker.group;

import io.perigee.broker.topic.Lease;
import io.perigee.journal.record.LeaseRows;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Layout of the bodies of the records about groups, little-endian.
 * <pre>
 *   GROUP          groupId i32, reserved i32, name UTF-8
 *   GROUP_DELETE   groupId i32
 *   OFFSETS        rows of: groupId i32, topicId i32, queueId i32, resetEpoch i32, queueOffset i64
 *                  or, for a start: groupId i32, -topicId i32, replaced id i32, id i32, time i64
 *   LEASES         rows of: groupId i32, topicId i32, queueId i32, timeoutMs i32, generation i64, memberId i64
 * </pre>
 * From record version 7 on, a group that waits after a loss has the complement of its epoch, also in a snapshot.
 * A version that has no starts ignores their rows, as it does those of a deleted topic.
 */
public final class GroupRecords
{
    private static final int NAME_OFFSET = 8;
    /** Length of a row of consumer offsets. */
    public static final int OFFSETS_ROW_LENGTH = 24;
    /** Length of a row of leases. */
    public static final int LEASES_ROW_LENGTH = LeaseRows.LENGTH;

    private GroupRecords()
    {
    }

    public static int putGroup(final MutableDirectBuffer buffer, final int offset, final int groupId, final byte[] name)
    {
        buffer.putInt(offset, groupId, LITTLE_ENDIAN);
        buffer.putInt(offset + 4, 0, LITTLE_ENDIAN);
        buffer.putBytes(offset + NAME_OFFSET, name);

        return NAME_OFFSET + name.length;
    }

    public static int putGroupDelete(final MutableDirectBuffer buffer, final int offset, final int groupId)
    {
        buffer.putInt(offset, groupId, LITTLE_ENDIAN);

        return Integer.BYTES;
    }

    static int groupId(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, LITTLE_ENDIAN);
    }

    public static void putOffsetsRow(
        final MutableDirectBuffer buffer,
        final int offset,
        final int groupId,
        final int topicId,
        final int queueId,
        final int resetEpoch,
        final long queueOffset)
    {
        buffer.putInt(offset, groupId, LITTLE_ENDIAN);
        buffer.putInt(offset + 4, topicId, LITTLE_ENDIAN);
        buffer.putInt(offset + 8, queueId, LITTLE_ENDIAN);
        buffer.putInt(offset + 12, resetEpoch, LITTLE_ENDIAN);
        buffer.putLong(offset + 16, queueOffset, LITTLE_ENDIAN);
    }

    public static void putStartRow(
        final MutableDirectBuffer buffer,
        final int offset,
        final int groupId,
        final int replacedId,
        final GroupStart start)
    {
        putOffsetsRow(buffer, offset, groupId, -start.topicId(), replacedId, start.id(), start.timeMs());
    }

    static GroupStart start(final DirectBuffer buffer, final int row)
    {
        return new GroupStart(
            -offsetsTopicId(buffer, row), offsetsResetEpoch(buffer, row), offsetsQueueOffset(buffer, row));
    }

    static int replacedStartId(final DirectBuffer buffer, final int row)
    {
        return offsetsQueueId(buffer, row);
    }

    public static void putLeasesRow(
        final MutableDirectBuffer buffer, final int offset, final int topicId, final int queueId, final Lease lease)
    {
        buffer.putInt(offset, lease.groupId(), LITTLE_ENDIAN);
        buffer.putInt(offset + 4, topicId, LITTLE_ENDIAN);
        buffer.putInt(offset + 8, queueId, LITTLE_ENDIAN);
        buffer.putInt(offset + 12, lease.timeoutMs(), LITTLE_ENDIAN);
        buffer.putLong(offset + 16, lease.generation(), LITTLE_ENDIAN);
        buffer.putLong(offset + 24, lease.memberId(), LITTLE_ENDIAN);
    }

    static Lease lease(final DirectBuffer buffer, final int row)
    {
        return new Lease(
            buffer.getInt(row, LITTLE_ENDIAN),
            buffer.getLong(row + 16, LITTLE_ENDIAN),
            buffer.getLong(row + 24, LITTLE_ENDIAN),
            buffer.getInt(row + 12, LITTLE_ENDIAN));
    }

    public static int offsetsGroupId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row, LITTLE_ENDIAN);
    }

    static int offsetsTopicId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + 4, LITTLE_ENDIAN);
    }

    public static int offsetsQueueId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + 8, LITTLE_ENDIAN);
    }

    static int offsetsResetEpoch(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + 12, LITTLE_ENDIAN);
    }

    public static long offsetsQueueOffset(final DirectBuffer buffer, final int row)
    {
        return buffer.getLong(row + 16, LITTLE_ENDIAN);
    }
}
