package io.perigee.broker.feed;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.FeedState;

import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * Ends the open feeds that have no session. Part of the sequencer. An instance has these steps:
 * <ol>
 * <li>Its {@link FeedRequest} ends the former instance, and appends the status OPEN with a new epoch.
 * <li>If its session or the term ends, it has until a deadline to resume in another session. That appends nothing, so
 *     readers notice no failover.
 * <li>At the deadline it is LOST, and at once if it has left its session. Only its own request makes it CLOSED.
 * <li>A lost instance that resumes is OPEN again, unless another one has started.
 * </ol>
 */
public final class FeedCoordinator implements Feature.Timed
{
    private static final int STATUSES_PER_CYCLE = 64;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    final FeedTable table;
    final TopicTable topics;
    final RecordWriter writer;
    final StatusWriter statuses;
    /** The open feeds without a session, the earliest deadline first. */
    private final PriorityQueue<Feed> detached =
        new PriorityQueue<>((first, second) -> Long.signum(first.deadlineNs - second.deadlineNs));

    public FeedCoordinator(
        final RecordWriter writer,
        final UncommittedMetadata uncommitted,
        final FeedTable table,
        final TopicTable topics,
        final TopicCoordinator topicCoordinator,
        final LastValueKeys lastValues)
    {
        this.writer = writer;
        this.table = table;
        this.topics = topics;
        statuses = new StatusWriter(writer, uncommitted, topics, topicCoordinator, lastValues, table);
        topicCoordinator.feedsTopic(() -> statuses.hasTopic() || statuses.createTopic(new FeedRequest(this)));
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new FeedRequest(this));
        requests.add(() -> new FeedQueryRequest(table));
    }

    /** An instance can take one timeout to give the former leader up, so it gets two. */
    @Override
    public boolean beginTerm(final long nowNs)
    {
        endTerm();
        table.all().stream().filter((feed) -> FeedState.OPEN == feed.status.state()).forEach((feed) ->
            detach(feed, nowNs + 2 * TimeUnit.MILLISECONDS.toNanos(feed.status.timeoutMs())));
        return true;
    }

    @Override
    public void endTerm()
    {
        detached.clear();
        table.all().forEach((feed) -> feed.session = null);
    }

    @Override
    public void onSessionEnd(final ClientSession session)
    {
        if (session.hasFeed)
        {
            table.all().stream().filter((feed) -> session == feed.session)
                .forEach((feed) -> detach(feed, session.leaseEndNs));
        }
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return !detached.isEmpty() && nowNs - detached.peek().deadlineNs >= 0;
    }

    @Override
    public int perform(final long nowNs)
    {
        int count = 0;
        while (count < STATUSES_PER_CYCLE && isDue(nowNs) && writer.hasWindow())
        {
            if (end(detached.peek(), FeedState.LOST) >= 0)
            {
                count++;
            }
            else
            {
                detach(detached.poll(), nowNs + RETRY_NS);
            }
        }
        return count;
    }

    /** Let a session send for an open feed. */
    void attach(final Feed feed, final ClientSession session)
    {
        if (null == feed.session)
        {
            detached.remove(feed);
        }
        feed.session = session;
        feed.isHeld = false;
        session.hasFeed = true;
    }

    /** Append the end of an open feed's instance, with the result of the writer. */
    long end(final Feed feed, final FeedState state)
    {
        final long end = statuses.append(feed, feed.status.to(state, writer.storeTimestampMs()));
        if (end >= 0)
        {
            detached.remove(feed);
            feed.session = null;
        }
        return end;
    }

    private void detach(final Feed feed, final long deadlineNs)
    {
        feed.session = null;
        feed.deadlineNs = deadlineNs;
        detached.add(feed);
    }
}
