package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.Bookmark;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.Period;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.watch.WatchList;

/**
 * The part of the log that a subscriber in log order reads, and the messages that it selects there. All messages of its
 * topics travel. Times are compared only until the positions decide, because a clock can step.
 */
public final class LogRange
{
    private final SubscriberTopics topics;
    /** A bookmark overrides the starts of the topics. */
    private final boolean hasStarts;
    private final boolean hasFilters;
    private final long endNs;
    /** The last start of a topic; 0 once a message has reached it. */
    private long startNs;
    private long firstPosition;
    private Bookmark end;
    private long lastPosition;
    private long lastTerm;

    public LogRange(final Subscription subscription, final SubscriberTopics topics)
    {
        this.topics = topics;
        hasStarts = null == subscription.bookmark();
        hasFilters = subscription.topics().stream().anyMatch(this::isFiltered);
        startNs = hasStarts ? subscription.topics().stream().mapToLong(TopicFilter::startNs).max().orElseThrow() : 0;
        endNs = Period.End.TIME == subscription.period().end() ? subscription.period().endNs() : Long.MAX_VALUE;
        end(subscription.period().bookmark());
    }

    /** Where to start without a bookmark: a position, or the earliest or latest one as in a {@link TopicFilter}. */
    public long firstPosition()
    {
        return firstPosition;
    }

    public void firstPosition(final long position)
    {
        firstPosition = position;
    }

    /** Null while no end is known. */
    public Bookmark end()
    {
        return end;
    }

    public void end(final Bookmark bookmark)
    {
        end = bookmark;
        lastPosition = null == end ? Long.MAX_VALUE : end.position() - (0 == end.term() ? 1 : 0);
        lastTerm = null == end || 0 == end.term() ? Long.MAX_VALUE : end.term();
    }

    /** Whether a reader has passed the end. */
    boolean endsAt(final LogProgress progress)
    {
        return progress.position() - (0 == progress.term() ? 1 : 0) >= lastPosition && !isLost(progress.term());
    }

    /** Whether a record before the end has a later term than the end, and so has replaced lost ones. */
    boolean isLost(final long term)
    {
        return term > lastTerm;
    }

    boolean endsBefore(final RecordView message, final long position)
    {
        return position > lastPosition || Long.MAX_VALUE != endNs && null == end && message.storeTimestampNs() >= endNs;
    }

    boolean selects(final RecordView message)
    {
        if (0 != startNs && message.storeTimestampNs() >= startNs)
        {
            startNs = 0;
        }
        if (0 == startNs && !hasFilters)
        {
            return true;
        }

        final TopicSubscription topic = topics.topic(message.topicId());
        final TopicFilter filter = topic.filter();

        return isInRange(filter, message) && filter.hasQueue(message.queueId()) && topic.tags().accepts(message) &&
            (null == topic.keys() || WatchList.NEVER != topic.keys().since(message)) &&
            (null == filter.condition() || filter.condition().test(message));
    }

    private boolean isInRange(final TopicFilter filter, final RecordView message)
    {
        return (0 == startNs || message.storeTimestampNs() >= filter.startNs()) &&
            (!hasStarts || message.queueOffset() >= filter.startOffset(message.queueId())) &&
            (filter.endOffset() < 0 || message.queueOffset() < filter.endOffset());
    }

    private boolean isFiltered(final TopicFilter topic)
    {
        return !topic.hasAllQueues() || !topic.tags().isEmpty() || topic.hasKeys() || null != topic.condition() ||
            topic.endOffset() >= 0 || hasStarts && (topic.startOffset() > 0 || topic.hasStartOffsets());
    }
}
