package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.WaitingSpace;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.session.User;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.TransactionOutcome;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Has the parts that the requests of transactions share. By itself it reports overdue transactions, gives them up after
 * a limit of checks if there is one, ends those whose damaged message was given up, and moves old half messages to the
 * end of the log. Part of the sequencer.
 */
public final class TransactionCoordinator implements Feature.Timed, WaitingSpace.Holder
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Transactions that one duty cycle gives up at most, and the same for moves. */
    private static final int STEP_COUNT = 64;
    /** Bytes that are copied in one duty cycle; the last message may exceed them. */
    private static final int COPY_LENGTH = 256 * 1024;

    final TransactionTable table;
    final TopicTable topics;
    final RecordWriter writer;
    final CheckSchedule schedule;
    final TransactionWriter records;
    private final TopicCoordinator topicCoordinator;
    private final TransactionCounters counters;
    private final HalfMessages halves;
    private final CommitLog log;
    private long nextNs;
    /** The result count of the log's repairs at which no open transaction was lost. */
    private long checkedResultCount;

    public TransactionCoordinator(
        final BrokerContext ctx,
        final CommitLog log,
        final RecordWriter writer,
        final TransactionTable table,
        final TopicTable topics,
        final TopicCoordinator topicCoordinator,
        final RecordLoader loader)
    {
        this.log = log;
        this.writer = writer;
        this.table = table;
        this.topics = topics;
        this.topicCoordinator = topicCoordinator;
        counters = new TransactionCounters(ctx);
        schedule = new CheckSchedule(ctx, table, counters);
        records = new TransactionWriter(writer, table, topics, loader.newMessage(), counters,
            ctx.journal().get(JournalContext.MAX_PAYLOAD_LENGTH));
        halves = new HalfMessages(
            writer, table, topics, schedule, log.logId(), ctx.get(BrokerContext.MAX_TRANSACTIONS));
    }

    public SendKind halves()
    {
        return halves;
    }

    /** For a thread that may wait. */
    public Duty reporter()
    {
        return counters;
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new TransactionEndRequest(this));
        requests.add(() -> new TransactionQueryRequest(this));
        requests.add(() -> new TransactionReadRequest(this));
    }

    @Override
    public boolean beginTerm(final long nowNs)
    {
        schedule.restart(writer.clockMs(), writer.clock().steps());
        nextNs = nowNs;
        checkedResultCount = -1;

        return true;
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return nowNs - nextNs >= 0 && table.count() > 0;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!isDue(nowNs) || !writer.hasWindow())
        {
            return 0;
        }

        final long nowMs = schedule.nowMs();
        schedule.reportOverdue(nowMs);
        endLost();
        final long limitPosition = writer.appendPosition() + COPY_LENGTH;
        final int count = giveUpUnanswered(limitPosition, nowMs) + moveOldest(limitPosition);
        nextNs = count > 0 ? nowNs : nowNs + INTERVAL_NS;

        return count;
    }

    @Override
    public long waitingLength()
    {
        return table.lengthBytes();
    }

    @Override
    public long waitingLength(final User user)
    {
        return table.lengthBytes(user.id());
    }

    private void endLost()
    {
        final long resultCount = log.repairs().resultCount();
        if (resultCount == checkedResultCount)
        {
            return;
        }

        boolean isChecked = true;
        for (final Transaction open :
            table.all().stream().filter((each) -> log.repairs().isGivenUp(each.position)).toList())
        {
            isChecked &= open.isEnding() || open.isMoving || records.endIfLost(open) >= 0;
        }
        checkedResultCount = isChecked ? resultCount : checkedResultCount;
    }

    /** They stay open while the broker has no room for the topic that gets them. */
    private int giveUpUnanswered(final long limitPosition, final long nowMs)
    {
        final List<Transaction> unanswered = schedule.unanswered(STEP_COUNT, nowMs);
        final TopicQueue queue = unanswered.isEmpty() ? null : topics.queue(
            topicCoordinator.findOrCreate(new TransactionEndRequest(this), TransactionOutcome.GIVEN_UP_TOPIC), 0);
        int count = 0;
        for (final Transaction open : unanswered)
        {
            if (null != queue && writer.appendPosition() < limitPosition && records.giveUp(open, queue) > 0)
            {
                count++;
            }
        }

        return count;
    }

    private int moveOldest(final long limitPosition)
    {
        final long keptPosition = writer.waiting().earlyMovePosition(table.lengthBytes());
        if (table.oldestPosition() >= keptPosition)
        {
            return 0;
        }

        int count = 0;
        for (final Transaction open : table.all().stream().limit(STEP_COUNT).toList())
        {
            if (open.position < keptPosition && !open.isMoving && !open.isEnding() &&
                writer.appendPosition() < limitPosition && records.move(open) > 0)
            {
                count++;
            }
        }

        return count;
    }
}
