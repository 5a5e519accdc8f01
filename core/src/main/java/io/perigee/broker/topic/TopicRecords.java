package io.perigee.broker.topic;

import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Permission;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Layout of the bodies of the records about topics, little-endian. The topic id stands in the header.
 * <pre>
 *   TOPIC          queueCount i32, permission i32, name UTF-8
 *   TOPIC_ALTER    readQueueCount i32, writeQueueCount i32, permission i32
 *   TOPIC_DELETE   nothing
 *   BROKER_ALTER   permission i32
 * </pre>
 */
public final class TopicRecords
{
    private static final int NAME_OFFSET = 8;

    private TopicRecords()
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

    public static int putBrokerAlter(final MutableDirectBuffer buffer, final int offset, final int permission)
    {
        buffer.putInt(offset, permission, LITTLE_ENDIAN);

        return Integer.BYTES;
    }

    /** The queue count of a TOPIC or TOPIC_ALTER record: the higher one of the latter. */
    public static int queueCount(final RecordView record)
    {
        return RecordType.TOPIC == record.type() ? field(record, 0) : Math.max(field(record, 0), field(record, 1));
    }

    /** The name in a TOPIC record, or in another one that has two numbers before it. */
    public static String name(final RecordView record)
    {
        return record.buffer()
            .getStringWithoutLengthUtf8(record.bodyOffset() + NAME_OFFSET, record.bodyLength() - NAME_OFFSET);
    }

    static int field(final RecordView record, final int index)
    {
        return record.buffer().getInt(record.bodyOffset() + index * Integer.BYTES, LITTLE_ENDIAN);
    }
}
