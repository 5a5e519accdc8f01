package io.perigee.broker.delivery.pull;

import io.perigee.broker.session.Session;
import io.perigee.broker.topic.TopicTable;
import io.perigee.broker.watch.SessionList;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.Link;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A client's session on the delivery lane. Owned by the delivery agent.
 */
public final class DeliverySession extends Session
{
    /** Keeps the sum of a client's sessions from overflowing. */
    private static final long MAX_STOPPED_LAG = 1L << 48;

    /** The pulls that have not ended, by the client's ids. */
    public final Long2ObjectHashMap<PullSession> pulls = new Long2ObjectHashMap<>();
    /** Those of them that wait for a turn of catch-up work. */
    final LatePulls late = new LatePulls();
    final LongRecordTurns longRecords = new LongRecordTurns();
    /** The watch lists, by the client's ids. */
    public final Int2ObjectHashMap<SessionList> lists = new Int2ObjectHashMap<>();
    /** The list that is being defined or changed, until the reply; null if there is none. */
    public SessionList changedList;
    /** Last cycle in which the transport had no room for this session. */
    long blockedCycle = -1;
    /** When catch-up readers may try again after that. */
    long retryNs;
    /** Of the frames of all its pulls. */
    long claimedBytes;
    /** The pulls that have ended, and whose last frame is not sent yet. */
    int endingCount;
    /** Serves many pulls in one pass through the log; null unless the client has asked for that. */
    public PullSource pass;
    /** Bytes of a SQL filter without room that are still to arrive. */
    public int refusedFilterBytes;

    private final TopicTable topics;
    private long stoppedLag;
    private long stoppedReportNs;

    public DeliverySession(final Link link, final TopicTable topics, final long nowNs)
    {
        super(link);
        this.topics = topics;
        retryNs = nowNs;
    }

    /** Whether the client has got the end of each pull that has ended. */
    public boolean knowsAllEnds()
    {
        return 0 == endingCount;
    }

    /** Check the right to a watch list or stream, which costs time for each message of a topic. Audits a refusal. */
    public ErrorCode admitWatch(final int topicId)
    {
        final String topic = topics.nameOf(topicId);
        if (isDenied(topic))
        {
            onRefusal("pull", topic, null, ErrorCode.ACCESS_DENIED);
            return ErrorCode.ACCESS_DENIED;
        }

        // A later topic could get this id.
        return null != user && null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.OK;
    }

    @Override
    protected boolean hasLostRight()
    {
        return isDenied(changedList) || lists.values().stream().anyMatch(this::isDenied);
    }

    /** The client has so many messages left in queues that it does not pull at present. */
    public void onStoppedLag(final long lag, final long nowNs)
    {
        stoppedLag = Math.min(Math.max(0, lag), MAX_STOPPED_LAG);
        stoppedReportNs = nowNs;
    }

    @Override
    protected int sampleLag(final long nowNs, final long silenceNs)
    {
        long lag = PullLag.isCurrent(stoppedReportNs, nowNs, silenceNs) ? stoppedLag : 0;
        long lagBytes = 0;
        long unhandled = 0;
        for (final PullSession pull : pulls.values())
        {
            final long ofPull = pull.isOver() ? 0 : pull.lag.sample(pull, nowNs, silenceNs);
            lag += pull.source().isInLogOrder() ? 0 : ofPull;
            lagBytes += pull.source().isInLogOrder() ? ofPull : 0;
            unhandled += pull.isOver() ? 0 : pull.lag.unhandledMessages(pull);
        }
        activity.lag = lag;
        activity.lagBytes = lagBytes;
        activity.unhandled = unhandled;

        return pulls.size();
    }

    private boolean isDenied(final SessionList list)
    {
        return null != list && isDenied(topics.nameOf(list.topicId()));
    }

    private boolean isDenied(final String topic)
    {
        return null != user && null != topic && !user.rights().mayReadAll(topic);
    }
}
