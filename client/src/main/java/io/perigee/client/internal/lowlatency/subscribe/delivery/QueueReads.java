package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.GapPolicy;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSelection;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.List;
import java.util.Set;

/**
 * A delivery session for {@linkplain QueueRead reads of single queues}, which come and go without a subscriber. They
 * all have the same SQL filter, or none: a broker frees a filter only at the end of its session.
 */
public final class QueueReads extends PullStream<QueueRead>
{
    private static final int FRAME_LIMIT = 64;
    private static final int LONG_POLL_MS = 15_000;

    private final TopicFilter filter;
    private final Long2ObjectHashMap<QueueRead> reads = new Long2ObjectHashMap<>();
    /** The read that the current frame belongs to. */
    private QueueRead current;
    private final MessageHandler handler = (message) -> current.listener.onMessage(message);
    private long lastPullId;

    private QueueReads(final ClientContext context, final TopicFilter filter)
    {
        super(context, new Subscription().returnsCredit(true),
            new TopicSelection[]{new TopicSelection(filter, new TagFilter(Set.of()), 0)}, List.of(), null, false);
        this.filter = filter;
        session.bulk(!hasSql());
    }

    /** @param sql null for no filter. An empty or long one is refused at once. */
    public static QueueReads of(final ClientContext context, final String sql)
    {
        final TopicFilter filter = new TopicFilter("");
        if (null != sql)
        {
            filter.sql(sql);
        }
        return new QueueReads(context, filter);
    }

    public boolean hasSql()
    {
        return !filter.sql().isEmpty();
    }

    /** @param tags separated by {@code ||}; empty or {@code *} for all messages. */
    public QueueRead newRead(final int queueId, final String tags, final QueueRead.Listener listener)
    {
        final TagFilter selected = new TagFilter(TagFilter.ALL.equals(tags.trim()) ? Set.of() : TagFilter.split(tags));
        return new QueueRead(new TopicSelection(filter, selected, 0), queueId, listener);
    }

    /** Replace the session. All reads must be stopped. */
    @Override
    public void connect(final BrokerInfo broker, final long nowNs)
    {
        session.close();
        super.connect(broker, nowNs);
    }

    /** Hand out all messages of some frames, and return the amount of work. */
    public int poll(final long nowNs)
    {
        invoker.beginPoll(handler, Integer.MAX_VALUE);
        final int workCount = session.poll(nowNs, FRAME_LIMIT);
        definitions.poll(nowNs);
        invoker.rethrowFailure();
        requests.trySendStops();
        return workCount;
    }

    /** The read stays without a pull if the link has no room, and until the broker has its list of tags. */
    public void pull(final QueueRead read, final int creditBytes)
    {
        if (!definitions.defineTags(read.selection()))
        {
            return;
        }
        read.position().readFrom(session.handshake().logId(), session.handshake().term());
        read.pull().start(++lastPullId, creditBytes, false);
        if (requests.pull(read, 0, 0, LONG_POLL_MS) > 0)
        {
            reads.put(lastPullId, read);
        }
        else
        {
            read.pull().end();
        }
    }

    /** Give credit, if half of it is used up and the link has room. */
    public void giveCredit(final QueueRead read, final int creditBytes)
    {
        requests.giveCredit(read, creditBytes, context.nanoClock());
    }

    /** End the pull of a read, if it has one. */
    public void stop(final QueueRead read)
    {
        if (null != reads.remove(read.pull().id()))
        {
            requests.stop(read.pull().id());
        }
        read.pull().end();
    }

    /** Whether the client's settings let all readers continue after missing messages. */
    public boolean skipsGaps()
    {
        return GapPolicy.SKIP == context.get(ClientContext.GAPS);
    }

    /** As {@link SubscriberProxy#reportGap}. */
    public void reportGap(final QueueRead read, final String group, final ErrorCode reason, final long skippedCount)
    {
        requests.reportGap(read, group, reason, skippedCount);
    }

    /** Free the list of tags of a read that has ended, or whose topic gets another id. */
    public void dropTags(final QueueRead read)
    {
        definitions.dropTags(read.selection());
    }

    @Override
    QueueRead find(final long pullId)
    {
        current = reads.get(pullId);
        return current;
    }

    @Override
    boolean admitPart(final QueueRead read, final int recordLength)
    {
        return read.listener.beginLongRecord(recordLength);
    }

    @Override
    void onProgress(final QueueRead read, final int suggestedBrokerId)
    {
        read.listener.onProgress();
    }

    @Override
    void onPullEnd(final QueueRead read, final ErrorCode status)
    {
        reads.remove(read.pull().id());
        read.pull().end();
        read.listener.onPullEnd(status);
    }

    @Override
    void onRefused(final QueueRead read, final ErrorCode status)
    {
        read.listener.onRefused(status);
    }

    @Override
    void onDamaged(final QueueRead read, final long offset, final long position, final String file)
    {
        read.onConfirmed();
        read.onReadTo(offset);
        read.listener.onDamaged(offset, position, file);
    }

    @Override
    void onMoved(final QueueRead read, final long toOffset, final ErrorCode status)
    {
        read.listener.onMoved(toOffset, ErrorCode.OFFSET_MOVED == status);
    }
}
