package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.DirectReadState;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.WindowLayout;
import io.perigee.protocol.WindowReplyDecoder;
import io.perigee.transport.Transitions;
import io.perigee.transport.session.BrokerSession;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.client.DirectReadState.CONNECTING;
import static io.perigee.client.DirectReadState.NEWER_RECORDS;
import static io.perigee.client.DirectReadState.NO_ACCESS;
import static io.perigee.client.DirectReadState.OLD_BROKER;
import static io.perigee.client.DirectReadState.OTHER_HOST;
import static io.perigee.client.DirectReadState.READY;

/**
 * The broker's tail window during one delivery session: asks for it, maps it, and reports that to the broker.
 */
final class DirectWindow
{
    private static final int SCHEMA_VERSION = 12;
    private static final Transitions<DirectReadState> TRANSITIONS = new Transitions<DirectReadState>()
        .from(CONNECTING, READY, OLD_BROKER, OTHER_HOST, NEWER_RECORDS, NO_ACCESS)
        .fromAny(CONNECTING);

    private final BrokerSession session;
    private final SubscriberProxy requests;
    private final WindowMapper mapper;
    private DirectReadState state = CONNECTING;
    private boolean isSameHost;
    private boolean isRequestDue = true;
    private long epoch;
    private UnsafeBuffer mapping;
    private WindowReader reader;

    DirectWindow(final BrokerSession session, final SubscriberProxy requests, final WindowMapper mapper)
    {
        this.session = session;
        this.requests = requests;
        this.mapper = mapper;
    }

    /** READY, or why the window is not mapped. */
    DirectReadState state()
    {
        return state;
    }

    /** Null unless the window is mapped. */
    WindowReader reader()
    {
        return reader;
    }

    /** A session starts. A broker of another host must not name a file of this one. */
    void begin(final boolean isAtSameHost)
    {
        isSameHost = isAtSameHost;
    }

    /** Send the request that is due. The session is open. */
    void poll()
    {
        if (CONNECTING == state && session.handshake().schemaVersion() < SCHEMA_VERSION)
        {
            transition(OLD_BROKER);
            isRequestDue = false;
        }
        isRequestDue = isRequestDue && requests.windowRequest(epoch) < 0;
    }

    void onReply(final WindowReplyDecoder reply)
    {
        if (CONNECTING == state)
        {
            transition(!isSameHost || 0 == reply.epoch() ? OTHER_HOST :
                reply.recordVersion() > RecordFormat.CURRENT.version() ? NEWER_RECORDS :
                map(reply.epoch(), reply.lengthBytes(), reply.path()));
        }
    }

    /** The session has ended. */
    void close()
    {
        unmap();
        transition(CONNECTING);
        isRequestDue = true;
        epoch = 0;
    }

    private DirectReadState map(final long newEpoch, final int length, final String path)
    {
        mapping = BitUtil.isPowerOfTwo(length) && length >= RecordLayout.HEADER_LENGTH ?
            mapper.map(path, length + WindowLayout.HEADER_LENGTH) : null;
        reader = null == mapping ? null : new WindowReader(mapping, length, newEpoch);
        // In a container the path may lead to the window of another broker.
        if (null == reader || !reader.hasEpoch())
        {
            unmap();
            return NO_ACCESS;
        }

        epoch = newEpoch;
        isRequestDue = true;
        return READY;
    }

    private void unmap()
    {
        if (null != mapping)
        {
            mapper.unmap(mapping);
        }
        mapping = null;
        reader = null;
    }

    private void transition(final DirectReadState next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
