package io.perigee.broker.delivery.log;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullAccess;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.state.Term;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import io.perigee.protocol.PullLogDecoder;
import org.agrona.concurrent.status.AtomicCounter;

/** Turns a PullLog frame into a pull session that has a start, or ends at once. Part of delivery. */
public final class LogPullAdapter
{
    private static final long EARLIEST = -1;
    private static final long LATEST = -2;
    private static final long SAME_LOG = Long.MAX_VALUE;

    private final TopicTable topics;
    private final CommitLog log;
    private final Position dispatch;
    private final AtomicCounter quotaHits;

    public LogPullAdapter(final BrokerContext ctx, final TopicTable topics, final CommitLog log)
    {
        this.topics = topics;
        this.log = log;
        this.dispatch = ctx.positions().dispatch();
        this.quotaHits = ctx.counters().quotaHits();
    }

    PullSession open(
        final DeliverySession session, final PullLogDecoder frame, final LogOrderReader reader, final long nowNs)
    {
        final PullSession pull = new PullSession(session, frame.pullId(), Long.MAX_VALUE, frame.creditLimitBytes());
        final LogSource source = new LogSource(pull, reader, nowNs);
        pull.turnTo(source);

        ErrorCode status = addTopics(source, frame.topics());
        status = ErrorCode.OK == status ? start(source, frame) : status;
        status = ErrorCode.OK == status && 0 != frame.endLogId() ? limit(source, frame) : status;
        if (ErrorCode.OK == status)
        {
            source.listTopics();
        }
        if (ErrorCode.OK != status)
        {
            pull.end(status);
        }
        return pull;
    }

    private ErrorCode addTopics(final LogSource source, final PullLogDecoder.TopicsDecoder rows)
    {
        if (0 == rows.count() || rows.count() > FilterLimits.MAX_LOG_ORDER_TOPICS)
        {
            return ErrorCode.REQUEST_INVALID;
        }

        final PullSession pull = source.pull;
        final DeliverySession session = pull.session();
        while (rows.hasNext())
        {
            final Topic topic = topics.byId(rows.next().topicId());
            if (null == topic)
            {
                return ErrorCode.TOPIC_NOT_FOUND;
            }
            // The rate is that of the user, so any of these applies it.
            pull.access = null == session.user ? null : new PullAccess(session, topic.name(), null, false, quotaHits);
            source.add(topic, pull.access);
        }
        return source.readStatus();
    }

    private ErrorCode start(final LogSource source, final PullLogDecoder frame)
    {
        final Term term = source.pull.session().term;
        final long minPosition = log.minPosition();
        final long endPosition = dispatch.get();
        if (EARLIEST == frame.position())
        {
            return startAt(source, minPosition, 0);
        }

        source.stream.alignedPosition = endPosition;
        if (LATEST == frame.position())
        {
            return endPosition < term.readyPosition() ? ErrorCode.OFFSET_NOT_AVAILABLE :
                endPosition <= minPosition ? startAt(source, minPosition, 0) :
                startAt(source, endPosition - RecordLayout.ALIGNMENT, LogSource.ANY_TERM);
        }

        if (LogSource.ANY_TERM == frame.term())
        {
            return startAtBound(source, frame.position(), minPosition, endPosition);
        }

        source.lastSharedTerm = log.lastSharedTerm(frame.logId());
        final ErrorCode status = check(frame.logId(), frame.term(), frame.position(), term, endPosition);
        return ErrorCode.OK == status ? startAt(source, frame.position(), frame.term()) : status;
    }

    private static ErrorCode startAtBound(
        final LogSource source, final long position, final long minPosition, final long endPosition)
    {
        if (position <= minPosition)
        {
            return position < minPosition ? ErrorCode.OFFSET_TOO_SMALL : startAt(source, position, 0);
        }

        return position < endPosition ?
            startAt(source, position - 1, LogSource.ANY_TERM) : ErrorCode.OFFSET_NOT_AVAILABLE;
    }

    private ErrorCode limit(final LogSource source, final PullLogDecoder frame)
    {
        final ErrorCode status = check(
            frame.endLogId(), frame.endTerm(), frame.endPosition(), source.pull.session().term, dispatch.get());
        source.lastPosition = frame.endPosition() - (0 == frame.endTerm() ? 1 : 0);
        if (0 != frame.endTerm() && source.stream.position() < source.lastPosition)
        {
            source.lastTerm = frame.endTerm();
        }

        return ErrorCode.OFFSET_MOVED == status ? ErrorCode.PERIOD_INCOMPLETE : status;
    }

    /** Check a bookmark as far as that needs no record. */
    private ErrorCode check(
        final long logId, final long markTerm, final long position, final Term term, final long endPosition)
    {
        final boolean isAtStart = 0 == markTerm;
        if (position < 0 || markTerm < 0 || isAtStart && 0 != position % log.identity().segmentLength())
        {
            return ErrorCode.BOOKMARK_INVALID;
        }

        final long lastSharedTerm = log.lastSharedTerm(logId);
        if (0 == lastSharedTerm)
        {
            return ErrorCode.LOG_CHANGED;
        }
        if (markTerm > lastSharedTerm)
        {
            return ErrorCode.OFFSET_MOVED;
        }
        if (position < endPosition ||
            isAtStart && position == endPosition && (0 == position || SAME_LOG == lastSharedTerm))
        {
            return ErrorCode.OK;
        }

        return isPending(markTerm, position, term) ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.OFFSET_MOVED;
    }

    /** Whether a bookmark past the dispatch position may be right: another replica, or the last start, was further. */
    private boolean isPending(final long markTerm, final long position, final Term term)
    {
        return position < log.appendPosition() || term.isElected() && markTerm > term.number();
    }

    private static ErrorCode startAt(final LogSource pull, final long position, final long term)
    {
        pull.start = 0 == term ? LogSource.Start.DONE : LogSource.Start.SEARCH;
        if (0 == term && position > 0 && SAME_LOG != pull.lastSharedTerm)
        {
            pull.start = LogSource.Start.CHECK_NEXT;
        }
        pull.stream.start(position);
        pull.stream.mark(position, term);
        return ErrorCode.OK;
    }
}
