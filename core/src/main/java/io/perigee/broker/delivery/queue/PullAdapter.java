package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullAccess;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.Term;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullDecoder;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.MAX_LONG_POLL;

/**
 * Turns a Pull frame into a pull session that knows where it starts, or why it ends at once.
 */
public final class PullAdapter
{
    private static final long EARLIEST = -1;
    private static final long LATEST = -2;
    private static final int MAX_TAGS = 64;
    /** Last shared term of the broker's own log. */
    private static final long SAME_LOG = Long.MAX_VALUE;

    private final TopicTable topics;
    private final GroupTable groups;
    private final AtomicCounter quotaHits;
    private final CommitLog log;
    private final BrokerPositions positions;
    private final QueuePulls pulls;
    private final LatencyTracer tracer;
    private final long maxLongPollNs;

    public PullAdapter(final BrokerContext ctx, final GroupTable groups, final CommitLog log, final QueuePulls pulls)
    {
        this.pulls = pulls;
        this.tracer = ctx.tracer();
        this.topics = groups.topics();
        this.groups = groups;
        this.quotaHits = ctx.counters().quotaHits();
        this.log = log;
        this.positions = ctx.positions();
        this.maxLongPollNs = ctx.get(MAX_LONG_POLL);
    }

    /**
     * Create a pull of all messages of a queue, which is ready or ends.
     *
     * @param tagCount of the frame.
     * @param isFull   whether the client has as many pulls as it may.
     */
    public QueueCursor open(
        final DeliverySession session, final PullDecoder frame, final int tagCount, final boolean isFull)
    {
        final Topic topic = topics.byId(frame.topicId());
        final TopicQueue queue = null == topic ? null : topic.queue(frame.queueId());
        final long longPollNs = Math.min(maxLongPollNs, TimeUnit.MILLISECONDS.toNanos(Math.max(1, frame.longPollMs())));
        // The leases in the log of a slave may be old ones.
        final int groupId = session.term.isFollowing() ? 0 : frame.groupId();
        final long requestedOffset = frame.queueOffset();
        final long logId = frame.logId();
        final long lastSharedTerm = 0 == logId ? SAME_LOG : log.lastSharedTerm(logId);
        final long positionTerm = frame.positionTerm();
        final long lastTerm = frame.lastTerm();
        final long readerTerm = Math.max(lastTerm, positionTerm);

        final PullSession pull = new PullSession(session, frame.pullId(), longPollNs, frame.creditLimitBytes());
        final QueueCursor cursor = new QueueCursor(pull, queue, groupId, frame.generation());
        cursor.nextOffset = requestedOffset;
        pull.turnTo(new QueueSource(cursor, pulls));
        pull.access = access(session, topic, groupId, tagCount, frame);
        pull.nextSample = tracer.dispatchedCount();

        if (tagCount > MAX_TAGS || isFull)
        {
            pull.end(isFull ? ErrorCode.LIMIT_REACHED : ErrorCode.REQUEST_INVALID);
        }
        else if (null == queue)
        {
            pull.end(null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND);
        }
        else if (ErrorCode.OK != cursor.readStatus())
        {
            pull.end(cursor.readStatus());
        }
        else if (isPending(queue, requestedOffset, session.term, SAME_LOG == lastSharedTerm ? readerTerm : 0))
        {
            pull.end(ErrorCode.OFFSET_NOT_AVAILABLE);
        }
        else
        {
            session.activity.onTopic(topic.id());
            final boolean hasRead = lastTerm > 0;
            final long passedTerm = hasRead ? lastTerm : passedTerm(positionTerm, lastSharedTerm);
            final boolean isPassed = !hasRead || SAME_LOG != lastSharedTerm;
            start(cursor, Math.min(lastSharedTerm, passedTerm), isPassed, lastSharedTerm);
        }

        return cursor;
    }

    private PullAccess access(
        final DeliverySession session,
        final Topic topic,
        final int groupId,
        final int tagCount,
        final PullDecoder frame)
    {
        if (null == session.user || null == topic)
        {
            return null;
        }

        // The decoder stands before the first tag, which a later step reads.
        final boolean isOfOwnReplies = 1 == tagCount && frame.filterId() <= 0 &&
            session.user.ownsReplies(frame.buffer().getLong(frame.limit(), PullDecoder.BYTE_ORDER));
        return new PullAccess(session, topic.name(), groups.nameOf(groupId), isOfOwnReplies, quotaHits);
    }

    /** Whether an offset past the end of a queue may be right: another replica, or the last start, was further. */
    private boolean isPending(final TopicQueue queue, final long queueOffset, final Term term, final long readerTerm)
    {
        return queueOffset > queue.consumeQueue().maxOffset() &&
            (term.isFollowing() || queueOffset <= queue.nextAppendOffset ||
            (term.isElected() ? readerTerm > term.number() : positions.dispatch().get() < log.recoveredPosition()));
    }

    /**
     * Term up to which the client has passed messages without reading them.
     *
     * @return 0 if none of them can have been taken back: its position was named or confirmed in this term.
     */
    private long passedTerm(final long positionTerm, final long lastSharedTerm)
    {
        if (SAME_LOG != lastSharedTerm)
        {
            return 0 == positionTerm ? lastSharedTerm : positionTerm;
        }

        return positionTerm < positions.term().number() ? positionTerm : 0;
    }

    private static void start(
        final QueueCursor cursor, final long lastTerm, final boolean isPassed, final long lastSharedTerm)
    {
        final PullSession pull = cursor.pull;
        final long requestedOffset = cursor.nextOffset;
        final long minOffset = cursor.entries().minOffset();
        final long maxOffset = cursor.entries().maxOffset();
        if (EARLIEST == requestedOffset)
        {
            cursor.nextOffset = minOffset;
        }
        else if (LATEST == requestedOffset)
        {
            cursor.nextOffset = maxOffset;
        }
        else if (0 == lastSharedTerm)
        {
            cursor.nextOffset = minOffset;
            pull.end(ErrorCode.LOG_CHANGED);
        }
        else if (requestedOffset < minOffset)
        {
            cursor.nextOffset = minOffset;
            pull.end(ErrorCode.OFFSET_TOO_SMALL);
        }
        else if (lastTerm > 0 && requestedOffset > minOffset)
        {
            cursor.startSearch = new StartSearch(lastTerm, isPassed);
        }
        else if (requestedOffset > maxOffset)
        {
            cursor.nextOffset = maxOffset;
            pull.end(ErrorCode.OFFSET_TOO_LARGE);
        }
        else
        {
            pull.isUnconfirmed = lastTerm > 0;
        }
    }
}
