package io.perigee.broker;

import io.perigee.broker.append.AppendBudget;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.feed.Feed;
import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.FailedMessageCounts;
import io.perigee.broker.group.Group;
import io.perigee.broker.lastvalue.TopicKeys;
import io.perigee.broker.latency.Stage;
import io.perigee.broker.latency.StageHistogram;
import io.perigee.broker.status.ReaderGaps;
import io.perigee.broker.timer.TimerCoordinator;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.Staleness;
import io.perigee.protocol.access.SystemTopics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;

/**
 * Reads the state of topics, groups and stages from outside the agents, none of which takes part or waits. Each value
 * is recent, but two values are not of the same moment. For one thread at a time, and only until the broker is closed.
 */
public final class BrokerMonitor
{
    /** Stands for all queues of a topic. */
    public static final int ALL_QUEUES = -1;

    private static final long UNKNOWN = -1;
    /** Time for reading store times from the disk in one pass; the next pass continues. */
    private static final long READ_TIME_NS = TimeUnit.SECONDS.toNanos(2);

    private final BrokerContext ctx;
    private final BrokerRole role;
    private final Tables tables;
    private final TimerCoordinator timers;
    private final ServiceMonitor services;
    private final ReaderGaps gaps;
    private final CommitLog log;
    private final AppendBudget space;
    private final LogReader reader;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    /** Of a pass over the lagging queues: time that is left, queues so far, and the first one that may be read. */
    private long remainingNs;
    private int laggingCount;
    private int firstToRead;

    /** Receives one value after the other. */
    @FunctionalInterface
    public interface Rows
    {
        /**
         * @param group null for a value of a topic or queue.
         */
        void add(String group, String topic, int queueId, long value);
    }

    @FunctionalInterface
    private interface OffsetValue
    {
        long of(CommittedOffset offset, ConsumeQueue queue);
    }

    BrokerMonitor(
        final BrokerContext ctx,
        final BrokerRole role,
        final Tables tables,
        final Features features,
        final CommitLog log,
        final AppendBudget space)
    {
        this.ctx = ctx;
        this.role = role;
        this.tables = tables;
        this.timers = features.timers;
        this.services = features.services;
        this.gaps = features.gaps;
        this.log = log;
        this.space = space;
        this.reader = log.newReader();
    }

    public StageHistogram histogram(final Stage stage)
    {
        return ctx.tracer().histogram(stage);
    }

    /** Whether the broker is a master, or the leader of its group. */
    public boolean isLeading()
    {
        return role.canLead() && !ctx.positions().term().isFollowing();
    }

    /** Why readers of this replica may be missing new messages; null if it is current. */
    public String staleReason()
    {
        final Staleness staleness = ctx.replica().staleness(ctx.nanoClock().nanoTime());
        return Staleness.NONE == staleness ? null : "this replica " + staleness.predicate();
    }

    /** Whether this Raft member lacks records of its leader. */
    public boolean isCatchingUp()
    {
        return ctx.replica().isCatchingUp;
    }

    /** Whether the log lacks old messages that the master or leader keeps. */
    public boolean isLogShort()
    {
        return ctx.replica().isLogShort;
    }

    /** Whether retention waits for the snapshot of a service. */
    public boolean isHeldByService()
    {
        return ctx.replica().isHeldByService;
    }

    /** Whether a damaged record waits for an absent replica, or for the restore of its file. */
    public boolean awaitsRepair()
    {
        return ctx.replica().awaitsRepair;
    }

    /** Whether messages are refused for lack of space, or soon will be. */
    public boolean isStorageFull()
    {
        return AppendBudget.UNLIMITED != space.messageLimit();
    }

    /** Version of the records in the log. */
    public int recordVersion()
    {
        return ctx.versions().committed();
    }

    /** Highest version of the records that this broker supports. */
    public int supportedRecordVersion()
    {
        return ctx.versions().format().version();
    }

    /** Bytes from the start of the log to its end. */
    public long logLengthBytes()
    {
        return ctx.positions().append().get() - log.minPosition();
    }

    /** Since the start, because the disk was nearly full. */
    public long earlyRemovedSegments()
    {
        return log.retention().earlyCount();
    }

    /** For each topic the messages that were ever stored. */
    public void storedMessages(final Rows rows)
    {
        addTopics(rows, (queue) -> queue.consumeQueue().maxOffset());
    }

    /** For each topic the messages that were sent to consumers since the start. */
    public void sentMessages(final Rows rows)
    {
        addTopics(rows, (queue) -> queue.sentMessages);
    }

    /** For each topic that keeps last values the keys that have one. */
    public void lastValueKeys(final Rows rows)
    {
        addLastValues(rows, TopicKeys::count);
    }

    /** For the same topics the most keys. */
    public void lastValueMaxKeys(final Rows rows)
    {
        addLastValues(rows, (keys) -> keys.limits().maxKeys());
    }

    /** For each queue in which a group has committed an offset, that offset. */
    public void groupOffsets(final Rows rows)
    {
        addOffsets(rows, (offset, queue) -> offset.currentOffset());
    }

    /** For the same queues the messages that the group has not consumed. */
    public void lagMessages(final Rows rows)
    {
        addOffsets(rows, (offset, queue) ->
        {
            final long nextOffset = nextOffset(offset, queue);
            return Math.max(0, queue.maxOffset() - nextOffset);
        });
    }

    /**
     * For the same queues the age of the oldest such message. If it cannot be read now, the age is that of the last one
     * that was read, which is too high; without one the queue is omitted.
     */
    public void lagMs(final Rows rows)
    {
        remainingNs = READ_TIME_NS;
        laggingCount = 0;
        addOffsets(rows, this::ageMs);
        firstToRead = remainingNs > 0 ? 0 : firstToRead;
    }

    /** For each group with offsets the messages after them that retention has removed. They are not part of its lag. */
    public void expiredMessages(final ObjLongConsumer<String> rows)
    {
        final Map<String, Long> sums = new TreeMap<>();
        addOffsets((group, topic, queueId, count) -> sums.merge(group, count, Long::sum),
            (offset, queue) -> Math.max(0, queue.minOffset() - offset.currentOffset()));
        sums.forEach(rows::accept);
    }

    public ReaderGaps readerGaps()
    {
        return gaps;
    }

    /** For each group the dead letters that retention has removed before they were resent. */
    public void expiredDeadLetters(final ObjLongConsumer<String> rows)
    {
        addGroups(rows, FailedMessageCounts.DEAD_LETTER_TOPIC_PREFIX, FailedMessageCounts::expiredDeadLetters);
    }

    /** For each group the messages that wait for a retry. */
    public void waitingRetries(final ObjLongConsumer<String> rows)
    {
        addGroups(rows, FailedMessageCounts.RETRY_TOPIC_PREFIX,
            (group, topic) -> FailedMessageCounts.waitingRetries(tables::waiting, group, topic));
    }

    /** Delayed messages and retries that are not due yet, without the recalled ones. */
    public long delayedMessages()
    {
        return tables.waiting();
    }

    /**
     * When the next retry or delayed message needs work, by the monotonic clock and {@link BrokerContext#SKIPPED_TIME};
     * the largest number without one, and possibly the smallest for work that is due. Only for the thread that invokes
     * the agents.
     */
    public long nextTimerMs()
    {
        return Math.min(tables.oldRetries.nextDueMs(), timers.nextWorkMs());
    }

    /** None at a slave or follower, which has no instances. */
    public List<ServiceMonitor.State> services()
    {
        return isLeading() ? services.read() : List.of();
    }

    /** None at a slave or follower, so that each feed has one series. */
    public void feeds(final Feed.Rows rows)
    {
        if (isLeading())
        {
            tables.feeds.forEach(rows);
        }
    }

    public int openTransactions()
    {
        return tables.transactions.count();
    }

    /** Of the open transaction whose half message is the first in the log; 0 without one. */
    public long transactionAgeMs()
    {
        return tables.transactions.oldestAgeMs(TimeUnit.NANOSECONDS.toMillis(
            ctx.nanoClock().nanoTime() + ctx.get(BrokerContext.SKIPPED_TIME).getAsLong()));
    }

    /** When the next check of a transaction is due, in the manner of {@link #nextTimerMs()}. */
    public long nextCheckMs()
    {
        return tables.transactions.nextDueMs(TimeUnit.NANOSECONDS.toMillis(
            ctx.nanoClock().nanoTime() + ctx.get(BrokerContext.SKIPPED_TIME).getAsLong()));
    }

    /** For each group the dead letters that were not resent. */
    public void deadLetters(final ObjLongConsumer<String> rows)
    {
        addGroups(rows, FailedMessageCounts.DEAD_LETTER_TOPIC_PREFIX, FailedMessageCounts::deadLetters);
    }

    /** The value is of a group and its topic with a prefix, or null. Only the sequencer can find topics by name. */
    private void addGroups(
        final ObjLongConsumer<String> rows, final String prefix, final ToLongBiFunction<Group, Topic> value)
    {
        final Map<String, Topic> byGroup = new HashMap<>();
        for (final Topic topic : tables.topics.all())
        {
            if (topic.name().startsWith(prefix))
            {
                byGroup.put(topic.name().substring(prefix.length()), topic);
            }
        }
        for (final Group group : tables.groups.shared())
        {
            if (!SystemTopics.GATEWAY.equals(group.name()))
            {
                rows.accept(group.name(), value.applyAsLong(group, byGroup.get(group.name())));
            }
        }
    }

    private void addLastValues(final Rows rows, final ToLongFunction<TopicKeys> value)
    {
        for (final Topic topic : tables.topics.all())
        {
            final TopicKeys keys = tables.lastValues.topic(topic.id());
            if (null != keys)
            {
                rows.add(null, topic.name(), ALL_QUEUES, value.applyAsLong(keys));
            }
        }
    }

    private void addTopics(final Rows rows, final ToLongFunction<TopicQueue> value)
    {
        for (final Topic topic : tables.topics.all())
        {
            if (topic.name().startsWith(SystemTopics.WARM_UP_PREFIX))
            {
                continue;
            }
            long sum = 0;
            for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
            {
                sum += value.applyAsLong(topic.queue(queueId));
            }
            rows.add(null, topic.name(), ALL_QUEUES, sum);
        }
    }

    private void addOffsets(final Rows rows, final OffsetValue function)
    {
        for (final Group group : tables.groups.shared())
        {
            for (final CommittedOffset offset : group.sharedOffsets())
            {
                final Topic topic = tables.topics.byId(offset.topicId());
                final TopicQueue queue = null == topic ? null : topic.queue(offset.queueId());
                final long value = null == queue || Group.NO_OFFSET == offset.currentOffset() ||
                    FailedMessageCounts.isResendMark(group, topic, offset) ?
                    UNKNOWN : function.of(offset, queue.consumeQueue());
                if (UNKNOWN != value)
                {
                    rows.add(group.name(), topic.name(), offset.queueId(), value);
                }
            }
        }
    }

    private long ageMs(final CommittedOffset offset, final ConsumeQueue queue)
    {
        final long queueOffset = nextOffset(offset, queue);
        if (queueOffset >= queue.maxOffset())
        {
            offset.datedOffset = Group.NO_OFFSET;
            return 0;
        }
        if (laggingCount++ >= firstToRead && remainingNs > 0 && queueOffset != offset.datedOffset)
        {
            final long startNs = ctx.nanoClock().nanoTime();
            date(offset, queue, queueOffset);
            remainingNs -= ctx.nanoClock().nanoTime() - startNs;
            firstToRead = laggingCount;
        }

        return Group.NO_OFFSET == offset.datedOffset ?
            UNKNOWN : Math.max(0, ctx.epochClock().time() - offset.datedTimestampMs);
    }

    private void date(final CommittedOffset offset, final ConsumeQueue queue, final long queueOffset)
    {
        try
        {
            if (ConsumeQueue.FOUND == queue.read(queueOffset, entry) && !entry.isLost() &&
                reader.verifiedAt(entry.recordPosition()) > 0)
            {
                offset.datedOffset = queueOffset;
                offset.datedTimestampMs = RecordLayout.storeTimestampMs(reader.buffer(), reader.offset());
            }
        }
        finally
        {
            // The caller may wait for its client next, and must not keep a removed segment on the disk.
            reader.release();
        }
    }

    private static long nextOffset(final CommittedOffset offset, final ConsumeQueue queue)
    {
        return Math.max(queue.minOffset(), offset.currentOffset());
    }
}
