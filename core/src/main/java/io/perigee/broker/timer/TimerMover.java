package io.perigee.broker.timer;

import io.perigee.broker.append.RecordLoad;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordView;

import java.util.function.LongSupplier;

/**
 * Copies the timers that still wait to the end of the log, when retention is to delete their segment. Part of the
 * sequencer.
 */
final class TimerMover
{
    /**
     * The log must have grown by this multiple of all timers since a timer was written, or by half of it on a full
     * disk. Otherwise copies would cause further copies.
     */
    private static final int GROWTH_FACTOR = 4;

    private final TimerTable table;
    private final TopicTable topics;
    private final RecordWriter writer;
    private final TimerWriter records;
    private final TimerQueue queue;
    private final TimerMove move;
    private final LongSupplier wantedPosition;
    private final TimerKey key = new TimerKey();
    private final RecordLoad load = new RecordLoad(() -> "a delayed message");
    private int doneCount;

    /** @param wantedPosition up to which retention would delete the log now. */
    TimerMover(
        final TimerTable table,
        final TopicTable topics,
        final RecordWriter writer,
        final TimerWriter records,
        final TimerQueue queue,
        final TimerMove move,
        final LongSupplier wantedPosition)
    {
        this.table = table;
        this.topics = topics;
        this.writer = writer;
        this.records = records;
        this.queue = queue;
        this.move = move;
        this.wantedPosition = wantedPosition;
    }

    void clear()
    {
        move.end();
    }

    /** Copy one timer, or ask for the next ones; returns false if nothing can be done now. */
    boolean step()
    {
        if (!move.isAnswered())
        {
            request();
            return false;
        }

        if (doneCount < move.count)
        {
            final boolean isDone = isCopied(move.positions[doneCount]);
            doneCount += isDone ? 1 : 0;
            return isDone;
        }

        final boolean isMarked = records.markMoved(move.position) > 0;
        if (isMarked)
        {
            move.end();
        }
        return isMarked;
    }

    private void request()
    {
        final long position = Math.max(table.oldestPosition(), records.movedPosition);
        final long endPosition = wantedPosition.getAsLong();
        final int factor = writer.isStorageLimited() ? GROWTH_FACTOR / 2 : GROWTH_FACTOR;
        if (position < endPosition && writer.appendPosition() - endPosition >= factor * table.lengthBytes() &&
            move.isFree())
        {
            move.cursor.set(records.cursor);
            move.position = position;
            move.endPosition = endPosition;
            move.count = 0;
            doneCount = 0;
            move.submit();
        }
    }

    private boolean isCopied(final long position)
    {
        final int result = records.read(load, position, true);
        if (RecordLoader.LOADED != result)
        {
            return RecordLoader.LOST == result;
        }

        final RecordView timer = records.timer();
        if (!records.cursor.isBefore(TimerRecords.key(timer, position, key)) ||
            !key.isRecall() && null == topics.byId(timer.topicId()))
        {
            return true;
        }

        final int length = timer.length();
        final long end = records.copy(key);
        if (end > 0)
        {
            key.rank = key.isRecall() ? ~(end - length) : end - length;
            queue.add(key);
        }
        return end > 0;
    }
}
