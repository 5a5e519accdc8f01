package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Bound;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.queue.BrokerStart;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueGaps;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.BrokerSession;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds out where to go on in the queues that a session reads: at the offset of the group, or else at the start.
 */
final class QueueLocator
{
    private static final int MAX_QUERIES = 128;
    /** A clock that stands still moves the start at every reading. */
    private static final int MAX_REPEATS = 3;
    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The connection returns to a master that answers within this time, which ends the session with its slave. */
    private static final long MASTER_WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    /** After this time, a queue that waits for another broker of its topic reports that. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);

    private final SessionPair sessions;
    private final boolean hasEnd;
    private final BrokerSession session;
    private final RequestProxy requests;
    private final SubscriptionListener listener;
    private final SubscriberTopics topics;
    private final SubscriberStarts starts;
    private final MissedStarts missed;
    private final GroupMembership membership;
    private final OffsetCommits commits;
    private final QueueRefusals refusals;
    private final QueueGaps gaps;
    private final Pulls pulls;
    private final BoundCalls<QueueSubscription> pending;
    private final Map<QueueSubscription, StartSearch> searches = new HashMap<>();
    /** The starts that may follow a gap. */
    private final Map<QueueSubscription, FoundStart> unchecked = new HashMap<>();
    /** Since when a queue waits for another broker. */
    private final Map<QueueSubscription, Long> awaitingNs = new HashMap<>();
    private boolean isDue;
    private long nowNs;
    private long pauseEndNs;
    private long openedNs;

    QueueLocator(
        final SubscriberSessions sessions,
        final Subscription subscription,
        final SubscriberStarts starts,
        final MissedStarts missed,
        final QueueGaps gaps)
    {
        this.session = sessions.connection.session();
        this.requests = sessions.connection.calls().requests();
        this.pending = sessions.connection.calls().bind(this::onAnswer);
        this.listener = subscription.listener();
        this.hasEnd = subscription.period().hasEnd();
        this.sessions = sessions;
        this.topics = sessions.topics;
        this.starts = starts;
        this.missed = missed;
        this.membership = sessions.membership;
        this.commits = sessions.commits;
        this.refusals = sessions.refusals;
        this.gaps = gaps;
        this.pulls = sessions.delivery.pulls();
    }

    void onSessionOpen(final long newNowNs)
    {
        searches.clear();
        unchecked.clear();
        awaitingNs.clear();
        missed.clear();
        pauseEndNs = newNowNs;
        openedNs = newNowNs;
    }

    /** A queue may have to be located that did not before. */
    void resume()
    {
        isDue = true;
    }

    /** Returns whether each queue is located or refused. */
    boolean poll(final long newNowNs)
    {
        nowNs = newNowNs;
        if (isDue && nowNs - pauseEndNs >= 0)
        {
            isDue = false;
            for (final QueueSubscription queue : topics.queues())
            {
                if (queue.isLocationDue() && !queue.isPaused())
                {
                    isDue = true;
                    if (!queue.isLocating() &&
                        pending.size() < Math.min(MAX_QUERIES, session.handshake().maxInFlight()))
                    {
                        locate(queue);
                    }
                }
            }
        }

        return !isDue;
    }

    private void locate(final QueueSubscription queue)
    {
        final TopicSubscription topic = queue.topic();
        final BrokerStart start = TopicFilter.EARLIEST == queue.startOffset() ? null : starts.of(topic);
        final String awaited = null == start ? null : starts.awaitedBroker(topic);
        if (unchecked.containsKey(queue))
        {
            check(queue, unchecked.get(queue));
        }
        else if (null != start && start.isDenied())
        {
            refusals.refuse(queue, ErrorCode.ACCESS_DENIED, "");
        }
        else if (null != awaited)
        {
            if (hasWaitedLong(queue))
            {
                reportSilent(queue, awaited);
            }
        }
        else if (null != start && QueuePosition.UNKNOWN != start.endOffset(queue.queueId()))
        {
            onStartOffset(queue, start.endOffset(queue.queueId()), false);
        }
        else if (null == start && TopicFilter.BY_TIME != queue.startOffset())
        {
            query(queue, 0,
                TopicFilter.LATEST == queue.startOffset() ? RequestProxy.OFFSET_MAX : RequestProxy.OFFSET_MIN);
        }
        else if (null == start)
        {
            queue.isLocating(maySearch() &&
                pending.add(queue, requests.boundAtTime(topic.topicId(), queue.queueId(), topic.filter().startNs())));
        }
        else
        {
            searchStart(queue, start);
        }
    }

    /** A result waits for a later reading of the broker's clock. If the start has moved back, it is searched again. */
    private void searchStart(final QueueSubscription queue, final BrokerStart start)
    {
        final StartSearch search = searches.computeIfAbsent(queue, (key) -> new StartSearch());
        if (0 == search.reading)
        {
            search.timeMs = start.startMs();
            search(queue, search.timeMs);
        }
        else if (start.ensureCurrent(search.reading))
        {
            search.reading = 0;
            if (start.startMs() >= search.timeMs || ++search.repeats > MAX_REPEATS)
            {
                onFoundStart(queue, search.queueOffset, search.timeMs);
            }
        }
    }

    private void search(final QueueSubscription queue, final long timeMs)
    {
        final int topicId = queue.topic().topicId();
        queue.isLocating(maySearch() && pending.add(queue, isPeriodFromTime(queue) ?
            requests.boundAtTime(topicId, queue.queueId(), TimeUnit.MILLISECONDS.toNanos(timeMs)) :
            requests.offsetByTime(topicId, queue.queueId(), timeMs)));
    }

    private boolean isPeriodFromTime(final QueueSubscription queue)
    {
        return hasEnd && TopicFilter.BY_TIME == queue.startOffset();
    }

    /** Stop if retention may have removed messages of the period. */
    private boolean stopsAt(final QueueSubscription queue, final Bound bound)
    {
        final boolean isStopped = bound.isCut() && queue.isLocationDue() && !gaps.skips(queue, Gap.RETENTION);
        if (isStopped)
        {
            sessions.stopForGood(ErrorCode.PERIOD_INCOMPLETE,
                bound.explainCut(queue.topic().name(), queue.topic().filter().startNs()));
        }

        return isStopped;
    }

    private boolean maySearch()
    {
        return pending.size() < BoundSearches.MAX_RUNNING;
    }

    private void query(final QueueSubscription queue, final int groupId, final int kind)
    {
        queue.isLocating(
            pending.add(queue, requests.offsetQuery(queue.topic().topicId(), queue.queueId(), groupId, kind)));
    }

    private void onAnswer(final QueueSubscription queue, final Answer answer)
    {
        if (!answer.isLatest() || !queue.isLocating())
        {
            return;
        }

        queue.isLocating(false);
        switch (answer.status())
        {
            case OK -> onFound(queue, answer);
            case SEARCH_BUSY -> pauseEndNs = nowNs + BUSY_NS;
            case INDEX_NOT_READY, CORRUPT, TOPIC_NOT_FOUND, QUEUE_NOT_FOUND, ACCESS_DENIED ->
                refusals.refuse(queue, answer.status(), "its start was not found");
            default -> session.end(answer.status(), "the start of " + queue);
        }
    }

    /** A queue with a search for its start has had its group offset, and makes no other request. */
    private void onFound(final QueueSubscription queue, final Answer answer)
    {
        final StartSearch search = searches.get(queue);
        if (startsInShortLog(queue, answer.queueOffset()))
        {
            refusals.refuse(queue, ErrorCode.START_NEEDS_MASTER, "");
        }
        else if (null != search && answer.queueOffset() <= queue.minOffset() && awaitsMaster(answer.queueOffset()))
        {
            pauseEndNs = nowNs + BUSY_NS;
        }
        else if (null != search)
        {
            if (!isPeriodFromTime(queue) || !stopsAt(queue, Bound.of(answer)))
            {
                search.queueOffset = answer.queueOffset();
                search.reading = starts.of(queue.topic()).nextReading();
            }
        }
        else if (TopicFilter.LATEST != queue.startOffset() && awaitsMaster(answer.queueOffset()))
        {
            pauseEndNs = nowNs + BUSY_NS;
        }
        else if (TopicFilter.BY_TIME == queue.startOffset())
        {
            onFoundTime(queue, Bound.of(answer));
        }
        else
        {
            onFoundStart(queue, answer.queueOffset(), TopicFilter.EARLIEST == queue.startOffset() ? 0 : Long.MAX_VALUE);
        }
    }

    /** Only a subscriber without a group searches the time of its subscription itself. */
    private void onFoundTime(final QueueSubscription queue, final Bound bound)
    {
        final TopicSubscription topic = queue.topic();
        final boolean isCut = bound.isCut() && queue.isLocationDue();
        if (hasEnd && stopsAt(queue, bound))
        {
            return;
        }

        queue.startAtTime(hasEnd && !bound.isFinal() && queue.isLocationDue() ? topic.filter().startNs() : 0);
        onStartOffset(queue, bound.queueOffset(), hasEnd);
        if (isCut)
        {
            listener.onOffsetMoved(topic.name(), queue.queueId(), -1, bound.queueOffset(), ErrorCode.OFFSET_TOO_SMALL);
        }
    }

    private void onFoundStart(final QueueSubscription queue, final long queueOffset, final long startMs)
    {
        if (queueOffset > 0 && membership.isMember() && !queue.topic().readsLastValues() && queue.isLocationDue())
        {
            unchecked.put(queue, new FoundStart(queueOffset, startMs));
        }
        else
        {
            onStartOffset(queue, queueOffset, false);
        }
    }

    /** A reader that would skip a gap does not wait long to learn whether it has one. */
    private void check(final QueueSubscription queue, final FoundStart found)
    {
        final MissedStarts.Result result = missed.check(queue.topic(), membership.groupId(), found.startMs, nowNs);
        if (MissedStarts.Result.GAP == result)
        {
            onStartOffset(queue, 0, true);
        }
        else if (MissedStarts.Result.NO_GAP == result)
        {
            onStartOffset(queue, found.queueOffset, false);
        }
        else if (MissedStarts.Result.AWAITS_OTHER_BROKER == result && hasWaitedLong(queue))
        {
            final String silent = missed.silentBroker(queue.topic());
            if (gaps.skips(queue, Gap.RETENTION))
            {
                onStartOffset(queue, found.queueOffset, false);
            }
            else if (null == silent)
            {
                refusals.refuse(queue, ErrorCode.ROUTE_INCOMPLETE, "another broker may have earlier offsets of the " +
                    "group; check that the NameServers run");
            }
            else
            {
                reportSilent(queue, silent);
            }
        }
    }

    private boolean hasWaitedLong(final QueueSubscription queue)
    {
        return nowNs - awaitingNs.computeIfAbsent(queue, (key) -> nowNs) >= SILENCE_NS;
    }

    private void reportSilent(final QueueSubscription queue, final String broker)
    {
        refusals.refuse(queue, ErrorCode.BROKER_AWAY, "broker " + broker + " may have earlier offsets of the group; " +
            "start it, or run 'perigee cluster remove " + broker + "'");
    }

    /** The retention of a slave may have removed messages that its master still has. */
    private boolean awaitsMaster(final long startOffset)
    {
        return Connection.MASTER != session.handshake().brokerId() && startOffset > 0 &&
            nowNs - openedNs < MASTER_WAIT_NS;
    }

    /** Whether a start is the first message of a slave that reports that its master has older ones. */
    private boolean startsInShortLog(final QueueSubscription queue, final long startOffset)
    {
        final boolean isFirst = TopicFilter.EARLIEST == queue.startOffset() || startOffset <= queue.minOffset() &&
            (TopicFilter.LATEST != queue.startOffset() || searches.containsKey(queue));
        return isFirst && startOffset > 0 && session.handshake().isLogShort() &&
            Connection.MASTER != session.handshake().brokerId();
    }

    /** The broker has reported where the group is in a queue. */
    void onGroupOffset(final QueueSubscription queue, final long queueOffset, final int resetEpoch)
    {
        final long nextOffset = queue.position().nextOffset();
        final boolean isReset = queue.onGroupOffset(queueOffset, resetEpoch);
        endLocating(queue);
        commits.onGroupOffset(queue, isReset);
        if (isReset)
        {
            listener.onOffsetMoved(
                queue.topic().name(), queue.queueId(), nextOffset, queueOffset, ErrorCode.OFFSETS_RESET);
        }
        resume();
        pulls.resume();
    }

    private void endLocating(final QueueSubscription queue)
    {
        unchecked.remove(queue);
        awaitingNs.remove(queue);
        if ((ErrorCode.BROKER_AWAY == queue.refusal() || ErrorCode.ROUTE_INCOMPLETE == queue.refusal()) &&
            !queue.isLocationDue())
        {
            queue.clearRefusal();
        }
    }

    private void onStartOffset(final QueueSubscription queue, final long queueOffset, final boolean isMissed)
    {
        // The application may have moved the queue since the request.
        final boolean isStart = QueueSubscription.State.START_OFFSET_DUE == queue.state();
        searches.remove(queue);
        queue.onStartOffset(queueOffset, isMissed);
        endLocating(queue);
        pulls.resume();
        if (membership.isMember())
        {
            if (isStart)
            {
                commits.commitStart(queue);
            }
            listener.onGroupStarted(queue.topic().name(), queue.queueId(), queueOffset,
                TopicFilter.EARLIEST == queue.startOffset() ? 0 : Math.max(0, queueOffset - queue.minOffset()));
        }
    }

    private record FoundStart(long queueOffset, long startMs)
    {
    }

    private static final class StartSearch
    {
        long timeMs;
        long queueOffset;
        /** The reading that confirms the offset; 0 until that is found. */
        long reading;
        int repeats;
    }
}
