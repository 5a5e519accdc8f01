package io.perigee.broker.timer;

import io.perigee.broker.append.LoadedMessage;
import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordLoad;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Appends the records that deliver, drop and move timers, and has the state of the {@link TimerTable} as of the end of
 * the log. Part of the sequencer.
 * <p>
 * While a timer waits for a repair, the cursor stays before it and later timers overtake it. Each of those is stored as
 * a plain message together with its recall, so every leader drops the timer when the cursor reaches it.
 */
final class TimerWriter
{
    final TimerKey cursor = new TimerKey();
    /** The last message that has had its turn while overtaking. */
    private final TimerKey passed = new TimerKey();
    long movedPosition;
    boolean isOvertaking;

    private final RecordWriter writer;
    private final LoadedMessage stored;
    private final RecordFields fields = new RecordFields();
    private final RecordFields recall = new RecordFields();
    private final TimerClock clock;
    private final StepTicks ticks;
    private final UnsafeBuffer mark = new UnsafeBuffer(new byte[TimerRecords.MARK_LENGTH]);
    private long clockOffsetMs;

    TimerWriter(final RecordWriter writer, final LoadedMessage stored, final TimerClock clock, final StepTicks ticks)
    {
        this.writer = writer;
        this.stored = stored;
        this.clock = clock;
        this.ticks = ticks;
    }

    void begin(final TimerTable table)
    {
        cursor.set(table.cursor);
        movedPosition = table.movedPosition;
        clockOffsetMs = table.clockOffsetMs;
    }

    /** Continue at the cursor. */
    void rewind()
    {
        isOvertaking = false;
        passed.set(cursor);
    }

    /** Whether a timer has not had its turn, and has no copy. */
    boolean waits(final TimerKey key)
    {
        return key.position() >= movedPosition && cursor.isBefore(key) && passed.isBefore(key);
    }

    /** Read a timer for the next delivery or copy, as {@link LoadedMessage#read} does. */
    int read(final RecordLoad load, final long position, final boolean isPrefetched)
    {
        return stored.read(load, position, isPrefetched);
    }

    /** That of the last successful read. */
    RecordView timer()
    {
        return stored.view();
    }

    void release()
    {
        stored.release();
    }

    /** Store the offset of the clock if it has changed. All results are those of the {@link RecordWriter}. */
    long markClock()
    {
        if (clockOffsetMs == clock.offsetMs())
        {
            return 0;
        }

        final int result = ticks.append(clockOffsetMs);
        return result < 0 ? result : mark(cursor.dueMs, cursor.order, movedPosition, 0, 0, 0);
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
        if (isOvertaking)
        {
            passed.setAfter(key.dueMs, key.order);
            return writer.appendPosition();
        }

        return mark(key.dueMs, key.order, movedPosition,
            null == timer ? 0 : timer.topicId(), null == timer ? 0 : timer.length(), recalls);
    }

    /** Append the timer that was read last as a message of a queue, which moves the cursor past it. */
    long deliver(final TimerKey key, final TopicQueue queue)
    {
        if (isOvertaking)
        {
            return overtake(key, queue);
        }

        final long marked = key.dueMs - cursor.dueMs > Integer.MAX_VALUE ?
            mark(key.dueMs, -1, movedPosition, 0, 0, 0) : 0;
        fields.copyOf(timer()).inQueue(queue.topicId(), queue.queueId(), queue.nextAppendOffset);
        final long end = marked < 0 ? marked : writer.appendCopy(stored, TimerRecords.delivery(fields, key, cursor));
        if (end > 0)
        {
            queue.nextAppendOffset++;
            cursor.setAfter(key.dueMs, key.order);
        }
        return end;
    }

    /** Append a copy of the timer that was read last, which replaces it. */
    long copy(final TimerKey key, final boolean isRecalled)
    {
        final long sourceEndPosition = key.position() + timer().length();
        fields.copyOf(timer());
        if (isRecalled)
        {
            TimerRecords.remnant(fields);
        }
        final long end = writer.appendCopy(stored, TimerRecords.copy(fields, key.order, sourceEndPosition));
        movedPosition = end > 0 ? sourceEndPosition : movedPosition;
        return end;
    }

    private long overtake(final TimerKey key, final TopicQueue queue)
    {
        fields.copyOf(timer()).inQueue(queue.topicId(), queue.queueId(), queue.nextAppendOffset);
        TimerRecords.recall(TimerRecords.timer(recall, key.dueMs, key.dueMs), key.order, TimerRecords.ANY_TOPIC);
        final long end = writer.appendCopy(stored, fields, recall);
        if (end > 0)
        {
            queue.nextAppendOffset++;
            passed.setAfter(key.dueMs, key.order);
        }
        return end;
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

        // A mark that releases segments may use the whole reserve.
        final boolean hasRoom =
            newMovedPosition > movedPosition || writer.hasRoomForWaiting(RecordLayout.recordLength(mark.capacity()));
        final long end = !hasRoom ? RecordWriter.STORAGE_FULL :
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
