package io.perigee.broker.timer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.session.User;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.IntHashSet;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a new timer is due, and delivers the timers that are. Part of the sequencer, which calls it directly,
 * and not as one of the timed features.
 */
public final class TimerCoordinator implements Feature
{
    private static final long INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(250);
    /** Bytes that are appended in one duty cycle; the last record may exceed them. */
    private static final int LENGTH_PER_CYCLE = 256 * 1024;
    private static final int TIMERS_PER_CYCLE = 128;
    private static final long REHEARSAL_INTERVAL_MS = 500;
    private static final int ANY_TOPIC = 0;

    private final TimerTable table;
    private final TopicTable topics;
    private final RecordWriter writer;
    private final BrokerPositions positions;
    private final List<Long> levelsNs;
    private final TimerClock clock;
    private final TimerWriter records;
    private final TimerQueue queue;
    private final TimerMover mover;
    private final TimerKey key = new TimerKey();
    /** The message of the recalls that have left the queue, and that the cursor has not passed. */
    private final TimerKey recalled = new TimerKey();
    private long recallCount;
    /** The topics that those recalls are limited to, or {@link #ANY_TOPIC}. */
    private final IntHashSet recalledTopics = new IntHashSet();
    private boolean hasBegun;
    private boolean hasTimers;
    private long nextNs;
    private long rehearsedMs;

    public TimerCoordinator(
        final BrokerContext ctx,
        final CommitLog log,
        final RecordWriter writer,
        final TopicTable topics,
        final TimerTable table,
        final TimerLoader loader)
    {
        this.table = table;
        this.topics = topics;
        this.writer = writer;
        positions = ctx.positions();
        levelsNs = ctx.get(BrokerContext.DELAY_LEVELS);
        clock = new TimerClock(ctx);
        records = new TimerWriter(writer, log.newReader(), clock);
        queue = new TimerQueue(loader.maxQueueSize(), loader.load);
        mover = new TimerMover(table, topics, writer, records, queue, loader.move, log.retention()::wantedPosition);
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
    }

    @Override
    public boolean beginTerm(final long nowNs)
    {
        nextNs = nowNs;
        return true;
    }

    @Override
    public void endTerm()
    {
        hasBegun = false;
        hasTimers = false;
        recallCount = 0;
        queue.clear();
        mover.clear();
        table.usage.revert();
    }

    /**
     * Prepare the append of a timer. May append, so it is called outside a claim or a batch.
     *
     * @return 0, or why no timer can be appended now, as of {@link RecordWriter}.
     */
    public int admit()
    {
        final int admitted = writer.gate().admit(RecordType.TIMER);
        return admitted < 0 ? admitted : (int)Math.min(0, advance());
    }

    /** Why a delayed send or a recall is refused, after {@link #admit()}; OK if it is not. */
    public ErrorCode status(final BrokerEvent send)
    {
        if (Delay.RECALL != send.delayKind)
        {
            return requestedMs(send) > Delay.MAX_MS ? ErrorCode.DELAY_TOO_LONG : quotaStatus(send);
        }

        if (send.tagHash > 0 && !limitRecall(send))
        {
            send.session.onRefusal("recall", topics.nameOf(send.topicId), null, ErrorCode.ACCESS_DENIED);
            return ErrorCode.ACCESS_DENIED;
        }

        if (send.tagHash <= 0 || send.tagHash >= writer.appendPosition() ||
            send.delay > clock.timeMs() + Delay.MAX_MS + TimerQueue.WINDOW_MS ||
            !records.mayHaveTimer(send.tagHash, send.delay, send.bornTimestampMs >= 0 ? ANY_TOPIC : send.topicId))
        {
            return ErrorCode.RECALL_INVALID;
        }
        return send.delay <= clock.timeMs() ? ErrorCode.RECALL_TOO_LATE : quotaStatus(send);
    }

    /** The due time of a delayed send, or of the message of a recall, after {@link #admit()}. */
    public long dueMs(final BrokerEvent send)
    {
        return switch (send.delayKind)
        {
            case Delay.RECALL -> send.delay;
            case Delay.AT -> clock.timeMs() + requestedMs(send);
            default -> dueAfter(requestedMs(send));
        };
    }

    /** The due time for a delay, after {@link #admit()}. A part of the current millisecond has passed. */
    public long dueAfter(final long delayMs)
    {
        return clock.timeMs() + delayMs + Long.signum(delayMs);
    }

    /** The delay in the record of a timer. */
    public long delayMs(final long dueMs)
    {
        return dueMs - clock.timeMs();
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

    /** Count an appended timer for that quota. */
    public void charge(final User user, final boolean isRecall, final long dueMs)
    {
        if (null != user)
        {
            table.usage.add(ownerId(user, isRecall), dueMs, clock.timeMs());
        }
    }

    public void onTimer(final long dueMs, final long position)
    {
        hasTimers = true;
        queue.add(key.set(dueMs, position, position));
    }

    /** @param order position of the first record of the message. */
    public void onRecall(final long dueMs, final long order, final long position)
    {
        hasTimers = true;
        queue.add(key.set(dueMs, order, ~position));
    }

    /**
     * Called in every duty cycle of a follower. While the leader delivers, it loads the next timers too, so that their
     * records are in memory and the code is compiled if it is elected.
     */
    public void follow()
    {
        if (table.cursor.dueMs - rehearsedMs >= REHEARSAL_INTERVAL_MS && !table.isEmpty())
        {
            rehearsedMs = table.cursor.dueMs;
            queue.rehearse(table.cursor, positions.commit().get());
        }
    }

    /** Called in every duty cycle of a leader. */
    public boolean isDue(final long nowNs)
    {
        return (hasTimers || !table.isEmpty()) && nowNs - nextNs >= 0;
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

    /** Do a bounded amount of the work that is due, if any, and return how much. */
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
        final long endPosition = writer.appendPosition() + LENGTH_PER_CYCLE;
        int count = 0;
        while (count < TIMERS_PER_CYCLE && writer.appendPosition() < endPosition && writer.hasWindow() &&
            (takeFirst() || mover.step()))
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
            // Until then the table may lack records of the last term.
            if (positions.commit().get() < positions.term().readyPosition())
            {
                return RecordWriter.NOT_READY;
            }
            hasBegun = true;
            clock.begin(table.clockOffsetMs, table.timeMs);
            records.begin(table);
            queue.begin(table.cursor, !table.isEmpty());
        }

        clock.read();
        queue.refill(clock.timeMs(), writer.appendPosition());
        return records.markClock();
    }

    private static long ownerId(final User user, final boolean isRecall)
    {
        return isRecall ? ~user.id() : user.id();
    }

    private ErrorCode quotaStatus(final BrokerEvent send)
    {
        if (isWithinQuota(send.session.user, Delay.RECALL == send.delayKind))
        {
            return ErrorCode.OK;
        }

        send.session.onRefusal("send-delayed", topics.nameOf(send.topicId), null, ErrorCode.QUOTA_EXCEEDED);
        return ErrorCode.QUOTA_EXCEEDED;
    }

    /**
     * Limit a user's recall to the topic that it names. The message may be on the disk, so its topic is compared when
     * it is due. Returns false if the user may not write to the topic.
     */
    private boolean limitRecall(final BrokerEvent recall)
    {
        final User user = recall.session.user;
        final String topic = topics.nameOf(recall.topicId);
        // A trusted gateway asks for the limit with a negative born time.
        if (null != user || recall.bornTimestampMs < 0)
        {
            recall.bornTimestampMs = -Math.max(0, recall.topicId);
        }
        return null == user || null != topic && user.rights().mayWrite(recall.topicId, topic);
    }

    private long requestedMs(final BrokerEvent send)
    {
        return switch (send.delayKind)
        {
            case Delay.LEVEL -> levelMs(send.delay);
            case Delay.AT -> Math.max(0, send.delay - clock.wallMs());
            default -> send.delay;
        };
    }

    /** Deliver or drop the first timer; returns false if it is not due, or the log has no room. */
    private boolean takeFirst()
    {
        final TimerKey first = queue.peek(clock.timeMs());
        if (recallCount > 0 && (null == first ? queue.nextDueMs() > recalled.dueMs : recalled.isBefore(first)))
        {
            // They name no message that waits.
            return drop(recalled, null);
        }

        if (null == first || first.position() >= records.movedPosition && records.cursor.isBefore(first) &&
            !isEnded(first))
        {
            return false;
        }
        queue.removeFirst();
        return true;
    }

    private boolean isEnded(final TimerKey first)
    {
        if (first.isRecall())
        {
            if (0 == recallCount)
            {
                recalledTopics.clear();
            }

            final RecordView recall = records.read(first.position());
            recalledTopics.add(null == recall ? ANY_TOPIC : (int)Math.max(ANY_TOPIC, -recall.bornTimestampMs()));
            recalled.setAfter(first.dueMs, first.order);
            recallCount++;
            return true;
        }

        final RecordView timer = records.read(first.position());
        if (null == timer ||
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

    private boolean drop(final TimerKey message, final RecordView timer)
    {
        final boolean isDropped = records.drop(message, timer, recallCount) > 0;
        recallCount = isDropped ? 0 : recallCount;
        return isDropped;
    }
}
