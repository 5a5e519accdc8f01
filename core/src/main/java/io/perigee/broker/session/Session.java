package io.perigee.broker.session;

import io.perigee.broker.state.AuditQueue;
import io.perigee.broker.state.Caller;
import io.perigee.broker.state.Term;
import io.perigee.journal.record.SenderField;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.Staleness;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A client's connection to one lane of the broker. One agent receives on it, another one may send: each owns its
 * fields.
 */
public abstract class Session
{
    private static final UnsafeBuffer NO_BODY = new UnsafeBuffer(new byte[0]);

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Link link;
    private AuditQueue audit;
    private Caller caller;

    public final Activity activity = new Activity();

    /** Set at Connect; null on a lane whose sessions are not listed. */
    public ConnectInfo info;

    /** Set with it: the place of the session among the {@link OpenSessions}, from 1. */
    public long listKey;

    /** Whether an administrator has disconnected the client. The receiver then ends the session. */
    public volatile boolean isDisconnectDue;

    /** Set when the link opens; null for shared memory and plain UDP. */
    public Identity identity;
    /** Set with it: stands in the records of its messages. */
    public SenderField sender = SenderField.NONE;
    /** Set with it; null unless the policy limits the session. */
    public User user;
    /** Receiver: the links of its principal; null without an identity. */
    MutableInteger linkCount;
    /** Follows the sentence of a refusal. Set before the sending agent gets that. */
    String refusalDetail = "";

    /** Set at Connect, before the sending agent sees the session. */
    public long id;
    long incarnation;
    /** The session that the client had before; 0 if none. */
    public long previousId;
    public int maxInFlight;
    long timeoutNs;
    /** Whether both sides exchange Trace frames. */
    public boolean isTraced;
    /** Whether the client sends the scratch messages of a warm-up, which the latency metrics leave out. */
    public boolean isScratch;
    /** Whether the client gets a StaleNotice. */
    boolean takesStaleNotices;

    /** Receiver: whether it has fetched a snapshot, as a replica does that copies the log before its start. */
    public boolean isCopying;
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
    /** Sender: as it was last reported to the client. */
    Staleness staleness = Staleness.NONE;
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

    /** Whether the client has ended the session itself. Other agents may read it once the session is over. */
    public final boolean isLeft()
    {
        return isLeft;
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

    /**
     * The same for the next frame of the session. It wraps the encoder, and writes the header, the id and the sequence.
     *
     * @param restLength of the groups and data after the fixed fields.
     */
    public final boolean tryClaim(final MessageEncoderFlyweight frame, final int restLength)
    {
        if (!tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + frame.sbeBlockLength() + restLength))
        {
            return false;
        }
        final MutableDirectBuffer buffer = link.claimedBuffer();
        final int body = link.claimedOffset() + MessageHeaderEncoder.ENCODED_LENGTH;
        header.wrap(buffer, link.claimedOffset()).blockLength(frame.sbeBlockLength())
            .templateId(frame.sbeTemplateId()).schemaId(frame.sbeSchemaId()).version(frame.sbeSchemaVersion());
        buffer.putLong(body + KeepAliveEncoder.sessionIdEncodingOffset(), id, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(body + KeepAliveEncoder.sequenceEncodingOffset(), nextSendSequence, ByteOrder.LITTLE_ENDIAN);
        frame.wrap(buffer, body);
        return true;
    }

    /** Send the frame whose encoder {@link #tryClaim(MessageEncoderFlyweight, int)} has wrapped. */
    public final void commit()
    {
        nextSendSequence++;
        link.commit();
    }

    /** Send a copy of a frame; the result is that of {@link #tryClaim(int)}. */
    public final boolean offer(final DirectBuffer frame, final int lengthBytes)
    {
        return isAccepted(link.offer(frame, 0, lengthBytes, NO_BODY, 0, 0));
    }

    /** Whether an open session has the certificate of a replica. */
    public final boolean isPeer()
    {
        return null != identity && Principal.Kind.BROKER == identity.principal().kind();
    }

    /** Whether it has the certificate of a gateway, which applies the policy to its own clients. */
    public final boolean isGateway()
    {
        return null != identity && Principal.Kind.GATEWAY == identity.principal().kind();
    }

    /** Whether it is trusted for being on the broker's host. A certificate has only its own rights there. */
    public final boolean isLocal()
    {
        return null == identity && (link.isSharedMemory() || link.isLocal());
    }

    /**
     * The id that is stored for a producer or member id of the client. It is a one-way function of the principal, so
     * that no other principal can choose it. Allocates for a session with an identity.
     */
    public final long ownedId(final long clientsId)
    {
        return null == identity || 0 == clientsId ? clientsId : Math.max(1,
            Policy.digest((identity.principal() + " " + clientsId).getBytes(StandardCharsets.UTF_8)) >>> 1);
    }

    /** Count and audit a refusal; the topic and the group may be null. Any agent; does not allocate. */
    public final void onRefusal(final String action, final String topic, final String group, final ErrorCode result)
    {
        audit.onRefusal(caller, action, topic, group, result);
    }

    /** Audit an administrative change. Any agent. */
    public final void onChange(final String action, final AuditQueue.Entry change, final ErrorCode result)
    {
        audit.onChange(caller, action, change, result);
    }

    /** Whether the session of a user holds something that the policy no longer allows. The receiver only. */
    protected boolean hasLostRight()
    {
        return false;
    }

    /**
     * Called by the receiver once a second, to update the lag of the {@link #activity}.
     *
     * @param silenceNs since the client's last frame.
     * @return the amount of work done.
     */
    protected int sampleLag(final long nowNs, final long silenceNs)
    {
        return 0;
    }

    final void identify(final AuditQueue queue)
    {
        audit = queue;
        identity = link.identity();
        caller = Caller.of(link);
    }

    final boolean isOpen()
    {
        return isConnected && !isClosing;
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
