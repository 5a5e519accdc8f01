package io.perigee.broker.delivery.sql;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;
import io.perigee.broker.watch.FilterMemory;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import io.perigee.protocol.FilterPartDecoder;
import io.perigee.protocol.FilterReplyEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.status.AtomicCounter;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Receives the SQL filters of sessions, has them compiled, and replies. It bounds their memory. Part of delivery.
 */
public final class FilterAdapter
{
    /** A shorter text counts as this long: its compiled form has a fixed part. */
    private static final int MIN_COUNTED_LENGTH = 256;

    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final FilterPartDecoder part = new FilterPartDecoder();
    private final FilterReplyEncoder reply = new FilterReplyEncoder();
    private final ArrayDeque<SessionFilter> unanswered = new ArrayDeque<>();
    /** The filters of each session that has any, by the client's ids. */
    private final Map<DeliverySession, Map<Integer, SessionFilter>> filters = new IdentityHashMap<>();
    private final FilterEvaluator evaluator;
    private final AtomicCounter filterCount;
    private final String limit;
    private final FilterMemory memory;
    private long freeLength;

    public FilterAdapter(final BrokerContext ctx, final FilterEvaluator evaluator, final FilterMemory memory)
    {
        this.memory = memory;
        this.evaluator = evaluator;
        this.filterCount = ctx.counters().filters();
        this.freeLength = ctx.get(BrokerContext.MAX_FILTERS_LENGTH);
        this.limit = "it allows " + freeLength + " bytes (perigee.broker.max.filters.length), " +
            "and less while long watch lists use their memory";
    }

    /** Returns why the session must end, or OK. */
    public ErrorCode onPart(final DeliverySession session, final DirectBuffer buffer, final int offset)
    {
        part.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final int length = part.lengthBytes();
        if (part.filterId() <= 0 || length <= 0 || length > FilterLimits.MAX_LENGTH_BYTES)
        {
            return length > FilterLimits.MAX_LENGTH_BYTES ? ErrorCode.FILTER_TOO_COMPLEX : ErrorCode.REQUEST_INVALID;
        }

        SessionFilter filter = filtersOf(session).get(part.filterId());
        if (null == filter)
        {
            // A user takes no more than it leaves free.
            if (session.refusedFilterBytes > 0 ||
                !memory.hasRoom(BrokerContext.HEAP_PER_FILTER_BYTE * countedLength(length)) ||
                countedLength(length) > freeLength - (null == session.user ? 0 : session.user.filtersLength))
            {
                return tryRefuse(session) ? ErrorCode.OK : ErrorCode.TOO_MANY_FILTERS;
            }
            filter = new SessionFilter(session, part.filterId(), length);
            filters.computeIfAbsent(session, (key) -> new Int2ObjectHashMap<>()).put(filter.id, filter);
            use(session, countedLength(length));
            filterCount.incrementRelease();
        }
        return append(filter);
    }

    /** Let a new pull read through a filter of its session, or end it. */
    public void open(final QueueCursor cursor, final QueuePulls pulls, final int filterId, final long nowNs)
    {
        final SessionFilter filter = filtersOf(cursor.pull.session()).get(filterId);
        if (null == filter || ErrorCode.OK != filter.status())
        {
            cursor.pull.end(ErrorCode.REQUEST_INVALID);
        }
        else
        {
            cursor.pull.turnTo(new SqlSource(cursor, pulls, filter, evaluator.scans, nowNs));
        }
    }

    /** Send a reply that is ready. */
    public int doWork()
    {
        return unanswered.isEmpty() || null == unanswered.peekFirst().status() ? 0 : answer(unanswered.pollFirst());
    }

    /** A session is over. Filters that wait for the evaluator count until it is done with them. */
    public void remove(final DeliverySession session)
    {
        for (final SessionFilter filter : filtersOf(session).values())
        {
            if (!filter.isReplyDue)
            {
                free(filter);
            }
        }
        filters.remove(session);
    }

    private Map<Integer, SessionFilter> filtersOf(final DeliverySession session)
    {
        return filters.getOrDefault(session, Map.of());
    }

    private ErrorCode append(final SessionFilter filter)
    {
        final int sliceLength = part.sliceLength();
        if (0 == sliceLength || sliceLength > filter.text.length - filter.receivedLength)
        {
            return ErrorCode.REQUEST_INVALID;
        }

        filter.receivedLength += part.getSlice(filter.text, filter.receivedLength, sliceLength);
        if (filter.receivedLength == filter.text.length)
        {
            filter.isReplyDue = true;
            unanswered.addLast(filter);
            evaluator.compile(filter);
        }
        return ErrorCode.OK;
    }

    private int answer(final SessionFilter filter)
    {
        final DeliverySession session = filter.session;
        if (!filtersOf(session).containsKey(filter.id))
        {
            free(filter);
            return 1;
        }

        if (!tryReply(session, filter.id, filter.status(), filter.explanation()))
        {
            unanswered.addLast(filter);
            return 0;
        }
        filter.isReplyDue = false;
        return 1;
    }

    /** Discard a part, and reply after the last one. Returns false if the link has no room for that. */
    private boolean tryRefuse(final DeliverySession session)
    {
        final int dueBytes = session.refusedFilterBytes > 0 ? session.refusedFilterBytes : part.lengthBytes();
        session.refusedFilterBytes = dueBytes - part.sliceLength();
        return session.refusedFilterBytes > 0 || tryReply(session, part.filterId(), ErrorCode.TOO_MANY_FILTERS, limit);
    }

    private boolean tryReply(
        final DeliverySession session, final int filterId, final ErrorCode status, final String text)
    {
        final byte[] explanation = text.getBytes(StandardCharsets.UTF_8);
        if (!session.tryClaim(reply, FilterReplyEncoder.explanationHeaderLength() + explanation.length))
        {
            return false;
        }

        reply.filterId(filterId)
            .status(status.status())
            .putExplanation(explanation, 0, explanation.length);
        session.commit();
        return true;
    }

    private void free(final SessionFilter filter)
    {
        use(filter.session, -countedLength(filter.text.length));
        filterCount.decrementRelease();
    }

    private void use(final DeliverySession session, final int lengthBytes)
    {
        freeLength -= lengthBytes;
        memory.use(BrokerContext.HEAP_PER_FILTER_BYTE * lengthBytes);
        if (null != session.user)
        {
            session.user.filtersLength += lengthBytes;
        }
    }

    private static int countedLength(final int lengthBytes)
    {
        return Math.max(MIN_COUNTED_LENGTH, lengthBytes);
    }
}
