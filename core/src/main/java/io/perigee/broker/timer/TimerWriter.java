package io.perigee.broker.timer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.delay.DelayedMessages;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Appends the records that deliver, drop and move timers, and has the state of the {@link TimerTable} as of the end of
 * the log. Part of the sequencer.
 */
final class TimerWriter
{
    final TimerKey cursor = new TimerKey();
    long movedPosition;

    private final RecordWriter writer;
    private final LogAppender log;
    private final LogReader logReader;
    private final MessageReader reader;
    private final TimerClock clock;
    private final UnsafeBuffer mark = new UnsafeBuffer(new byte[TimerRecords.MARK_LENGTH]);
    private long clockOffsetMs;

    TimerWriter(final RecordWriter writer, final LogReader reader, final TimerClock clock)
    {
        this.writer = writer;
        this.log = writer.appender();
        this.logReader = reader;
        this.reader = new MessageReader(reader);
        this.clock = clock;
    }

    void begin(final TimerTable table)
    {
        cursor.set(table.cursor);
        movedPosition = table.movedPosition;
        clockOffsetMs = table.clockOffsetMs;
    }

    /** Read the timer at a position, for the next delivery or copy; null if it is damaged. */
    RecordView read(final long position)
    {
        return reader.verifiedAt(position, 0) > 0 ? reader.message().view() : null;
    }

    /**
     * Whether the message of a recall may be at a position before the end of the log. Outside the tail window the
     * result is true, because a read could wait for the disk.
     *
     * @param topicId that the message must have; 0 for any.
     */
    boolean mayHaveTimer(final long position, final long dueMs, final int topicId)
    {
        if (!logReader.isInWindow(position))
        {
            return true;
        }

        final RecordView timer = 0 == position % RecordLayout.ALIGNMENT ? read(position) : null;
        return null != timer && RecordType.TIMER == timer.type() && TimerRecords.RECALLS != timer.topicId() &&
            dueMs == timer.queueOffset() && (0 == topicId || topicId == timer.topicId());
    }

    void release()
    {
        reader.release();
    }

    /** Store the offset of the clock if it has changed. All results are those of the {@link RecordWriter}. */
    long markClock()
    {
        return clockOffsetMs == clock.offsetMs() ? 0 : mark(cursor.dueMs, cursor.order, movedPosition, 0, 0, 0);
    }

    /** Store that the timers before a position have copies. */
    long markMoved(final long position)
    {
        return mark(cursor.dueMs, cursor.order, position, 0, 0, 0);
    }

    /**
     * Move the cursor past a message without delivering it.
     *
     * @param timer   of the message; null if there is none.
     * @param recalls of the message.
     */
    long drop(final TimerKey key, final RecordView timer, final long recalls)
    {
        return mark(key.dueMs, key.order, movedPosition,
            null == timer ? 0 : timer.topicId(), null == timer ? 0 : timer.length(), recalls);
    }

    /** Append the timer that was read last as a message of a queue, which moves the cursor past it. */
    long deliver(final TimerKey key, final TopicQueue queue)
    {
        final long marked = key.dueMs - cursor.dueMs > Integer.MAX_VALUE ?
            mark(key.dueMs, -1, movedPosition, 0, 0, 0) : 0;
        final long end = marked < 0 ? marked : append(RecordType.MESSAGE, queue.queueId(), queue.nextAppendOffset,
            key.dueMs - cursor.dueMs, DelayedMessages.PRODUCER_ID, ~key.order);
        if (end > 0)
        {
            queue.nextAppendOffset++;
            cursor.setAfter(key.dueMs, key.order);
        }
        return end;
    }

    /** Append a copy of the timer that was read last, which replaces it. */
    long copy(final TimerKey key)
    {
        final RecordView timer = reader.message().view();
        final long sourceEndPosition = key.position() + timer.length();
        final long end = append(RecordType.TIMER_COPY, timer.queueId(), key.dueMs, 0, key.position(), key.order);
        movedPosition = end > 0 ? sourceEndPosition : movedPosition;
        return end;
    }

    private long append(
        final int type,
        final int queueId,
        final long queueOffset,
        final long delayMs,
        final long producerId,
        final long sequence)
    {
        final RecordView timer = reader.message().view();
        final int attributesLength = timer.keysLength() + timer.propertiesLength();
        final int bodyLength = timer.bodyLength();
        final int record = writer.hasRoomForWaiting(timer.length()) ?
            writer.claim(RecordLayout.EXTENSION_LENGTH + attributesLength + bodyLength) : RecordWriter.STORAGE_FULL;
        if (record < 0)
        {
            return record;
        }

        log.header().type(type)
            .termAndTopic(writer.term(), timer.topicId())
            .queueOffset(queueOffset)
            .storeTimestampAndQueue(writer.storeTimestampMs(), queueId)
            .tagHashAndUserFlag(timer.tagHash(), timer.userFlag())
            .bornDelayAndLengths(delayMs, timer.keysLength(), timer.propertiesLength())
            .extension(producerId, sequence, timer.originLength(), timer.reconsumeCount(), timer.bornTimestampMs());

        final int payload = record + RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
        log.buffer().putBytes(payload, timer.buffer(), timer.keysOffset(), attributesLength);
        if (bodyLength > 0 && !reader.copyBody(log.buffer(), payload + attributesLength))
        {
            log.abandon();
            return RecordWriter.NOT_READY;
        }
        return writer.publishMetadata();
    }

    private long mark(
        final long dueMs,
        final long order,
        final long newMovedPosition,
        final int droppedTopicId,
        final int droppedLength,
        final long droppedRecalls)
    {
        put(TimerRecords.CURSOR_DUE, dueMs);
        put(TimerRecords.CURSOR_ORDER, order);
        put(TimerRecords.MOVED_POSITION, newMovedPosition);
        put(TimerRecords.TIME, clock.timeMs());
        put(TimerRecords.CLOCK_OFFSET, clock.offsetMs());
        put(TimerRecords.DROPPED_RECALLS, droppedRecalls);
        put(TimerRecords.DROPPED_LENGTH, droppedLength);

        final long end = !writer.hasRoomForWaiting(RecordLayout.recordLength(mark.capacity())) ?
            RecordWriter.STORAGE_FULL :
            writer.appendMetadata(RecordType.TIMER_MARK, droppedTopicId, mark, mark.capacity());
        if (end > 0)
        {
            cursor.setAfter(dueMs, order);
            movedPosition = newMovedPosition;
            clockOffsetMs = clock.offsetMs();
        }
        return end;
    }

    private void put(final int field, final long value)
    {
        mark.putLong(field * Long.BYTES, value, LITTLE_ENDIAN);
    }
}
