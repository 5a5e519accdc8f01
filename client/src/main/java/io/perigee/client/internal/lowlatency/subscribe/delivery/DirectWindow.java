package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.session.BrokerSession;

import java.util.concurrent.TimeUnit;

import static io.perigee.client.DirectReadState.CONNECTING;
import static io.perigee.client.DirectReadState.NOT_OFFERED;
import static io.perigee.client.DirectReadState.NO_ACCESS;
import static io.perigee.client.DirectReadState.OTHER_HOST;
import static io.perigee.client.DirectReadState.READY;

/**
 * The broker's tail window during one delivery session. Tells the broker whether the subscriber welcomes the window or
 * insists on it, maps it when the broker names it, and reports the result.
 * <p>
 * Frames wait for a subscriber in its link. The window does not: a subscriber that finds it overwritten returns its
 * pulls, and gets their messages one poll later. So a subscriber that <i>polls rarely</i> leaves an offer unanswered,
 * and reads frames as if it had no access. If it has the window already, it keeps that until such a return.
 */
final class DirectWindow
{
    /** A subscriber polls rarely after a pause of this length, until it has polled more often for as long. */
    private static final long RARE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_RARE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Transitions<DirectReadState> TRANSITIONS = new Transitions<DirectReadState>()
        .from(CONNECTING, READY, OTHER_HOST, NO_ACCESS, NOT_OFFERED)
        .from(NOT_OFFERED, NOT_OFFERED, READY, OTHER_HOST, NO_ACCESS)
        .from(READY, READY, NOT_OFFERED, NO_ACCESS)
        .fromAny(CONNECTING);

    private final ClientContext context;
    private final SubscriberProxy requests;
    private final WindowMapper mapper;
    /** Whether the subscription allows the mapping, and whether it asks for it. */
    private final boolean isAllowed;
    private final boolean isAskedFor;
    private DirectReadState state = CONNECTING;
    private boolean isPassRequestDue;
    private boolean isWindowRequestDue;
    /** Of the offer that has yet to be answered, and of the window that was accepted; otherwise 0. */
    private long offeredEpoch;
    private long epoch;
    /** Null unless the session may use the window. */
    private WindowMapping mapping;
    private WindowReader reader;
    private long pollNs;
    /** The time of frequent polls after which the subscriber no longer polls rarely. */
    private long rareNs;

    DirectWindow(final ClientContext context, final BrokerSession session, final Subscription subscription)
    {
        this.context = context;
        this.requests = new SubscriberProxy(session);
        this.mapper = null == subscription.windowMapper() ? new FileWindowMapper() : subscription.windowMapper();
        this.isAllowed = subscription.allowsDirectRead();
        this.isAskedFor = subscription.directRead();
    }

    /** READY, or why the window is not mapped. */
    DirectReadState state()
    {
        return isAllowed ? state : DirectReadState.OFF;
    }

    /** Null unless the window may be read. */
    WindowReader reader()
    {
        return reader;
    }

    boolean isPolledRarely()
    {
        return rareNs > 0;
    }

    /** A session starts. A broker of another host must not name a file of this one. */
    void begin(final boolean isSameHost, final long nowNs)
    {
        mapper.freeUnused();
        mapping = isAllowed && isSameHost ? new WindowMapping(mapper, context.monitor()) : null;
        isPassRequestDue = true;
        isWindowRequestDue = isAskedFor;
        pollNs = nowNs;
    }

    /** A poll of the subscriber starts. */
    void onPoll(final long nowNs)
    {
        final long pauseNs = nowNs - pollNs;
        pollNs = nowNs;
        rareNs = Math.max(rareNs - pauseNs, pauseNs < RARE_PAUSE_NS ? 0 : Math.min(pauseNs, MAX_RARE_NS));
    }

    /** Answer an offer, and send the requests that are due. The session is open. */
    void poll()
    {
        if (isPassRequestDue)
        {
            if (CONNECTING == state && !isAskedFor)
            {
                transition(NOT_OFFERED);
            }
            isPassRequestDue = requests.passRequest(null != mapping && NOT_OFFERED == state) < 0;
        }
        if (0 != offeredEpoch && !isPassRequestDue && (isAskedFor || !isPolledRarely()) && mapping.poll())
        {
            accept();
        }
        if (isWindowRequestDue && !isPassRequestDue)
        {
            isWindowRequestDue = requests.windowRequest(epoch) < 0;
        }
    }

    /** The broker answers the request for the window, offers it, or withdraws it. No pull is read there any more. */
    void onReply(final WindowReplyDecoder reply)
    {
        if (isAskedFor ? CONNECTING != state : NOT_OFFERED != state && READY != state)
        {
            return;
        }

        if (null != mapping && 0 != reply.epoch())
        {
            offeredEpoch = reply.epoch();
            mapping.onOffer(reply);
        }
        else if (isAskedFor)
        {
            refuse(OTHER_HOST);
        }
        else
        {
            stop(NOT_OFFERED);
        }
    }

    /** Read frames until the next offer is accepted, unless the subscription insists on the window. */
    void leave()
    {
        if (!isAskedFor && (READY == state || NOT_OFFERED == state))
        {
            refuse(NOT_OFFERED);
        }
    }

    /** Give the window up for this session if it is no longer that of the broker. */
    void checkEpoch()
    {
        if (!reader.hasEpoch())
        {
            refuse(NO_ACCESS);
        }
    }

    /** The session has ended. */
    void close()
    {
        if (null != mapping)
        {
            mapping.close();
            mapping = null;
        }
        stop(CONNECTING);
    }

    private void accept()
    {
        reader = mapping.reader(offeredEpoch);
        if (null == reader)
        {
            refuse(NO_ACCESS);
            return;
        }

        epoch = offeredEpoch;
        offeredEpoch = 0;
        isWindowRequestDue = true;
        transition(READY);
    }

    private void refuse(final DirectReadState reason)
    {
        stop(reason);
        isPassRequestDue = true;
    }

    private void stop(final DirectReadState reason)
    {
        reader = null;
        offeredEpoch = 0;
        epoch = 0;
        isWindowRequestDue = false;
        transition(reason);
    }

    private void transition(final DirectReadState next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
