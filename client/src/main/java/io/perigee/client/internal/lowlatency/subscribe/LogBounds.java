package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.Bookmark;
import io.perigee.client.internal.lowlatency.session.Bound;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogRange;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.Period;

import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the positions at which a subscriber in log order starts and ends: the first and the last among those of its
 * topics. Each session searches again, because the log may have changed, except for the latest position.
 */
final class LogBounds
{
    private final Connection connection;
    private final TopicSubscription[] topics;
    private final Period period;
    private final LogRange range;
    private final Consumer<String> cuts;
    private final BoundSearches searches;
    private long lastPosition;
    private int openEnds;

    /** @param cuts gets the explanation if retention may have removed messages after the start. */
    LogBounds(final SessionPair sessions, final Period period, final LogRange range, final Consumer<String> cuts)
    {
        this.connection = sessions.connection;
        this.topics = sessions.topics.topics();
        this.period = period;
        this.range = range;
        this.cuts = cuts;
        searches = new BoundSearches(connection);
    }

    /** The session has described the topics. */
    void begin(final boolean needsStart, final long nowNs)
    {
        searches.clear(nowNs);
        if (needsStart)
        {
            beginStart();
        }
        if (Period.End.TIME == period.end() || Period.End.OFFSET == period.end() ||
            Period.End.LATEST == period.end() && null == range.end())
        {
            range.end(null);
            lastPosition = -1;
            openEnds = 0;
            Stream.of(topics).forEach(this::beginEnd);
        }
    }

    /** Returns whether the log may be read. */
    boolean poll(final long nowNs)
    {
        searches.poll(nowNs);
        return searches.areAnswered();
    }

    /** A period needs no record before its first message, so it searches even for the earliest one. */
    private void beginStart()
    {
        final boolean isLatest = Stream.of(topics).anyMatch((it) -> TopicFilter.LATEST == it.filter().startOffset());
        final boolean isSearched = period.hasEnd() || Stream.of(topics).map(TopicSubscription::filter)
            .anyMatch((filter) -> TopicFilter.EARLIEST != filter.startOffset() || filter.hasStartOffsets());
        range.firstPosition(isLatest ? TopicFilter.LATEST : isSearched ? Long.MAX_VALUE : TopicFilter.EARLIEST);
        if (isSearched && !isLatest)
        {
            Stream.of(topics).forEach(this::beginStart);
        }
    }

    private void beginStart(final TopicSubscription topic)
    {
        final TopicFilter filter = topic.filter();
        for (final int queueId : queueIds(topic, filter.hasStartOffsets()))
        {
            final long offset = Bound.ALL_QUEUES == queueId ? filter.startOffset() : filter.startOffset(queueId);
            searches.add(topic.name(), (out) -> TopicFilter.BY_TIME == offset ?
                out.boundAtTime(topic.topicId(), queueId, filter.startNs()) :
                out.boundAtOffset(topic.topicId(), queueId, Math.max(0, offset)), (bound) ->
                {
                    range.firstPosition(Math.min(range.firstPosition(), bound.firstPosition()));
                    if (bound.isCut() && TopicFilter.EARLIEST != offset)
                    {
                        cuts.accept(bound.explainCut(topic.name(), filter.startNs()));
                    }
                    return true;
                });
        }
    }

    private void beginEnd(final TopicSubscription topic)
    {
        final boolean isAtOffset = Period.End.OFFSET == period.end();
        for (final int queueId : queueIds(topic, isAtOffset))
        {
            openEnds++;
            searches.add(topic.name(), (out) -> Period.End.TIME == period.end() ?
                out.boundAtTime(topic.topicId(), queueId, period.endNs()) :
                out.boundAtOffset(topic.topicId(), queueId, isAtOffset ? topic.filter().endOffset() : Bound.LATEST),
                this::onEnd);
        }
    }

    private boolean onEnd(final Bound bound)
    {
        lastPosition = bound.isFinal() ? Math.max(lastPosition, bound.lastPosition()) : lastPosition;
        if (bound.isFinal() && 0 == --openEnds)
        {
            range.end(new Bookmark(connection.session().handshake().logId(),
                lastPosition < 0 ? 0 : connection.session().handshake().term(), Math.max(0, lastPosition), 0));
        }

        return bound.isFinal();
    }

    private static int[] queueIds(final TopicSubscription topic, final boolean needsEach)
    {
        return needsEach || !topic.filter().hasAllQueues() ? topic.queueIds() : new int[]{Bound.ALL_QUEUES};
    }
}
