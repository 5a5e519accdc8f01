package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.DirectReadState;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.WindowLayout;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.client.DirectReadState.CONNECTING;
import static io.perigee.client.DirectReadState.NOT_OFFERED;
import static io.perigee.client.DirectReadState.NO_ACCESS;
import static io.perigee.client.DirectReadState.OTHER_HOST;
import static io.perigee.client.DirectReadState.READY;

/**
 * The broker's tail window during one delivery session. Tells the broker whether the subscriber welcomes the window or
 * insists on it, maps it when the broker names it, and reports the result.
 */
final class DirectWindow
{
    private static final Transitions<DirectReadState> TRANSITIONS = new Transitions<DirectReadState>()
        .from(CONNECTING, READY, OTHER_HOST, NO_ACCESS, NOT_OFFERED)
        .from(NOT_OFFERED, READY, OTHER_HOST, NO_ACCESS)
        .from(READY, NOT_OFFERED, NO_ACCESS)
        .fromAny(CONNECTING);

    private final BrokerSession session;
    private final SubscriberProxy requests;
    private final WindowMapper mapper;
    /** Whether the subscription allows the mapping, and whether it asks for it. */
    private final boolean isAllowed;
    private final boolean isAskedFor;
    private DirectReadState state = CONNECTING;
    private boolean isSameHost;
    private boolean isPassRequestDue;
    private boolean isWindowRequestDue;
    private long epoch;
    private UnsafeBuffer mapping;
    private WindowReader reader;

    DirectWindow(final BrokerSession session, final Subscription subscription)
    {
        this.session = session;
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

    /** Null unless the window is mapped. */
    WindowReader reader()
    {
        return reader;
    }

    /** A session starts. A broker of another host must not name a file of this one. */
    void begin(final boolean isAtSameHost)
    {
        mapper.freeUnused();
        isSameHost = isAtSameHost;
        isPassRequestDue = true;
        isWindowRequestDue = isAskedFor;
    }

    /** Send the requests that are due. The session is open. */
    void poll()
    {
        if (isPassRequestDue)
        {
            if (CONNECTING == state && !isAskedFor)
            {
                transition(NOT_OFFERED);
            }
            isPassRequestDue = requests.passRequest(isAllowed && isSameHost && NOT_OFFERED == state) < 0;
        }
        if (isWindowRequestDue && !isPassRequestDue)
        {
            isWindowRequestDue = requests.windowRequest(epoch) < 0;
        }
    }

    /** The broker answers the request for the window, offers it, or withdraws it. No pull is read there any more. */
    void onReply(final WindowReplyDecoder reply)
    {
        if (READY == state && !isAskedFor)
        {
            unmap();
            transition(NOT_OFFERED);
        }
        if (isAskedFor ? CONNECTING == state : isAllowed && NOT_OFFERED == state && 0 != reply.epoch())
        {
            transition(!isSameHost || 0 == reply.epoch() ? OTHER_HOST :
                map(reply.epoch(), reply.lengthBytes(), reply.path()));
            isPassRequestDue = READY != state;
        }
    }

    /** Give the window up for this session if it is no longer that of the broker. */
    void checkEpoch()
    {
        if (!reader.hasEpoch())
        {
            unmap();
            transition(NO_ACCESS);
            isPassRequestDue = true;
        }
    }

    /** The session has ended. */
    void close()
    {
        unmap();
        transition(CONNECTING);
    }

    private DirectReadState map(final long newEpoch, final int length, final String path)
    {
        mapping = BitUtil.isPowerOfTwo(length) && length >= RecordLayout.HEADER_LENGTH ?
            mapper.map(path, length + WindowLayout.HEADER_LENGTH) : null;
        reader = null == mapping ? null : new WindowReader(mapping, length, newEpoch, mapper.copies());
        // In a container the path may lead to the window of another broker.
        if (null == reader || !reader.hasEpoch())
        {
            unmap();
            return NO_ACCESS;
        }

        epoch = newEpoch;
        isWindowRequestDue = true;
        return READY;
    }

    private void unmap()
    {
        if (null != reader)
        {
            reader.close();
        }
        if (null != mapping)
        {
            mapper.unmap(mapping);
        }
        mapping = null;
        reader = null;
        epoch = 0;
        isWindowRequestDue = false;
    }

    private void transition(final DirectReadState next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
