package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.Term;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullDecoder;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.MAX_LONG_POLL;

/**
 * Turns a Pull frame into a pull session that knows where it starts, or why it ends at once.
 */
final class PullAdapter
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
    private final WatchAdapter watches;
    private final long maxLongPollNs;

    PullAdapter(final BrokerContext ctx, final GroupTable groups, final CommitLog log, final WatchAdapter watches)
    {
        this.watches = watches;
        this.topics = groups.topics();
        this.groups = groups;
        this.quotaHits = ctx.counters().quotaHits();
        this.log = log;
        this.positions = ctx.positions();
        this.maxLongPollNs = ctx.get(MAX_LONG_POLL);
    }

    /**
     * Create the session of a pull.
     *
     * @param session that the frame came on.
     * @param frame   that was checked.
     * @param isFull  whether the client has as many pulls as it may.
     * @return a pull that is ready or ends.
     */
    PullSession open(final DeliverySession session, final PullDecoder frame, final boolean isFull, final long nowNs)
    {
        final Topic topic = topics.byId(frame.topicId());
        final TopicQueue queue = null == topic ? null : topic.queue(frame.queueId());
        final long longPollNs = Math.min(maxLongPollNs, TimeUnit.MILLISECONDS.toNanos(Math.max(1, frame.longPollMs())));
        final long creditLimit = frame.creditLimitBytes();
        final boolean takesExcerpts = 1 == frame.takesExcerpts();
        final int filterId = frame.filterId();
        final long generation = frame.generation();
        // The leases in the log of a slave may be old ones.
        final int groupId = session.term.isFollowing() ? 0 : Math.max(0, frame.groupId());
        final long requestedOffset = frame.queueOffset();
        // Fields that an older client does not send are negative.
        final long logId = Math.max(0, frame.logId());
        final long lastSharedTerm = 0 == logId ? SAME_LOG : log.lastSharedTerm(logId);
        final long positionTerm = Math.max(0, frame.positionTerm());
        final long lastTerm = frame.lastTerm();
        final long readerTerm = Math.max(lastTerm, positionTerm);
        final PullDecoder.TagHashesDecoder tags = frame.tagHashes();
        final boolean hasTooManyTags = tags.count() > MAX_TAGS;

        final PullSession pull = new PullSession(session, frame.pullId(), queue, longPollNs, groupId, generation);
        pull.creditLimit = creditLimit;
        pull.takesExcerpts = takesExcerpts;
        pull.nextOffset = requestedOffset;
        pull.access = access(session, topic, groupId, tags.count(), filterId);

        if (hasTooManyTags || isFull)
        {
            pull.end(isFull ? ErrorCode.LIMIT_REACHED : ErrorCode.REQUEST_INVALID);
        }
        else if (null == queue)
        {
            pull.end(null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND);
        }
        else if (ErrorCode.OK != pull.readStatus())
        {
            pull.end(pull.readStatus());
        }
        else if (isPending(queue, requestedOffset, session.term, SAME_LOG == lastSharedTerm ? readerTerm : 0))
        {
            pull.end(ErrorCode.OFFSET_NOT_AVAILABLE);
        }
        else
        {
            final boolean hasRead = lastTerm > 0;
            final long passedTerm = hasRead ? lastTerm : passedTerm(positionTerm, lastSharedTerm);
            start(pull, Math.min(lastSharedTerm, passedTerm), !hasRead || SAME_LOG != lastSharedTerm, lastSharedTerm);
            addFilter(pull, filterId, nowNs);
        }

        if (PullSession.State.READY == pull.state())
        {
            watches.select(pull, tagHashes(tags));
        }
        session.nextWatch = null;

        return pull;
    }

    private PullAccess access(
        final DeliverySession session, final Topic topic, final int groupId, final int tagCount, final int filterId)
    {
        return null == session.user || null == topic ? null : new PullAccess(
            session, topic.name(), groups.nameOf(groupId), 1 == tagCount && filterId <= 0, quotaHits);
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
        final PullSession pull, final long lastTerm, final boolean isPassed, final long lastSharedTerm)
    {
        final long requestedOffset = pull.nextOffset;
        final long minOffset = pull.queue().consumeQueue().minOffset();
        final long maxOffset = pull.queue().consumeQueue().maxOffset();
        if (EARLIEST == requestedOffset)
        {
            pull.nextOffset = minOffset;
        }
        else if (LATEST == requestedOffset)
        {
            pull.nextOffset = maxOffset;
        }
        else if (0 == lastSharedTerm)
        {
            pull.nextOffset = minOffset;
            pull.end(ErrorCode.LOG_CHANGED);
        }
        else if (requestedOffset < minOffset)
        {
            pull.nextOffset = minOffset;
            pull.end(ErrorCode.OFFSET_TOO_SMALL);
        }
        else if (lastTerm > 0 && requestedOffset > minOffset)
        {
            pull.startSearch = new StartSearch(lastTerm, isPassed);
        }
        else if (requestedOffset > maxOffset)
        {
            pull.nextOffset = maxOffset;
            pull.end(ErrorCode.OFFSET_TOO_LARGE);
        }
        else
        {
            pull.isUnconfirmed = lastTerm > 0;
        }
    }

    /** An id that is not more than 0 stands for none. */
    private static void addFilter(final PullSession pull, final int filterId, final long nowNs)
    {
        if (filterId <= 0 || PullSession.State.READY != pull.state())
        {
            return;
        }

        final SessionFilter filter = pull.session().filters.get(filterId);
        if (null == filter || ErrorCode.OK != filter.status())
        {
            pull.end(ErrorCode.REQUEST_INVALID);
        }
        else
        {
            pull.scan = new FilterScan(filter, pull.nextOffset, nowNs);
        }
    }

    /** Null for all tags. No message has a hash of more than 32 bits. */
    private static IntHashSet tagHashes(final PullDecoder.TagHashesDecoder tags)
    {
        final IntHashSet hashes = 0 == tags.count() ? null : new IntHashSet();
        while (tags.hasNext())
        {
            final long hash = tags.next().tagHash();
            if ((int)hash == hash)
            {
                hashes.add((int)hash);
            }
        }

        return hashes;
    }
}
