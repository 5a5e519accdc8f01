package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.internal.lowlatency.session.Bound;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.Period;
import io.perigee.protocol.ErrorCode;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the offset at which each queue of a subscriber ends. A time is searched in each session, because the log may
 * have changed. The latest offset is found once, and later sessions check that the queue still has it.
 */
final class QueueEnds
{
    /** The topics whose latest offsets are known. A queue that they gain has no message of the period. */
    private final Set<TopicSubscription> limited = new HashSet<>();
    private final SessionPair sessions;
    private final Period period;
    private final Pulls pulls;
    private final BoundSearches searches;
    private boolean areFound;

    QueueEnds(final SessionPair sessions, final Period period, final Pulls pulls)
    {
        this.sessions = sessions;
        this.period = period;
        this.pulls = pulls;
        searches = new BoundSearches(sessions.connection);
    }

    /** The session has described the topics. */
    void begin(final long nowNs)
    {
        searches.clear(nowNs);
        areFound = false;
        for (final QueueSubscription queue : sessions.topics.queues())
        {
            if (period.hasEnd() && queue.topic().readsLastValues())
            {
                queue.endAfterSnapshot();
            }
            else if (period.hasEnd() && !queue.isAtEnd())
            {
                begin(queue);
            }
        }
    }

    /** The broker has described a topic, which may have lost queues. */
    void onDescribed(final TopicSubscription topic)
    {
        if (period.hasEnd() && topic.hasCutQueue())
        {
            sessions.stopForGood(ErrorCode.PERIOD_INCOMPLETE,
                "topic '" + topic.name() + "' or a queue of it was removed before it was read to the end");
        }
    }

    /** Returns whether the queues may be read. */
    boolean poll(final long nowNs)
    {
        searches.poll(nowNs);
        if (!areFound && searches.areDone())
        {
            areFound = true;
            Stream.of(sessions.topics.topics()).filter(TopicSubscription::isDescribed).forEach(limited::add);
        }

        return searches.areAnswered();
    }

    /** Whether a queue that a topic gains before {@link #areFound} can have messages of the period. */
    boolean includeNewQueues()
    {
        return Period.End.TIME == period.end();
    }

    /** Whether this session knows the end of each queue. */
    boolean areFound()
    {
        return areFound;
    }

    private void begin(final QueueSubscription queue)
    {
        final TopicSubscription topic = queue.topic();
        if (Period.End.OFFSET == period.end())
        {
            queue.endAt(topic.filter().endOffset());
        }
        else if (Period.End.TIME == period.end())
        {
            queue.endAtTime(period.endNs());
            searches.add(topic.name(), (out) -> out.boundAtTime(topic.topicId(), queue.queueId(), period.endNs()),
                (bound) -> bound.isFinal() && onEnd(queue, bound));
        }
        else if (Bound.LATEST == queue.endOffset() && limited.contains(topic))
        {
            queue.endAt(0);
        }
        else
        {
            searches.add(topic.name(), (out) -> out.boundAtOffset(topic.topicId(), queue.queueId(), queue.endOffset()),
                (bound) -> Bound.LATEST == queue.endOffset() ?
                bound.isFinal() && onEnd(queue, bound) : check(queue, bound));
        }
    }

    private boolean onEnd(final QueueSubscription queue, final Bound bound)
    {
        queue.endAt(bound.queueOffset());
        queue.maxOffset(Math.max(queue.maxOffset(), bound.queueOffset()));
        pulls.onEndFound(queue);

        return true;
    }

    /** Any other replica may only be late. */
    private boolean check(final QueueSubscription queue, final Bound bound)
    {
        if (!bound.isFinal() && sessions.connection.broker().isMaster())
        {
            sessions.stopForGood(ErrorCode.PERIOD_INCOMPLETE, "queue " + queue.queueId() + " of '" +
                queue.topic().name() + "' has lost the offsets " + bound.queueOffset() + " to " +
                (queue.endOffset() - 1));
        }

        return true;
    }
}
