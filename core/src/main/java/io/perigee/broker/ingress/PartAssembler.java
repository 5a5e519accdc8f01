package io.perigee.broker.ingress;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.LargePayload;
import io.perigee.broker.request.LargePayloadPool;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.util.ArrayList;

/**
 * Collects the parts of sends, at most one send for each session, and finds the sends that have stalled. Part of
 * ingress.
 * <p>
 * A send makes <em>progress</em> with each {@value #MIN_PROGRESS_LENGTH} bytes, so with each part of a real client.
 * While other sends wait for the budget, progress takes at least a sixteenth of the bytes that the send holds. A send
 * has <em>stalled</em> after a timeout without progress, whatever its age. The time in which the broker holds its parts
 * up does not count.
 */
final class PartAssembler
{
    private static final int MIN_PROGRESS_LENGTH = 256;
    private static final int HELD_DIVISOR = 16;

    private final LargePayloadPool pool;
    private final ArrayList<ClientSession> unfinished = new ArrayList<>();
    private final long timeoutNs;

    PartAssembler(final BrokerContext ctx, final LargePayloadPool pool)
    {
        this.pool = pool;
        this.timeoutNs = ctx.get(BrokerContext.REASSEMBLY_TIMEOUT);
    }

    /** Start a send with the fields of its first frame, unless an earlier attempt with that frame has done so. */
    void begin(final BrokerEvent send, final long nowNs)
    {
        final ClientSession session = send.session;
        if (null == session.largePayload)
        {
            final LargePayload payload = pool.take(send);
            payload.receivedLength = 0;
            payload.progressLength = 0;
            payload.progressNs = nowNs;
            payload.isHeldUp = false;
            session.largePayload = payload;
            unfinished.add(session);
        }
    }

    /**
     * Add a part. The last part does not raise the received length, so that it can be added again if the send finds no
     * room in the ring.
     *
     * @param send gets the fields of the first frame if the payload is complete, and otherwise no kind.
     * @return OK, null if there is no memory now, or why the session must end.
     */
    ErrorCode add(
        final BrokerEvent send,
        final int payloadOffset,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final long nowNs)
    {
        final LargePayload payload = send.session.largePayload;
        if (null == payload || payloadOffset != payload.receivedLength || length <= 0 ||
            length > payload.send.payloadLength - payloadOffset)
        {
            return ErrorCode.REQUEST_INVALID;
        }
        if (!pool.tryGrow(payload, payloadOffset + length))
        {
            return null;
        }

        payload.putBytes(payloadOffset, buffer, offset, length);
        if (payloadOffset + length == payload.send.payloadLength)
        {
            send.copyMessage(payload.send);
        }
        else
        {
            send.kind = null;
            onReceived(payload, length, nowNs);
        }
        return ErrorCode.OK;
    }

    /** The session's next frame stays in its link. */
    void onHeldUp(final ClientSession session, final long nowNs)
    {
        final LargePayload payload = session.largePayload;
        if (null != payload && !payload.isHeldUp)
        {
            payload.isHeldUp = true;
            payload.heldUpNs = nowNs;
        }
    }

    /** Take the complete payload of a session, for an event of the ring. */
    LargePayload handOver(final ClientSession session)
    {
        final LargePayload payload = forget(session);
        pool.handOver(payload);
        return payload;
    }

    /** Drop the payload of a session, if it has one. */
    void drop(final ClientSession session)
    {
        if (null != session.largePayload)
        {
            pool.putBack(forget(session));
        }
    }

    void onEnd(final ClientSession session)
    {
        drop(session);
        pool.onEnd(session);
    }

    /** The session that a new one replaces, if it has an unfinished send; otherwise null. */
    ClientSession replacedBy(final ClientSession successor)
    {
        for (int i = 0; i < unfinished.size(); i++)
        {
            final ClientSession session = unfinished.get(i);
            if (session.id == successor.previousId && session.user == successor.user &&
                session.clientId.equals(successor.clientId))
            {
                return session;
            }
        }
        return null;
    }

    /** A session whose send has stalled; null if there is none. */
    ClientSession stalled(final long nowNs)
    {
        for (int i = 0; i < unfinished.size(); i++)
        {
            final ClientSession session = unfinished.get(i);
            final LargePayload payload = session.largePayload;
            if (!payload.isHeldUp && nowNs - payload.progressNs > Math.max(timeoutNs, session.timeoutNs()))
            {
                return session;
            }
        }
        return null;
    }

    private void onReceived(final LargePayload payload, final int length, final long nowNs)
    {
        payload.receivedLength += length;
        if (payload.isHeldUp)
        {
            payload.isHeldUp = false;
            payload.progressNs += nowNs - payload.heldUpNs;
        }

        final int dueLength = Math.max(MIN_PROGRESS_LENGTH, pool.isShort() ? payload.receivedLength / HELD_DIVISOR : 0);
        if (payload.receivedLength - payload.progressLength >= dueLength)
        {
            payload.progressLength = payload.receivedLength;
            payload.progressNs = nowNs;
        }
    }

    private LargePayload forget(final ClientSession session)
    {
        final LargePayload payload = session.largePayload;
        session.largePayload = null;
        // The newest sends end first, unless they are slow.
        unfinished.remove(unfinished.lastIndexOf(session));
        return payload;
    }
}
