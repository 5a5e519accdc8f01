package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.WindowReplyDecoder;

import static io.perigee.client.DirectReadState.CONNECTING;
import static io.perigee.client.DirectReadState.NOT_OFFERED;
import static io.perigee.client.DirectReadState.NO_ACCESS;
import static io.perigee.client.DirectReadState.OTHER_HOST;
import static io.perigee.client.DirectReadState.READY;

/** The broker's tail window during one delivery session. It is mapped when the broker names it. */
final class DirectWindow
{
    private final ClientContext context;
    private final WindowMapper mapper;
    /** Whether the subscription allows the mapping, and whether it asks for it. */
    private final boolean isAllowed;
    private final boolean isAskedFor;

    private DirectReadState state = CONNECTING;
    /** Of the offer that has yet to be mapped; otherwise 0. */
    private long offeredEpoch;
    /** Null unless the session may use the window. */
    private WindowMapping mapping;
    private WindowReader reader;

    DirectWindow(final ClientContext context, final Subscription subscription)
    {
        this.context = context;
        this.mapper = null == subscription.windowMapper() ? new FileWindowMapper() : subscription.windowMapper();
        this.isAllowed = subscription.allowsDirectRead();
        this.isAskedFor = subscription.directRead();
    }

    /** READY, or why the window is not mapped. */
    DirectReadState state()
    {
        return isAllowed ? state : DirectReadState.OFF;
    }

    boolean isAskedFor()
    {
        return isAskedFor;
    }

    /** The state of the window that the next request reports to the broker. */
    PassFrames.Window wish()
    {
        if (!isAllowed || OTHER_HOST == state || NO_ACCESS == state)
        {
            return PassFrames.Window.NONE;
        }
        if (isAskedFor)
        {
            return PassFrames.Window.ASKED;
        }
        return null == mapping ? PassFrames.Window.NONE : PassFrames.Window.WELCOME;
    }

    /** Null unless the window may be read. */
    WindowReader reader()
    {
        return reader;
    }

    /** A session starts. A broker of another host must not name a file of this one. */
    void begin(final boolean isSameHost)
    {
        mapper.freeUnused();
        mapping = isAllowed && isSameHost ? new WindowMapping(mapper, context.monitor()) : null;
    }

    /** Map the window that was offered. The session is open. */
    void poll()
    {
        if (CONNECTING == state && !isAskedFor)
        {
            state = NOT_OFFERED;
        }
        if (0 != offeredEpoch && mapping.poll())
        {
            reader = mapping.reader(offeredEpoch);
            offeredEpoch = 0;
            state = null == reader ? NO_ACCESS : READY;
        }
    }

    /** The broker answers the request for the window, or offers it. */
    void onReply(final WindowReplyDecoder reply)
    {
        if (null != mapping && 0 != reply.epoch())
        {
            offeredEpoch = reply.epoch();
            mapping.onOffer(reply);
        }
        else if (null == reader)
        {
            state = OTHER_HOST;
        }
    }

    /** Give the window up for this session if it is no longer that of the broker. */
    void checkEpoch()
    {
        if (null != reader && !reader.hasEpoch())
        {
            reader = null;
            state = NO_ACCESS;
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
        reader = null;
        offeredEpoch = 0;
        state = CONNECTING;
    }
}
