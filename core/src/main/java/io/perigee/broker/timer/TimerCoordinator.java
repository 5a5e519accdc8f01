package io.perigee.broker.timer;

import io.perigee.broker.append.LoadedMessage;
import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordLoad;
import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.WaitingSpace;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.session.User;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.IntHashSet;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.timer.TimerRecords.ANY_TOPIC;

/** Takes new timers, and delivers those that are due. Part of the sequencer. */
public final class TimerCoordinator implements Feature.Timed, WaitingSpace.Holder
{
    private static final long INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(250);
    /** Bytes that are appended in one duty cycle; the last record may exceed them. */
    private static final int LENGTH_PER_CYCLE = 256 * 1024;
    private static final int TIMERS_PER_CYCLE = 128;
    private static final long REHEARSAL_INTERVAL_MS = 500;
    /** How long later timers wait for a repair, and so keep their order. */
    private static final long REPAIR_WAIT_MS = 1_000;

    private final TimerTable table;
    private final CommitLog log;
    private final TopicTable topics;
    private final RecordWriter writer;
    private final BrokerPositions positions;
    private final List<Long> levelsNs;
    private final TimerClock clock;
    private final StepTicks ticks;
    private final TimerWriter records;
    private final TimerQueue queue;
    private final TimerMover mover;
    private final SendKind recalls;
    private final RecordLoad load = new RecordLoad(() -> "a delayed message or its recall");
    private final TimerKey key = new TimerKey();
    /** The message of the recalls that have left the queue, and that the cursor has not passed. */
    private final TimerKey recalled = new TimerKey();
    private long recallCount;
    /** Those of them that the table has counted. */
    private long countedRecalls;
    /** The topics that those recalls are limited to, or {@link TimerRecords#ANY_TOPIC}. */
    private final IntHashSet recalledTopics = new IntHashSet();
    private boolean hasBegun;
    private boolean hasTimers;
    private long nextNs;
    private long rehearsedMs;
    /** Of the log's repairs, when the queue started at the cursor. */
    private long resultCount;
    /** From when timers overtake the one that waits for a repair; the largest number while none does. */
    private long overtakeMs;

    public TimerCoordinator(
        final BrokerContext ctx,
        final CommitLog log,
        final RecordWriter writer,
        final TopicTable topics,
        final TimerTable table,
        final TimerLoader loader,
        final RecordLoader recordLoader)
    {
        this.table = table;
        this.log = log;
        this.topics = topics;
        this.writer = writer;
        positions = ctx.positions();
        levelsNs = ctx.get(BrokerContext.DELAY_LEVELS);
        clock = new TimerClock(ctx);
        ticks = new StepTicks(writer, topics, clock);
        records = new TimerWriter(writer, recordLoader.newMessage(), clock, ticks);
        queue = new TimerQueue(loader, log);
        recalls = new Recalls(this, clock, table.recalled, topics, writer,
            new RecallLoader(ctx, log, recordLoader, table, loader.lookup), recordLoader.newMessage());
        mover = new TimerMover(table, topics, writer, records, queue, loader.move);
    }

    public SendKind delayedSends()
    {
        return new DelayedSends(this, clock);
    }

    public SendKind recalls()
    {
        return recalls;
    }

    @Override
    public boolean beginTerm(final long nowNs)
    {
        nextNs = nowNs;
        return true;
    }

    /** No message arrives before the table is complete, or while the disk is full. */
    @Override
    public ClockResult onNewClock()
    {
        if (!isTableComplete())
        {
            return ClockResult.DEFERRED;
        }

        return switch (admit())
        {
            case 0 -> ClockResult.STORED;
            case RecordWriter.NOT_READY -> ClockResult.BLOCKED;
            default -> ClockResult.DEFERRED;
        };
    }

    @Override
    public void endTerm()
    {
        hasBegun = false;
        hasTimers = false;
        queue.clear();
        mover.clear();
        table.usage.revert();
        table.recalled.clear();
        table.uncommittedLength = 0;
    }

    /**
     * Prepare the append of a timer. May append, so it is called outside a claim or a batch.
     *
     * @return 0, or why no timer can be appended now, as of {@link RecordWriter}.
     */
    public int admit()
    {
        return (int)Math.min(0, advance());
    }

    /** The same with the result of {@link SendKind#admit}. */
    ErrorCode admitSend()
    {
        return switch (admit())
        {
            case 0 -> ErrorCode.OK;
            case RecordWriter.NOT_READY -> null;
            default -> ErrorCode.STORAGE_FULL;
        };
    }

    /**
     * Append the copy of a message as a new timer, after {@link #admit()}.
     *
     * @param user whose quota it counts for; null for none.
     * @return as of {@link RecordWriter#appendCopy}.
     */
    public long appendCopy(final LoadedMessage source, final RecordFields fields, final long delayMs, final User user)
    {
        final long dueMs = dueAfter(delayMs);
        final long end = writer.appendCopy(source, TimerRecords.timer(fields, dueMs, clock.timeMs()));
        if (end > 0)
        {
            onTimer(user, dueMs, end - fields.recordLength(), fields.recordLength());
        }

        return end;
    }

    /** The due time for a delay, after {@link #admit()}. A part of the current millisecond has passed. */
    long dueAfter(final long delayMs)
    {
        return clock.timeMs() + delayMs + Long.signum(delayMs);
    }

    /** The delay of a level, counted from 1. Higher levels than the last one have its delay. */
    public long levelMs(final long level)
    {
        return TimeUnit.NANOSECONDS.toMillis(levelsNs.get((int)Math.min(level, levelsNs.size()) - 1));
    }

    /** As {@link TimerTable#hasRetryOf}. */
    public boolean hasRetryOf(final long sourcePosition, final int topicId)
    {
        return table.hasRetryOf(sourcePosition, topicId);
    }

    /**
     * Whether a user may have another timer, after {@link #admit()}. Recalls wait too, and are counted apart.
     *
     * @param user null for a session without quotas.
     */
    public boolean isWithinQuota(final User user, final boolean isRecall)
    {
        return null == user ||
            table.usage.count(ownerId(user, isRecall), clock.timeMs()) < user.rights().quotas().waiting();
    }

    @Override
    public long waitingLength()
    {
        return table.lengthBytes();
    }

    /** A timer counts for its user until it is due, even after a recall or the deletion of its topic. */
    @Override
    public long waitingLength(final User user)
    {
        return Math.min(table.usage.count(lengthOwnerId(user), clock.timeMs()), table.lengthBytes());
    }

    /** Count an appended timer for that quota. */
    private void charge(final User user, final boolean isRecall, final long dueMs)
    {
        if (null != user)
        {
            table.usage.add(ownerId(user, isRecall), 1, dueMs, clock.timeMs());
        }
    }

    void onTimer(final User user, final long dueMs, final long position, final int recordLength)
    {
        charge(user, false, dueMs);
        if (null != user)
        {
            table.usage.add(lengthOwnerId(user), recordLength, dueMs, clock.timeMs());
        }
        table.uncommittedLength += recordLength;
        hasTimers = true;
        queue.add(key.set(dueMs, position, position));
    }

    /** @param order position of the first record of the message. */
    void onRecall(final User user, final long dueMs, final long order, final long position)
    {
        charge(user, true, dueMs);
        hasTimers = true;
        queue.add(key.set(dueMs, order, ~position));
    }

    /**
     * Called in every duty cycle of a follower. While the leader delivers, it loads the next timers too, so that their
     * records are in memory and the code is compiled if it is elected.
     */
    @Override
    public void standBy()
    {
        if (table.cursor.dueMs - rehearsedMs >= REHEARSAL_INTERVAL_MS && !table.isEmpty())
        {
            rehearsedMs = table.cursor.dueMs;
            queue.rehearse(table.cursor, positions.commit().get());
        }
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return (hasTimers || !table.isEmpty()) && nowNs - nextNs >= 0 || !hasBegun && isTableComplete();
    }

    /** Whether a timer may be due before the end of a sleep of the thread. */
    public boolean isDueWithin(final long sleepMs)
    {
        return hasTimers && queue.nextDueMs() - sleepMs <= clock.timeMs();
    }

    /** Length of the delayed messages that have entered their queues since the start, in any role. */
    public long deliveredBytes()
    {
        return table.deliveredBytes;
    }

    /**
     * When there is work next, by the monotonic clock with the skipped time, which can be negative. It is the largest
     * number without timers, and the smallest if work is due.
     */
    public long nextWorkMs()
    {
        if (!hasBegun)
        {
            return table.isEmpty() ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        final long timeMs = queue.nextWorkMs();
        if (timeMs <= clock.timeMs())
        {
            return Long.MIN_VALUE;
        }

        return Long.MAX_VALUE == timeMs ? timeMs : clock.monotonicMs(timeMs);
    }

    @Override
    public int perform(final long nowNs)
    {
        table.usage.appendChanged(writer);
        if (!isDue(nowNs) || !writer.hasWindow())
        {
            return 0;
        }

        nextNs = nowNs + INTERVAL_NS;
        if (advance() < 0)
        {
            return 0;
        }

        // Otherwise a store time could precede the due time.
        writer.readClock();
        if (writer.clock().hasStepped(nowNs))
        {
            // The next duty cycle stores that step first.
            writer.takeBackReading();
            return 0;
        }

        final long endPosition = writer.appendPosition() + LENGTH_PER_CYCLE;
        int count = 0;
        while (count < TIMERS_PER_CYCLE && writer.appendPosition() < endPosition && writer.hasWindow() &&
            (takeFirst() || !records.isOvertaking && mover.step()))
        {
            count++;
        }
        records.release();
        hasTimers = !queue.isEmpty();
        nextNs = count > 0 ? nowNs : nextNs;
        return count;
    }

    /** Read the clock, and bring the log and the queue up to it; a negative result is that of the writer. */
    private long advance()
    {
        if (!hasBegun)
        {
            if (!isTableComplete())
            {
                return RecordWriter.NOT_READY;
            }
            hasBegun = true;
            clock.begin(table, ticks.hasServices());
            records.begin(table);
            beginAtCursor(!table.isEmpty());
        }
        else if ((records.isOvertaking || queue.hasGap()) && resultCount != log.repairs().resultCount())
        {
            beginAtCursor(true);
        }

        clock.read();
        queue.refill(clock.timeMs(), writer.appendPosition());
        return records.markClock();
    }

    /** Until then the table may lack records of the last term. */
    private boolean isTableComplete()
    {
        return positions.commit().get() >= positions.term().readyPosition();
    }

    private void beginAtCursor(final boolean mayHaveTimers)
    {
        resultCount = log.repairs().resultCount();
        overtakeMs = Long.MAX_VALUE;
        recallCount = 0;
        countedRecalls = 0;
        records.rewind();
        queue.begin(records.cursor, mayHaveTimers);
    }

    /** A repair holds the cursor; returns whether the timers have waited long enough to continue without it. */
    private boolean mayOvertake()
    {
        overtakeMs = Math.min(overtakeMs, clock.timeMs() + REPAIR_WAIT_MS);
        records.isOvertaking |= clock.timeMs() >= overtakeMs;
        return records.isOvertaking;
    }

    private static long ownerId(final User user, final boolean isRecall)
    {
        return isRecall ? ~user.id() : user.id();
    }

    private static long lengthOwnerId(final User user)
    {
        return user.id() ^ 1;
    }

    ErrorCode quotaStatus(final BrokerEvent send, final boolean isRecall)
    {
        if (isWithinQuota(send.session.user, isRecall))
        {
            return ErrorCode.OK;
        }

        send.session.onRefusal("send-delayed", topics.nameOf(send.topicId), null, ErrorCode.QUOTA_EXCEEDED);
        return ErrorCode.QUOTA_EXCEEDED;
    }

    /** Deliver or drop the first timer; returns false if it is not due, or the log has no room. */
    private boolean takeFirst()
    {
        if (queue.hasGap() && !mayOvertake())
        {
            return false;
        }

        final TimerKey first = queue.peek(clock.timeMs());
        if (recallCount > 0 && (null == first ? queue.nextDueMs() > recalled.dueMs : recalled.isBefore(first)))
        {
            // They name no message that waits.
            return drop(recalled, null);
        }

        if (null == first || records.waits(first) && !isEnded(first))
        {
            return false;
        }
        queue.removeFirst();
        overtakeMs = Long.MAX_VALUE;
        return true;
    }

    private boolean isEnded(final TimerKey first)
    {
        final int result = queue.mayLackRecall(first) ?
            RecordLoader.REPAIRING : records.read(load, first.position(), queue.isPrefetched(first));
        if (RecordLoader.mayReturn(result))
        {
            return mayOvertake() && drop(first, null);
        }
        if (RecordLoader.LOADED != result && RecordLoader.LOST != result)
        {
            return false;
        }

        final RecordView timer = RecordLoader.LOADED == result ? records.timer() : null;
        if (first.isRecall())
        {
            takeRecall(first, timer);
            return true;
        }

        if (null == timer || TimerRecords.isRemnant(timer) ||
            recallCount > 0 && (recalledTopics.contains(ANY_TOPIC) || recalledTopics.contains(timer.topicId())))
        {
            return drop(first, timer);
        }

        final Topic topic = topics.byId(timer.topicId());
        if (null == topic)
        {
            // The topic of a group's first retry may not be committed yet.
            return timer.topicId() <= topics.lastId() && drop(first, null);
        }
        return records.deliver(first, topic.queueForWaiting(timer.queueId())) > 0;
    }

    /** @param timer null if the record of the recall is lost. */
    private void takeRecall(final TimerKey first, final RecordView timer)
    {
        if (0 == recallCount)
        {
            recalledTopics.clear();
        }

        recalledTopics.add(null == timer ? ANY_TOPIC : TimerRecords.recalledTopicId(timer));
        recalled.setAfter(first.dueMs, first.order);
        recallCount++;
        countedRecalls += null != timer && TimerRecords.isSurplus(timer) ? 0 : 1;
    }

    private boolean drop(final TimerKey message, final RecordView timer)
    {
        final boolean isDropped = records.drop(message, timer, countedRecalls) > 0;
        recallCount = isDropped ? 0 : recallCount;
        countedRecalls = isDropped ? 0 : countedRecalls;
        return isDropped;
    }
}
