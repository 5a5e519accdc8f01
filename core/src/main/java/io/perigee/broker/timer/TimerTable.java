package io.perigee.broker.timer;

import io.perigee.broker.metadata.IdMap;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.topic.TopicTable;
import io.perigee.broker.topic.TopicTotal;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the committed records say about the timers as a whole. It has no entry for a single timer. One owner, unless a
 * method says otherwise.
 * <pre>
 *   row TIMERS  id 0: due time i64 and order i64 of the cursor, moved position i64, time i64, offset of the clock i64,
 *               recalls i64; for each span: start i64, end i64, due time i64 and order i64 of its last timer
 *               id of a topic: its timers i64, their bytes i64
 * </pre>
 */
public final class TimerTable implements ReplicatedTable
{
    /**
     * Producer id of a record that takes the place of a waiting message, which its producer sequence names. The one
     * record that delivers a message also ends its wait, so no crash can come in between.
     */
    public static final long PRODUCER_ID = -1;

    /** The timers up to this key are delivered or dropped. */
    final TimerKey cursor = new TimerKey().setBefore(0);
    /** The timers before this position have copies, if they still wait. */
    long movedPosition;
    /** The latest reading of the clock that a record shows. */
    long timeMs;
    long clockOffsetMs;
    /** Length of the deliveries that this table has applied. Not in a snapshot. */
    long deliveredBytes;
    final TimerUsage usage = new TimerUsage();
    /** Of a leader: the length of its timers that are not committed yet, and its recalls. */
    long uncommittedLength;
    final RecalledTimers recalled = new RecalledTimers();

    private final TopicTable topics;
    private final long segmentLength;
    private final RecentRetries retries = new RecentRetries(cursor);
    private final TimerKey key = new TimerKey();
    /** In the order of the log. The last one stays when its timers are over, because more usually follow. */
    private volatile TimerSpan[] spans = {};
    /** No span ends its wait before the cursor reaches this time. */
    private long nextEndMs = Long.MAX_VALUE;
    private boolean isEmpty = true;
    private final IdMap<TopicTotal> totals = new IdMap<>();
    private long count;
    private long lengthBytes;
    private long recalls;

    public TimerTable(final TopicTable topics, final int segmentLength)
    {
        this.topics = topics;
        this.segmentLength = segmentLength;
    }

    /** Messages that wait and are not recalled. Any thread; others than the owner may read an older value. */
    public long count()
    {
        return Math.max(0, count - recalls);
    }

    /** The same for a topic, with its recalled messages until they are due. */
    public long count(final int topicId)
    {
        final TopicTotal total = totals.get(topicId);
        return null == total ? 0 : total.count;
    }

    /** Whether a retry of the message at a position waits for a topic, and is among the latest retries. */
    boolean hasRetryOf(final long sourcePosition, final int topicId)
    {
        return retries.contains(sourcePosition, topicId);
    }

    @Override
    public long oldestPosition()
    {
        return isEmpty ? Long.MAX_VALUE : Math.max(spans[0].startPosition, movedPosition);
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        switch (record.type())
        {
            case RecordType.MESSAGE -> applyMessage(record);
            case RecordType.TIMER -> applyTimer(record, position);
            case RecordType.TIMER_COPY -> applyCopy(record, position);
            case RecordType.TIMER_MARK -> applyMark(record);
            case RecordType.TIMER_USAGE -> usage.apply(record, timeMs);
            case RecordType.TOPIC_DELETE ->
            {
                // Recalls are not counted by topic. Too few of them let the count err on the safe side.
                recalls -= Math.min(recalls, count(record.topicId()));
                forget(record.topicId());
                recalled.removeTopic(record.topicId());
            }
            default ->
            {
            }
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (timeMs > 0)
        {
            rows.add(List.of(this), (table) -> writeState(rows));
            rows.add(totals.values().stream().filter((total) -> total.count > 0).toList(),
                (total) -> rows.row(RowType.TIMERS, total.id()).putLong(total.count).putLong(total.lengthBytes));
            retries.writeRows(rows);
            usage.writeRows(rows, timeMs);
        }
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.TIMERS != row.type())
        {
            return retries.readRow(row) || usage.readRow(row);
        }

        if (0 == row.id())
        {
            readState(row);
        }
        else
        {
            row.check(null != topics.byId(row.id()));
            add(row.id(), row.getLong(), row.getLong());
        }
        return true;
    }

    boolean isEmpty()
    {
        return isEmpty;
    }

    /** Length of the records that wait. */
    long lengthBytes()
    {
        return lengthBytes + recalls * TimerRecords.RECALL_LENGTH + uncommittedLength - recalled.lengthBytes();
    }

    /** Any thread. They cover the records before a commit position that was read earlier. */
    TimerSpan[] spans()
    {
        return spans;
    }

    private void applyMessage(final RecordView record)
    {
        if (TimerRecords.isDelivery(record))
        {
            cursor.setAfter(cursor.dueMs + TimerRecords.delayMs(record), TimerRecords.deliveredOrder(record));
            timeMs = Math.max(timeMs, cursor.dueMs);
            add(record.topicId(), -1, -record.length());
            deliveredBytes += record.length();
            if (cursor.dueMs >= nextEndMs)
            {
                removeSpans();
            }
        }
    }

    private void applyTimer(final RecordView record, final long position)
    {
        TimerRecords.key(record, position, key);
        timeMs = Math.max(timeMs, key.dueMs - TimerRecords.delayMs(record));
        recalls += key.isRecall() && !TimerRecords.isSurplus(record) ? 1 : 0;
        add(record.topicId(), 1, record.length());
        uncommittedLength = Math.max(0, uncommittedLength - (key.isRecall() ? 0 : record.length()));
        enter(position, position + record.length());
        if (record.reconsumeCount() > 0)
        {
            retries.add(TimerRecords.failedPosition(record), record.topicId(), key.dueMs, key.order);
        }
    }

    private void applyCopy(final RecordView record, final long position)
    {
        TimerRecords.key(record, position, key);
        enter(position, position + record.length());
        movedPosition = TimerRecords.sourceEndPosition(record);
        if (TimerRecords.isRemnant(record))
        {
            add(record.topicId(), 0, -TimerRecords.droppedLength(record));
            recalled.remove(key.order);
        }
    }

    private void applyMark(final RecordView mark)
    {
        cursor.setAfter(
            TimerRecords.field(mark, TimerRecords.CURSOR_DUE), TimerRecords.field(mark, TimerRecords.CURSOR_ORDER));
        timeMs = Math.max(timeMs, TimerRecords.field(mark, TimerRecords.TIME));
        clockOffsetMs = TimerRecords.field(mark, TimerRecords.CLOCK_OFFSET);
        recalls = Math.max(0, recalls - TimerRecords.field(mark, TimerRecords.DROPPED_RECALLS));
        add(mark.topicId(), -1, -TimerRecords.field(mark, TimerRecords.DROPPED_LENGTH));

        recalled.remove(cursor.order);
        movedPosition = TimerRecords.field(mark, TimerRecords.MOVED_POSITION);
        if (0 == mark.topicId() || cursor.dueMs >= nextEndMs)
        {
            removeSpans();
        }
    }

    /** Enter the timer that has the current key in the span of its segment. */
    private void enter(final long position, final long endPosition)
    {
        final TimerSpan[] before = spans;
        final TimerSpan last = 0 == before.length ? null : before[before.length - 1];
        if (null == last || last.startPosition / segmentLength != position / segmentLength)
        {
            final TimerSpan[] after = Arrays.copyOf(before, before.length + 1);
            after[before.length] = new TimerSpan(position, endPosition, key.dueMs, key.order);
            spans = after;
            removeSpans();
            return;
        }

        if (!waits(last))
        {
            last.startPosition = position;
            last.last.setBefore(0);
        }
        if (last.last.isBefore(key))
        {
            last.last.setAfter(key.dueMs, key.order);
        }
        last.endPosition = endPosition;
        nextEndMs = Math.min(nextEndMs, last.last.dueMs);
        isEmpty = false;
    }

    private boolean waits(final TimerSpan span)
    {
        return cursor.isBefore(span.last) && span.endPosition > movedPosition;
    }

    private void removeSpans()
    {
        final TimerSpan[] before = spans;
        boolean isAnyOver = false;
        isEmpty = true;
        nextEndMs = Long.MAX_VALUE;
        for (int i = 0; i < before.length; i++)
        {
            if (waits(before[i]))
            {
                isEmpty = false;
                nextEndMs = Math.min(nextEndMs, before[i].last.dueMs);
            }
            else
            {
                isAnyOver |= i < before.length - 1;
            }
        }

        if (isAnyOver)
        {
            final TimerSpan last = before[before.length - 1];
            spans = Stream.of(before).filter((span) -> last == span || waits(span)).toArray(TimerSpan[]::new);
        }
        if (isEmpty && 0 != (count | recalls | lengthBytes))
        {
            // Timers that were lost to damage are still counted.
            totals.values().forEach((total) -> forget(total.id()));
            recalls = 0;
            recalled.clear();
        }
    }

    private void add(final int topicId, final long timers, final long length)
    {
        if (null == topics.byId(topicId) || count(topicId) + timers < 0)
        {
            return;
        }

        TopicTotal total = totals.get(topicId);
        if (null == total)
        {
            total = new TopicTotal(topicId);
            totals.put(total);
        }
        total.count += timers;
        total.lengthBytes += length;
        count += timers;
        lengthBytes += length;
    }

    private void forget(final int topicId)
    {
        final TopicTotal total = totals.get(topicId);
        if (null != total)
        {
            add(topicId, -total.count, -total.lengthBytes);
            totals.remove(topicId);
        }
    }

    private void writeState(final RowWriter rows)
    {
        rows.row(RowType.TIMERS, 0).putLong(cursor.dueMs).putLong(cursor.order).putLong(movedPosition)
            .putLong(timeMs).putLong(clockOffsetMs).putLong(recalls);
        Stream.of(spans).filter(this::waits).forEach((span) ->
            rows.putLong(span.startPosition).putLong(span.endPosition)
                .putLong(span.last.dueMs).putLong(span.last.order));
    }

    private void readState(final RowReader row)
    {
        cursor.setAfter(row.getLong(), row.getLong());
        movedPosition = row.getLong();
        timeMs = row.getLong();
        clockOffsetMs = row.getLong();
        recalls = row.getLong();

        final List<TimerSpan> stored = new ArrayList<>();
        long endPosition = 0;
        while (row.hasMore())
        {
            final TimerSpan span = new TimerSpan(row.getLong(), row.getLong(), row.getLong(), row.getLong());
            row.check(endPosition <= span.startPosition && span.startPosition < span.endPosition);
            endPosition = span.endPosition;
            stored.add(span);
        }
        spans = stored.toArray(TimerSpan[]::new);
        removeSpans();
    }
}
