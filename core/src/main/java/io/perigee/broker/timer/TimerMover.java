package io.perigee.broker.timer;

import io.perigee.broker.append.RecordLoad;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;

/**
 * Copies the timers that still wait to the end of the log, when retention is to delete their segment. Part of the
 * sequencer.
 */
final class TimerMover
{
    private final TimerTable table;
    private final TopicTable topics;
    private final RecordWriter writer;
    private final TimerWriter records;
    private final TimerQueue queue;
    private final TimerMove move;
    private final TimerKey key = new TimerKey();
    private final RecordLoad load = new RecordLoad(() -> "a delayed message");
    private int doneCount;

    TimerMover(
        final TimerTable table,
        final TopicTable topics,
        final RecordWriter writer,
        final TimerWriter records,
        final TimerQueue queue,
        final TimerMove move)
    {
        this.table = table;
        this.topics = topics;
        this.writer = writer;
        this.records = records;
        this.queue = queue;
        this.move = move;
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
        final long endPosition = writer.waiting().movePosition(Math.max(0, table.lengthBytes()));
        if (position < endPosition && move.isFree())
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

        final boolean isRecalled = !key.isRecall() && table.recalled.contains(key.order);
        final int length = isRecalled ? RecordLayout.maxRecordLength(0) : timer.length();
        final long end = records.copy(key, isRecalled);
        if (end > 0)
        {
            key.rank = key.isRecall() ? ~(end - length) : end - length;
            queue.add(key);
        }
        return end > 0;
    }
}
