package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.broker.state.DeferredReporter;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs why messages in parts do not arrive: a client has stalled, or their memory is used up. One notice stands for all
 * such events within its interval. Part of housekeeping.
 */
final class PartNotices
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long TOLERATED_SHORTAGE_NS = TimeUnit.SECONDS.toNanos(2);

    private final Consumer<String> onStalled = this::onStalled;
    private final Consumer<String> noticeHandler;
    private final DeferredReporter<String> stalledClients;
    private final LargePayloadPool pool;
    private long nowNs;
    private long nextStallNs;
    private long nextShortageNs;

    PartNotices(final BrokerContext ctx, final DeferredReporter<String> stalledClients, final LargePayloadPool pool)
    {
        this.noticeHandler = ctx.noticeHandler();
        this.stalledClients = stalledClients;
        this.pool = pool;
    }

    void onStart(final long startNs)
    {
        nextStallNs = startNs;
        nextShortageNs = startNs + TOLERATED_SHORTAGE_NS;
    }

    int report(final long tickNs)
    {
        nowNs = tickNs;
        if (!pool.isShort())
        {
            nextShortageNs += Math.max(0, nowNs + TOLERATED_SHORTAGE_NS - nextShortageNs);
        }
        else if (nowNs - nextShortageNs >= 0)
        {
            nextShortageNs = nowNs + INTERVAL_NS;
            noticeHandler.accept("long messages wait, because unfinished messages of other clients hold the memory " +
                "for parts: raise " + BrokerContext.LARGE_MESSAGES);
        }
        return stalledClients.report(onStalled);
    }

    private void onStalled(final String clientId)
    {
        if (nowNs - nextStallNs >= 0)
        {
            nextStallNs = nowNs + INTERVAL_NS;
            noticeHandler.accept(ErrorCode.MESSAGE_UNFINISHED.label() + " " + ErrorCode.MESSAGE_UNFINISHED.sentence() +
                ", and its session was ended: " + clientId.replaceAll("\\p{Cc}", "?"));
        }
    }
}
