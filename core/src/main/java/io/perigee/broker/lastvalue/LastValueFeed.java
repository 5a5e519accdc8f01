package io.perigee.broker.lastvalue;

import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

import java.nio.ByteBuffer;

/**
 * Carries the records that change last values from the dispatcher to delivery, which owns the served table. A record
 * is offered before it enters its consume queue. So after {@link #drain()} the table has all messages before an end of
 * a queue that was read earlier.
 */
public final class LastValueFeed
{
    private static final int RING_LENGTH = 1024 * 1024;
    private static final int RECORD = 1;

    private final LastValueTable table;
    private final RecordView drained = new RecordView();
    private final MessageHandler applier;
    /** The topics that keep values at the dispatcher's position. */
    private final IntHashSet topicIds = new IntHashSet();
    /** Created for the first record. */
    private volatile OneToOneRingBuffer ring;
    private long offeredPosition = -1;
    private boolean isClosed;

    /**
     * @param table as of the position where the dispatcher starts.
     */
    public LastValueFeed(final LastValueTable table)
    {
        this.table = table;
        table.topics().forEach((topic) -> topicIds.add(topic.topicId));
        applier = (type, buffer, index, length) ->
            table.apply(drained.wrap(buffer, index + Long.BYTES), buffer.getLong(index));
    }

    /** Whether a topic keeps values. The dispatcher only. */
    public boolean keeps(final int topicId)
    {
        return !topicIds.isEmpty() && topicIds.contains(topicId);
    }

    /**
     * Pass on the record of a reader, other than a batch record, if it changes last values. The buffer of the reader
     * may change. The dispatcher only.
     *
     * @return false if there is no room now, or the record is still being written to its segment.
     */
    public boolean onRecord(final LogReader reader)
    {
        final int type = RecordLayout.type(reader.buffer(), reader.offset());
        final int topicId = RecordLayout.topicId(reader.buffer(), reader.offset());
        if (RecordType.LAST_VALUES == type || RecordType.TOPIC_DELETE == type && keeps(topicId))
        {
            return onTopicChange(new RecordView().wrap(reader.buffer(), reader.offset()), reader.position());
        }
        if (RecordType.MESSAGE != type || !keeps(topicId) || reader.length() > LastValueLimits.MOST_RECORD_LENGTH)
        {
            return true;
        }

        return reader.loadBody() && offer(reader.buffer(), reader.offset(), reader.position());
    }

    /**
     * Pass on a record, unless that was done before. The dispatcher only.
     *
     * @return false if there is no room now.
     */
    public boolean offer(final DirectBuffer buffer, final int offset, final long position)
    {
        final int length = RecordLayout.length(buffer, offset);
        if (position == offeredPosition || isClosed)
        {
            return true;
        }
        if (null == ring)
        {
            ring = new OneToOneRingBuffer(
                new UnsafeBuffer(ByteBuffer.allocateDirect(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)));
        }

        final OneToOneRingBuffer records = ring;
        final int index = records.tryClaim(RECORD, Long.BYTES + length);
        if (index > 0)
        {
            records.buffer().putLong(index, position);
            records.buffer().putBytes(index + Long.BYTES, buffer, offset, length);
            records.commit(index);
            offeredPosition = position;
        }

        return index > 0;
    }

    /** Delivery has stopped, and the dispatcher must not wait for it. */
    public void close()
    {
        isClosed = true;
    }

    /** Apply all records that were offered, and return their number. Delivery only. */
    public int drain()
    {
        final OneToOneRingBuffer records = ring;

        // One read stops at the end of the ring's buffer.
        return null == records ? 0 : records.read(applier) + records.read(applier);
    }

    /** Delivery only. */
    public LastValueTable table()
    {
        return table;
    }

    private boolean onTopicChange(final RecordView record, final long position)
    {
        if (!offer(record.buffer(), record.offset(), position))
        {
            return false;
        }

        if (RecordType.LAST_VALUES == record.type() && LastValueLimits.of(record).maxKeys() > 0)
        {
            topicIds.add(record.topicId());
        }
        else
        {
            topicIds.remove(record.topicId());
        }

        return true;
    }
}
