package io.perigee.gateway.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.subscribe.delivery.QueueReads;
import io.perigee.transport.session.BrokerSession;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * A session on the delivery lane, with the replica that the {@link GroupSession} uses. It carries the pulls of
 * readers with the same SQL filter, or with none.
 */
final class ReadSession
{
    /** How often readers repeat what had to wait. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    final GroupSession requests;
    final QueueReads reads;
    final BiConsumer<String, String> onGap;
    final Set<QueueReadAhead> readers = new LinkedHashSet<>();
    /** Completes when the broker has accepted the filter for the first time, or has refused it. */
    final CompletableFuture<Void> accepted = new CompletableFuture<>();
    /** Readers report after all frames of a poll, so that an answer has all messages that have arrived. */
    final ArrayDeque<QueueReadAhead> changed = new ArrayDeque<>();
    /** Of the filter; null unless the broker has refused it. */
    PerigeeException refusal;
    long nowNs;
    BrokerInfo replica;

    private long nextTickNs;

    ReadSession(
        final ClientContext context,
        final GroupSession requests,
        final String sql,
        final BiConsumer<String, String> onGap)
    {
        this.onGap = onGap;
        this.requests = requests;
        reads = QueueReads.of(context, sql);
        nowNs = context.nanoClock().nanoTime();
        nextTickNs = nowNs;
    }

    int poll(final long newNowNs)
    {
        nowNs = newNowNs;
        final boolean wasReady = reads.isReady();
        int workCount = reads.poll(nowNs);
        if (!wasReady && reads.isReady())
        {
            accepted.complete(null);
            readers.forEach(QueueReadAhead::request);
        }
        if (nowNs - nextTickNs >= 0)
        {
            nextTickNs = nowNs + TICK_NS;
            followRequests();
            readers.forEach(QueueReadAhead::request);
        }
        for (; !changed.isEmpty(); workCount++)
        {
            changed.remove().report();
        }
        return workCount;
    }

    private void followRequests()
    {
        final BrokerSession session = reads.session();
        final BrokerInfo current = requests.replica();
        if (PerigeeException.isFinal(session.endCode()) && reads.hasSql())
        {
            refusal = new PerigeeException(session.endCode(), session.endExplanation());
            accepted.completeExceptionally(refusal);
        }
        else if (null != current &&
            (session.isIdle() || current.term() != replica.term() || !current.address().equals(replica.address())))
        {
            readers.forEach(QueueReadAhead::stop);
            replica = current;
            reads.connect(replica, nowNs);
        }
    }
}
