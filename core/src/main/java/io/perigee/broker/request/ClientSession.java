package io.perigee.broker.request;

import io.perigee.broker.append.RecordLoad;
import io.perigee.broker.session.Session;
import io.perigee.broker.session.Throttle;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import io.perigee.protocol.access.Right;
import io.perigee.transport.Link;
import org.agrona.collections.IntHashSet;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client's session on the request lane. Ingress receives on it, the ack stage answers; the only word between them
 * outside the ring is how many requests have been answered.
 */
public final class ClientSession extends Session
{
    private static final int INITIAL_GROUPS = 2;
    private static final VarHandle ANSWERED;

    static
    {
        try
        {
            ANSWERED = MethodHandles.lookup().findVarHandle(ClientSession.class, "answered", long.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    /** Set at Connect, before the session passes through the ring for the first time. */
    public String clientId = "";

    /** Ingress: requests that went into the ring. */
    public long claimed;
    public final SendModel sendModel = new SendModel();
    /** Ingress: why the session is over. */
    public ErrorCode closeStatus = ErrorCode.OK;
    /** Ingress: until when the client of a session that is over may consume the queues that it had. */
    public long leaseEndNs;
    /** Ingress: the large message of which parts are missing, else null. */
    public LargePayload largePayload;
    /** Ingress: the memory for parts that the client's process holds; null until the session needs some. */
    LargePayloadPool.ProcessShare process;
    /** Ingress: paces the sends of a user; otherwise null. */
    public Throttle throttle;
    /** Ingress: loads the record that the next frame names. */
    public final RecordLoad load = new RecordLoad();
    /** Ingress: the last producer id of the client, and the id that is stored for it. */
    private long producerId;
    private long ownedProducerId;

    /** Sequencer: the groups that the session has joined; others may have joined them since. */
    public final IntHashSet groupIds = new IntHashSet(INITIAL_GROUPS);
    /** Sequencer: what it reads as a member, in its own words. */
    public String subscription = "";
    /** Sequencer: the sum of the clock's steps back when the client first read the clock. */
    public long clockBackMs = Long.MAX_VALUE;
    /** Sequencer: whether it has opened a feed. */
    public boolean hasFeed;
    /** Sequencer: the epoch of the last step that was refused. */
    public int refusedStepEpoch = StepLayout.REFUSED_EPOCH;
    /** Sequencer: the parts of a policy that have come; null without any. */
    public ByteBuffer policyParts;
    /** Sequencer: the rights that its memberships and leases rest on. Ingress reads them after a new policy. */
    private final Set<Map.Entry<Right, String>> heldRights = ConcurrentHashMap.newKeySet();

    /** Whether a page of the list of clients waits to be sent. Set by the sequencer, and cleared by the ack stage. */
    public volatile boolean hasClientPage;

    /** Ack stage: answers that were not sent yet; made when the session connects. */
    public ReplyQueue replies;
    /** Ack stage: the last notice, null without one, and how many of its parts are still to be sent. */
    public Clients.Notice notice;
    public int unsentParts;
    /** Ack stage: whether it has started a {@link io.perigee.protocol.TopicWatch}. */
    public boolean watchesTopics;
    /** Ack stage: since when answers could not be sent; 0 if they can. */
    public long blockedSinceNs;
    /** Ack stage: whether the session stands in the list of those with answers. */
    public boolean isDirty;
    /** Ack stage: what the client is told at Connect. */
    public ErrorCode connectStatus;
    /** Ack stage: whether the session has ended. */
    public boolean isOver;

    private long answered;

    /** Whether it only waits until this member leads. Set at Connect; then the ack agent. */
    public boolean isStandby;

    public ClientSession(final Link link)
    {
        super(link);
    }

    /** Whether there is anything to send. The ack stage only. */
    public boolean hasUnsent()
    {
        return !replies.isEmpty() || unsentParts > 0;
    }

    /**
     * Requests of this session that are in the ring or have an answer that was not sent yet. Ingress only.
     *
     * @return count.
     */
    public long inFlight()
    {
        return claimed - (long)ANSWERED.getAcquire(this);
    }

    /**
     * Some answers have been sent. The ack stage only.
     *
     * @param count of requests that they answer.
     */
    public void onAnswered(final int count)
    {
        ANSWERED.setRelease(this, (long)ANSWERED.get(this) + count);
    }

    /** As {@link #ownedId}, without allocation while the producer stays the same. Ingress only. */
    public long ownedProducerId(final long clientsId)
    {
        if (clientsId != producerId)
        {
            producerId = clientsId;
            ownedProducerId = ownedId(clientsId);
        }

        return ownedProducerId;
    }

    /** Let the session end when its user loses a right, so that other members get its queues. The sequencer only. */
    public void hold(final Right right, final String name)
    {
        if (null != user)
        {
            heldRights.add(Map.entry(right, name));
        }
    }

    /** Audit a refusal at a limit of waiting messages, and return its code. */
    public ErrorCode refuseWaiting(final String action, final String topic)
    {
        if (null != user)
        {
            onRefusal(action, topic, null, ErrorCode.TOO_MUCH_WAITING);
        }
        return ErrorCode.TOO_MUCH_WAITING;
    }

    @Override
    protected boolean hasLostRight()
    {
        return heldRights.stream().anyMatch((held) -> !user.rights().allows(held.getKey(), held.getValue()));
    }
}
