package io.perigee.broker.session;

import io.perigee.broker.state.Term;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client's connection to one lane of the broker. One agent receives on it, another one may send: each owns its
 * fields.
 */
public abstract class Session
{
    private static final UnsafeBuffer NO_BODY = new UnsafeBuffer(new byte[0]);

    private final Link link;

    /** Set at Connect, before the sending agent sees the session. */
    public long id;
    long incarnation;
    /** The session that the client had before; 0 if none. */
    long previousId;
    public int maxInFlight;
    long timeoutNs;
    /** Whether both sides exchange Trace frames. */
    public boolean isTraced;

    /** Receiver: sequence of the next frame. */
    public long nextReceiveSequence = 1;
    long lastReceivedNs;
    boolean isConnected;
    /** Receiver: whether the client may make administrative changes, as far as that was asked. */
    boolean isAuthorized;
    /** Receiver: whether the session is over; frames that still come are dropped. */
    boolean isClosing;
    /** Receiver: whether the client has ended the session itself, and knows that it is over. */
    boolean isLeft;

    /** The term in which it was opened, or left standby. Set before the sending agent sees the session. */
    public volatile Term term;
    /** Sender: sequence of the next frame. */
    public long nextSendSequence = 1;
    public long lastSentNs;
    /** Sender: whether the client was told that it is connected, and can be told more. */
    public boolean isReplying;
    /** Sender: when the link is closed after the last frame. */
    long lingerDeadlineNs;

    public Session(final Link link)
    {
        this.link = link;
    }

    public final Link link()
    {
        return link;
    }

    /** Silence after which either side ends the session. */
    public final long timeoutNs()
    {
        return timeoutNs;
    }

    /** Until when the client of an ended session may take it for alive. The receiver only. */
    public final long leaseEndNs(final long nowNs)
    {
        return isLeft ? nowNs : lastReceivedNs + timeoutNs;
    }

    /**
     * Claim room for a frame in the transport's buffer.
     *
     * @return false if there is none now. If there can never be any again, the link is closed: the session ends then,
     * and the client connects again.
     */
    public final boolean tryClaim(final int lengthBytes)
    {
        return isAccepted(link.tryClaim(lengthBytes));
    }

    /** Send a copy of a frame; the result is that of {@link #tryClaim(int)}. */
    public final boolean offer(final DirectBuffer frame, final int lengthBytes)
    {
        return isAccepted(link.offer(frame, 0, lengthBytes, NO_BODY, 0, 0));
    }

    private boolean isAccepted(final long result)
    {
        if (result < 0 && !TransportResult.isRetryable(result))
        {
            link.close();
        }
        return result >= 0;
    }
}
