package io.perigee.broker.metadata;

import io.perigee.protocol.Permission;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.charset.StandardCharsets;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Layout of the bodies of metadata records, little-endian.
 * <pre>
 *   TOPIC          queueCount i32, permission i32, name UTF-8     (the topic id stands in the header)
 *   TOPIC_ALTER    readQueueCount i32, writeQueueCount i32, permission i32
 *   TOPIC_DELETE   nothing
 *   BROKER_ALTER   permission i32
 *   GROUP          groupId i32, reserved i32, name UTF-8
 *   GROUP_DELETE   groupId i32
 *   OFFSETS        rows of: groupId i32, topicId i32, queueId i32, resetEpoch i32, queueOffset i64
 *                  or, for a start: groupId i32, -topicId i32, replaced id i32, id i32, time i64
 *   LEASES         rows of: groupId i32, topicId i32, queueId i32, timeoutMs i32, generation i64, memberId i64
 *   TERM           incarnation of the broker i64, name of the broker UTF-8
 * </pre>
 * A version that has no starts ignores their rows, as it does those of a deleted topic.
 */
public final class MetadataRecords
{
    /** Offset of the name of a topic, a group or a broker. */
    static final int NAME_OFFSET = 8;
    /** Length of a row of consumer offsets. */
    public static final int OFFSETS_ROW_LENGTH = 24;
    /** Length of a row of leases. */
    public static final int LEASES_ROW_LENGTH = 32;

    private MetadataRecords()
    {
    }

    public static int putTopic(
        final MutableDirectBuffer buffer, final int offset, final int queueCount, final byte[] name)
    {
        buffer.putInt(offset, queueCount, LITTLE_ENDIAN);
        buffer.putInt(offset + 4, Permission.READ_WRITE, LITTLE_ENDIAN);
        buffer.putBytes(offset + NAME_OFFSET, name);

        return NAME_OFFSET + name.length;
    }

    static int topicQueueCount(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, LITTLE_ENDIAN);
    }

    public static int putTopicAlter(
        final MutableDirectBuffer buffer,
        final int offset,
        final int readQueueCount,
        final int writeQueueCount,
        final int permission)
    {
        buffer.putInt(offset, readQueueCount, LITTLE_ENDIAN);
        buffer.putInt(offset + 4, writeQueueCount, LITTLE_ENDIAN);
        buffer.putInt(offset + 8, permission, LITTLE_ENDIAN);

        return 12;
    }

    static int readQueueCount(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, LITTLE_ENDIAN);
    }

    static int writeQueueCount(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + 4, LITTLE_ENDIAN);
    }

    static int changedPermission(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + 8, LITTLE_ENDIAN);
    }

    public static int putBrokerAlter(final MutableDirectBuffer buffer, final int offset, final int permission)
    {
        buffer.putInt(offset, permission, LITTLE_ENDIAN);

        return Integer.BYTES;
    }

    static int brokerPermission(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, LITTLE_ENDIAN);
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

    public static int putTerm(
        final MutableDirectBuffer buffer, final int offset, final long incarnation, final byte[] name)
    {
        buffer.putLong(offset, incarnation, LITTLE_ENDIAN);
        buffer.putBytes(offset + NAME_OFFSET, name);

        return NAME_OFFSET + name.length;
    }

    static String name(final DirectBuffer buffer, final int offset, final int bodyLength)
    {
        final byte[] name = new byte[bodyLength - NAME_OFFSET];
        buffer.getBytes(offset + NAME_OFFSET, name);

        return new String(name, StandardCharsets.UTF_8);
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

    static int leasesTopicId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + 4, LITTLE_ENDIAN);
    }

    static int leasesQueueId(final DirectBuffer buffer, final int row)
    {
        return buffer.getInt(row + 8, LITTLE_ENDIAN);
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
