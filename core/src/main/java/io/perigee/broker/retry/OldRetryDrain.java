package io.perigee.broker.retry;

import io.perigee.broker.append.LoadedMessage;
import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordLoad;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.WaitingSpace;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Feature;
import io.perigee.broker.session.User;
import io.perigee.broker.timer.TimerTable;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delivers the retries of the {@link OldRetryTable} when they are due, and moves those that keep a segment from being
 * deleted. The queue offset of their records holds the due time, by the wall clock. Part of the sequencer.
 */
public final class OldRetryDrain implements Feature.Timed, WaitingSpace.Holder
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Bytes that are copied in one duty cycle; the last message may exceed them. */
    private static final int COPY_LENGTH = 256 * 1024;
    private static final int MAX_LOADS = 64;
    /** The wall clock and the monotonic clock are not read at the same moment. */
    private static final long MAX_JITTER_MS = 50;

    private record Taken(OldRetry message, RecordLoad load)
    {
    }

    private final ArrayDeque<Taken> taken = new ArrayDeque<>();
    private final RecordFields fields = new RecordFields();
    private final RecordWriter writer;
    private final TopicTable topics;
    private final OldRetryTable retries;
    private final LoadedMessage stored;
    private final LongSupplier skippedNs;
    private final long lastLevelMs;
    private long nextNs;
    /** The wall clock without its steps. It ticks together with that clock, so rounding never reorders two times. */
    private long steadyMs;
    private long clockOffsetMs;

    public OldRetryDrain(
        final BrokerContext ctx,
        final RecordWriter writer,
        final TopicTable topics,
        final OldRetryTable retries,
        final RecordLoader loader)
    {
        this.writer = writer;
        this.topics = topics;
        this.retries = retries;
        stored = loader.newMessage();
        skippedNs = ctx.get(BrokerContext.SKIPPED_TIME);
        final List<Long> levelsNs = ctx.get(BrokerContext.DELAY_LEVELS);
        lastLevelMs = TimeUnit.NANOSECONDS.toMillis(levelsNs.get(levelsNs.size() - 1));
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextNs = nowNs;
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return retries.count() > 0 && nowNs - nextNs >= 0;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!isDue(nowNs) || !writer.hasWindow())
        {
            return 0;
        }
        nextNs = nowNs + INTERVAL_NS;
        readSteadyClock(nowNs + skippedNs.getAsLong());
        takeDue();

        int count = 0;
        int length = 0;
        for (final Iterator<Taken> each = taken.iterator(); each.hasNext() && length < COPY_LENGTH;)
        {
            final Taken next = each.next();
            if (isAppended(next.message, next.load))
            {
                each.remove();
                length += next.message.lengthBytes();
                count++;
            }
            else if (RecordLoader.AWAITED != stored.prefetch(next.load, next.message.position()))
            {
                // Later retries overtake only one that waits for a restore.
                break;
            }
        }
        stored.release();

        return count;
    }

    @Override
    public long waitingLength()
    {
        return retries.lengthBytes();
    }

    /** A log without timers has no policy either. */
    @Override
    public long waitingLength(final User user)
    {
        return 0;
    }

    private void readSteadyClock(final long nowNs)
    {
        final long offsetMs = writer.clockMs() - TimeUnit.NANOSECONDS.toMillis(nowNs);
        if (Math.abs(offsetMs - clockOffsetMs) > MAX_JITTER_MS)
        {
            clockOffsetMs = offsetMs;
        }
        steadyMs = writer.clockMs() - clockOffsetMs;
    }

    private void takeDue()
    {
        final long keptPosition = writer.waiting().earlyMovePosition(retries.lengthBytes());
        OldRetry due;
        while (taken.size() < MAX_LOADS && null != (due = retries.take(steadyMs, keptPosition)))
        {
            taken.add(new Taken(due, new RecordLoad(() -> "a delayed message")));
            stored.prefetch(taken.getLast().load, due.position());
        }
    }

    /** Append a message to its queue, schedule it, or move it to the end of the log; false to try again later. */
    private boolean isAppended(final OldRetry due, final RecordLoad load)
    {
        if (!retries.contains(due))
        {
            // Its topic was deleted.
            return true;
        }
        final int result = stored.read(load, due.position(), false);
        if (RecordLoader.LOADED != result)
        {
            return RecordLoader.LOST == result && isDropped(due);
        }

        final long dueMs = retries.dueMs(due);
        if (OldRetryTable.UNSCHEDULED == dueMs && remainingMs(stored.view()) > 0)
        {
            retries.schedule(due, steadyMs + remainingMs(stored.view()));
            return true;
        }
        replacing(fields.copyOf(stored.view()), due.position());
        if (dueMs > steadyMs)
        {
            waitingUntil(fields, writer.storeTimestampMs() + dueMs - steadyMs);
            return writer.appendCopy(stored, fields) > 0;
        }

        final TopicQueue queue = topics.byId(due.topicId()).queue(0);
        fields.inQueue(due.topicId(), 0, queue.nextAppendOffset);
        final boolean isStored = writer.appendCopy(stored, fields) > 0;
        queue.nextAppendOffset += isStored ? 1 : 0;
        return isStored;
    }

    /** The time until a message is due by the wall clock, at most its delay. */
    private long remainingMs(final RecordView message)
    {
        final long timeMs = message.queueOffset();
        // Version 0.2 counts the delay from its clock, also while its store times stand still far ahead of that.
        final long delayMs = timeMs < message.storeTimestampMs() ?
            lastLevelMs : timeMs - message.storeTimestampMs();

        return Math.min(timeMs - writer.clockMs(), delayMs);
    }

    /** End the delay of a lost message, by a record without a topic. */
    private boolean isDropped(final OldRetry lost)
    {
        final RecordFields end = replacing(new RecordFields(), lost.position());
        end.bornTimestampUs = writer.storeTimestampUs();
        return writer.claim(waitingUntil(end, 0), 0, 0, 0) >= 0 && writer.publishMetadata() > 0;
    }

    /** Let a record take the place of the retry at a position. */
    private static RecordFields replacing(final RecordFields fields, final long position)
    {
        fields.producerId = TimerTable.PRODUCER_ID;
        fields.producerSequence = position;
        return fields;
    }

    private static RecordFields waitingUntil(final RecordFields fields, final long dueMs)
    {
        fields.type = RecordType.DELAYED;
        fields.queueOffset = dueMs;
        return fields;
    }
}
