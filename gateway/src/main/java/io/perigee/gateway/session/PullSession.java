package io.perigee.gateway.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.internal.subscribe.delivery.PullStream;
import io.perigee.client.internal.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.subscribe.queue.TopicSubscription;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A session on the delivery lane, with the replica that the {@link GroupSession} uses. It carries the pulls of
 * readers with the same SQL filter, or with none: a broker frees a filter only at the end of its session.
 */
final class PullSession extends PullStream
{
    /** How often readers repeat what had to wait. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int FRAME_LIMIT = 64;
    private static final int LONG_POLL_MS = 15_000;

    final GroupSession requests;
    final SubscriberProxy proxy;
    final NanoClock clock;
    /** Has the filter, and no name. */
    final TopicSubscription anyTopic;
    final Set<QueueReader> readers = new LinkedHashSet<>();
    /** Completes when the broker has accepted the filter for the first time, or has refused it. */
    final CompletableFuture<Void> accepted = new CompletableFuture<>();
    /** Readers report after all frames of a poll, so that an answer has all messages that have arrived. */
    final ArrayDeque<QueueReader> changed = new ArrayDeque<>();
    /** Of the filter; null unless the broker has refused it. */
    PerigeeException refusal;
    long nowNs;

    private final Consumer<String> onDamage;
    private final Long2ObjectHashMap<QueueReader> pulls = new Long2ObjectHashMap<>();
    private final LongArrayQueue unsentStops = new LongArrayQueue();
    private BrokerInfo replica;
    /** Of the current frame. */
    private QueueReader reader;
    private final MessageHandler handler = (message) -> reader.add(replica, message);
    private long lastPullId;
    private long nextTickNs;

    PullSession(
        final ClientContext context,
        final GroupSession requests,
        final SubscriberTopics topics,
        final Consumer<String> onDamage)
    {
        super(context, new Subscription().returnsCredit(true), topics, null, false);
        this.onDamage = onDamage;
        this.requests = requests;
        anyTopic = topics.topics()[0];
        session.bulk(!anyTopic.hasSql());
        proxy = new SubscriberProxy(session);
        clock = context.nanoClock();
        nowNs = clock.nanoTime();
        nextTickNs = nowNs;
    }

    int poll(final long newNowNs)
    {
        nowNs = newNowNs;
        final boolean wasReady = isReady();
        int workCount = pollFrames(nowNs, handler, FRAME_LIMIT);
        if (!wasReady && isReady())
        {
            accepted.complete(null);
            readers.forEach(QueueReader::request);
        }
        while (!unsentStops.isEmpty() && proxy.pullStop(unsentStops.peekLong()) > 0)
        {
            unsentStops.pollLong();
        }
        if (nowNs - nextTickNs >= 0)
        {
            nextTickNs = nowNs + TICK_NS;
            followRequests();
            readers.forEach(QueueReader::request);
        }
        for (; !changed.isEmpty(); workCount++)
        {
            changed.remove().report();
        }
        return workCount;
    }

    /** The queue stays without a pull if the link has no room, and until the broker has its list of tags. */
    void open(final QueueReader opener, final QueueSubscription queue, final int creditBytes)
    {
        if (!lists.defineTags(queue.topic()))
        {
            return;
        }
        queue.topic().sendsTags(lists.areSupported());
        queue.position().readFrom(session.handshake().logId(), session.handshake().term());
        queue.pull().start(++lastPullId, creditBytes, false);
        // A queue without a lease needs no membership.
        if (proxy.pull(null, queue, LONG_POLL_MS) > 0)
        {
            pulls.put(lastPullId, opener);
        }
        else
        {
            queue.pull().end();
        }
    }

    void dropTags(final TopicSubscription topic)
    {
        lists.dropTags(topic);
    }

    void stop(final long pullId)
    {
        if (null != pulls.remove(pullId))
        {
            unsentStops.addLong(pullId);
        }
    }

    @Override
    protected QueueSubscription find(final long pullId)
    {
        reader = pulls.get(pullId);
        return null == reader ? null : reader.subscription;
    }

    @Override
    protected boolean admitPart(final QueueSubscription queue, final int recordLength)
    {
        return reader.beginLongRecord(recordLength);
    }

    @Override
    protected void onProgress(final QueueSubscription queue, final int suggestedBrokerId)
    {
        reader.dropLongRecord();
        reader.onChange();
    }

    @Override
    protected void onPullEnd(final QueueSubscription queue, final ErrorCode status)
    {
        pulls.remove(queue.pull().id());
        reader.pause(ErrorCode.OFFSET_NOT_AVAILABLE == status ? QueueReader.RETRY_PAUSE_NS : 0);
        reader.onChange();
    }

    @Override
    protected void onRefused(final QueueSubscription queue, final ErrorCode status)
    {
        reader.fail(new PerigeeException(status, reader.name + " at offset " + queue.position().nextOffset()));
    }

    @Override
    protected void onDamaged(final QueueSubscription queue, final long offset, final long position, final String file)
    {
        onDamage.accept("consumers skip offset " + offset + " in " + reader.name + ": the message is damaged at " +
            "position " + position + " in " + file + " (" + ErrorCode.CORRUPT.label() + "). " +
            ErrorCode.CORRUPT.hint());
    }

    @Override
    protected void onMoved(final QueueSubscription queue, final long toOffset, final ErrorCode status)
    {
        reader.onMoved(toOffset, ErrorCode.OFFSET_MOVED == status);
    }

    private void followRequests()
    {
        final BrokerInfo current = requests.replica();
        if (PerigeeException.isFinal(session.endCode()) && anyTopic.hasSql())
        {
            refusal = new PerigeeException(session.endCode(), session.endExplanation());
            accepted.completeExceptionally(refusal);
        }
        else if (null != current &&
            (session.isIdle() || current.term() != replica.term() || !current.address().equals(replica.address())))
        {
            readers.forEach(QueueReader::stop);
            unsentStops.clear();
            replica = current;
            session.close();
            connect(replica, nowNs);
        }
    }
}
