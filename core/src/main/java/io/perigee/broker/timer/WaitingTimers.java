package io.perigee.broker.timer;

import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.RecordSearch;

/**
 * One pass over the waiting messages of a topic, in the order of their delivery. The index has no topics, so it reads
 * the timers of all topics, up to a limit. Damaged records are left out until their repair. The sequencer creates it;
 * then it runs on the thread of the {@link TimerLoader}.
 */
public final class WaitingTimers implements AutoCloseable
{
    static final int MAX_KEYS = 16 * 1024;

    private static final int MAX_LENGTH = 32 * 1024 * 1024;
    private static final int LENGTH_PER_SLICE = 32 * 1024;

    private final TimerScanner scanner;
    private final TimerLoad load;
    private final int topicId;
    private final boolean isEmpty;
    private final long clockOffsetMs;
    private final TimerKey key = new TimerKey();
    private boolean isSubmitted;
    /** Of the last message that was recalled or visited, whose further records are copies. */
    private long endedOrder = -1;
    private long readLength;

    /** Receives the waiting messages, with their bodies. */
    public interface Visitor
    {
        /** Returns false to end the pass before this message. */
        boolean onMessage(RecordView timer, long position, long dueTimestampMs);
    }

    /** Starts passes, for the sequencer. */
    public interface Source
    {
        WaitingTimers open(int topicId, long fromMs, long fromPosition);
    }

    /**
     * @param fromMs       earliest due time, by the wall clock.
     * @param fromPosition of the first message among those of that time.
     */
    public WaitingTimers(
        final TimerTable table, final TimerLoader loader, final int topicId, final long fromMs, final long fromPosition)
    {
        this.topicId = topicId;
        scanner = loader.scanner;
        load = loader.listing;
        isEmpty = 0 == table.count(topicId);
        clockOffsetMs = table.clockOffsetMs;
        key.setAfter(Math.max(0, Math.min(fromMs, Long.MAX_VALUE / 2)) + clockOffsetMs, Math.max(0, fromPosition) - 1);
        if (key.isBefore(table.cursor))
        {
            key.set(table.cursor);
        }
    }

    /** Request the keys of the timers before a committed position; true once the index has answered. */
    public boolean isLoaded(final long endPosition)
    {
        if (!isEmpty && !isSubmitted && load.isFree())
        {
            load.submit(key, new TimerKey().setBefore(Long.MAX_VALUE), endPosition, true);
            isSubmitted = true;
        }

        return isEmpty || load.isAnswered();
    }

    /** Do a slice, once it is loaded; true at the end of the pass. */
    public boolean step(final Visitor visitor)
    {
        final long endLength = readLength + LENGTH_PER_SLICE;
        while (readLength < endLength)
        {
            if (isEmpty || 0 == load.keys.size() || readLength >= MAX_LENGTH || !visitFirst(visitor))
            {
                return true;
            }
            load.keys.removeFirst();
        }
        scanner.release();

        return false;
    }

    /** After the pass: the due time of the first timer that it has left out, or {@link RecordSearch#COMPLETE}. */
    public long nextDueTimestampMs()
    {
        final long dueMs = isEmpty ? Long.MAX_VALUE :
            (load.keys.size() > 0 ? load.keys.get(0, key) : load.keys.limit).dueMs;

        return Long.MAX_VALUE == dueMs ? RecordSearch.COMPLETE : dueMs - clockOffsetMs;
    }

    @Override
    public void close()
    {
        if (isSubmitted)
        {
            load.end();
            scanner.release();
        }
    }

    private boolean visitFirst(final Visitor visitor)
    {
        final int length = endedOrder == load.keys.get(0, key).order ? 0 : scanner.read(key.position());
        final RecordView timer = length > 0 ? scanner.record() : null;
        readLength += Math.max(RecordLayout.HEADER_LENGTH, length);
        if (key.isRecall())
        {
            final int recalledId = null == timer ? TimerRecords.ANY_TOPIC : TimerRecords.recalledTopicId(timer);
            endedOrder = TimerRecords.ANY_TOPIC == recalledId || topicId == recalledId ? key.order : endedOrder;
        }
        else if (null != timer)
        {
            endedOrder = key.order;
            // A body that cannot be read yet ends the pass, so that the next one starts with its message.
            return topicId != timer.topicId() || TimerRecords.isRemnant(timer) ||
                scanner.loadBody() && visitor.onMessage(scanner.record(), key.order, key.dueMs - clockOffsetMs);
        }

        return true;
    }
}
