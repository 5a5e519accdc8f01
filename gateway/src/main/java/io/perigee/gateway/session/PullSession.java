package io.perigee.gateway.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.session.Sessions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionFrameHandler;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A session on the delivery lane, with the replica that the {@link GroupSession} uses. It carries the pulls of
 * readers with the same SQL filter, or with none: a broker frees a filter only at the end of its session.
 */
final class PullSession implements SessionFrameHandler
{
    /** How often readers repeat what had to wait. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int FRAME_LIMIT = 64;
    private static final int FILTER_ID = 1;
    private static final int FILTER_PART_LENGTH = 512;

    final GroupSession requests;
    final BrokerSession session;
    final ConsumerProxy proxy;
    final Consumer<String> onDamage;
    final Set<QueueReader> readers = new LinkedHashSet<>();
    /** Completes when the broker has accepted the filter for the first time, or has refused it. */
    final CompletableFuture<Void> accepted = new CompletableFuture<>();
    BrokerInfo replica;
    long nowNs;

    private final byte[] sql;
    private final Long2ObjectHashMap<QueueReader> pulls = new Long2ObjectHashMap<>();
    private final LongArrayQueue unsentStops = new LongArrayQueue();
    private final ArrayDeque<QueueReader> changed = new ArrayDeque<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RecordsDecoder records = new RecordsDecoder();
    private final RecordPartDecoder part = new RecordPartDecoder();
    private final PullEndDecoder end = new PullEndDecoder();
    private PerigeeException refusal;
    private int sentSqlLength;
    private boolean isReady;
    private long lastPullId;
    private long nextTickNs;

    /** @param sql empty for no filter. */
    PullSession(
        final ClientContext context, final GroupSession requests, final String sql, final Consumer<String> onDamage)
    {
        this.onDamage = onDamage;
        this.requests = requests;
        this.sql = sql.getBytes(StandardCharsets.UTF_8);
        session = Sessions.newSession(context, Lane.DELIVERY, this);
        session.bulk(sql.isEmpty());
        proxy = new ConsumerProxy(session, Namespace.NONE);
        nowNs = context.nanoClock().nanoTime();
        nextTickNs = nowNs;
    }

    int poll(final long newNowNs)
    {
        nowNs = newNowNs;
        int workCount = session.poll(nowNs, FRAME_LIMIT);
        if (!isReady && session.isOpen())
        {
            defineFilter();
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

    boolean isReady()
    {
        return isReady && session.isOpen();
    }

    /** Of the filter; null unless the broker has refused it. */
    PerigeeException refusal()
    {
        return refusal;
    }

    /** Returns the id of the new pull, or 0 if the link has no room. */
    long open(final QueueReader reader, final QueueId queue, final ReadPosition start, final long creditBytes)
    {
        if (proxy.pull(++lastPullId, queue, start, 0 == sql.length ? 0 : FILTER_ID, creditBytes) < 0)
        {
            return 0;
        }
        pulls.put(lastPullId, reader);
        return lastPullId;
    }

    void stop(final long pullId)
    {
        if (null != pulls.remove(pullId))
        {
            unsentStops.addLong(pullId);
        }
    }

    /** Readers report after all frames of a poll, so that an answer has all messages that have arrived. */
    void reportLater(final QueueReader reader)
    {
        changed.add(reader);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case RecordsDecoder.TEMPLATE_ID -> pass(records.wrapAndApplyHeader(buffer, offset, header),
                pulls.get(records.pullId()), QueueReader::onRecords);
            case RecordPartDecoder.TEMPLATE_ID -> pass(part.wrapAndApplyHeader(buffer, offset, header),
                pulls.get(part.pullId()), QueueReader::onPart);
            case PullEndDecoder.TEMPLATE_ID -> pass(end.wrapAndApplyHeader(buffer, offset, header),
                pulls.remove(end.pullId()), QueueReader::onEnd);
            case FilterReplyDecoder.TEMPLATE_ID ->
                onFilterReply(new FilterReplyDecoder().wrapAndApplyHeader(buffer, offset, header));
            case TraceDecoder.TEMPLATE_ID -> session.tracer().onTrace(buffer, offset);
            default -> session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }
        return FrameAction.CONTINUE;
    }

    /** A pull that was stopped has no reader. */
    private static <F> void pass(final F frame, final QueueReader reader, final BiConsumer<QueueReader, F> handler)
    {
        if (null != reader)
        {
            handler.accept(reader, frame);
        }
    }

    private void followRequests()
    {
        final BrokerInfo current = requests.replica();
        if (PerigeeException.isFinal(session.endCode()) && sql.length > 0)
        {
            refuse(session.endCode(), session.endExplanation());
        }
        else if (null != current &&
            (session.isIdle() || current.term() != replica.term() || !current.address().equals(replica.address())))
        {
            readers.forEach(QueueReader::stop);
            unsentStops.clear();
            isReady = false;
            sentSqlLength = 0;
            replica = current;
            session.close();
            session.connect(replica.address(), replica.name(), nowNs);
        }
    }

    private void defineFilter()
    {
        if (0 == sql.length)
        {
            onReady();
        }
        final int length = Math.min(FILTER_PART_LENGTH, sql.length - sentSqlLength);
        if (length > 0 && proxy.filterPart(FILTER_ID, sql, sentSqlLength, length) > 0)
        {
            sentSqlLength += length;
        }
    }

    private void onFilterReply(final FilterReplyDecoder reply)
    {
        if (ErrorCode.OK.status() == reply.status())
        {
            onReady();
        }
        else
        {
            refuse(ErrorCode.of(reply.status()), reply.explanation());
        }
    }

    private void onReady()
    {
        isReady = true;
        accepted.complete(null);
        readers.forEach(QueueReader::request);
    }

    private void refuse(final ErrorCode code, final String explanation)
    {
        refusal = new PerigeeException(code, explanation);
        accepted.completeExceptionally(refusal);
    }
}
