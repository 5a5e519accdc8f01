package io.perigee.broker.simulation;

import io.perigee.broker.simulation.BrokerPromises.Request;
import io.perigee.broker.simulation.DurableLog.GroupQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.LeaseRequestDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.OffsetCommitDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.sim.Trace;
import io.perigee.sim.TraceKind;
import org.agrona.DirectBuffer;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks the leases that a broker gives to the members of groups: their generations rise, and an owner starts where the
 * group has committed. If the broker dies, the group loses commits that were not stored yet, but none from before the
 * owner got the queue.
 */
final class GroupRules
{
    private static final int NOBODY = -1;

    private final Trace trace;
    private final boolean isSync;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final LeaseRequestDecoder leaseRequestDecoder = new LeaseRequestDecoder();
    private final LeaseReplyDecoder leaseReplyDecoder = new LeaseReplyDecoder();
    private final OffsetCommitDecoder commitDecoder = new OffsetCommitDecoder();
    private final OffsetReplyDecoder offsetReplyDecoder = new OffsetReplyDecoder();
    private final TopicReplyDecoder topicReplyDecoder = new TopicReplyDecoder();
    private final Map<Request, Asked> asked = new HashMap<>();
    private final Map<GroupQueue, Lease> leases = new HashMap<>();
    private final Map<String, Integer> topicIds = new HashMap<>();
    private final Map<Integer, Integer> groupIdByActor = new HashMap<>();

    GroupRules(final Trace trace, final boolean isSync)
    {
        this.trace = trace;
        this.isSync = isSync;
    }

    /** Whether a member has the lease of a queue, so that its listener may be called. */
    boolean isOwner(final int actorId, final String topic, final int queueId)
    {
        final Lease lease = leases.get(new GroupQueue(
            groupIdByActor.getOrDefault(actorId, 0), topicIds.getOrDefault(topic, 0), queueId));
        return null != lease && actorId == lease.ownerId;
    }

    void onFrame(
        final int templateId, final int senderId, final int receiverId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case LeaseRequestDecoder.TEMPLATE_ID:
                onLeaseRequest(senderId, leaseRequestDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
                break;

            case LeaseReplyDecoder.TEMPLATE_ID:
                onLeaseReply(receiverId, leaseReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
                break;

            case OffsetCommitDecoder.TEMPLATE_ID:
                onCommit(commitDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
                break;

            case OffsetReplyDecoder.TEMPLATE_ID:
                onOffsetReply(offsetReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
                break;

            case TopicReplyDecoder.TEMPLATE_ID:
                topicReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                if (ErrorCode.OK.status() == topicReplyDecoder.status())
                {
                    topicIds.put(topicReplyDecoder.topicName(), topicReplyDecoder.topicId());
                }
                break;

            default:
                break;
        }
    }

    private void onLeaseRequest(final int memberId, final LeaseRequestDecoder request)
    {
        groupIdByActor.put(memberId, request.groupId());
        final boolean isKept = request.release() >= 2;
        asked.put(new Request(request.sessionId(), request.sequence()), isKept ? null : new Asked(
            new GroupQueue(request.groupId(), request.topicId(), request.queueId()),
            request.generation(), 0 != request.release()));
    }

    private void onLeaseReply(final int memberId, final LeaseReplyDecoder reply)
    {
        final Asked request = asked.remove(new Request(reply.sessionId(), reply.requestSequence()));
        if (ErrorCode.OK.status() != reply.status() || null == request)
        {
            return;
        }
        final Lease lease = leases.computeIfAbsent(request.queue, (queue) -> new Lease());
        if (request.isRelease)
        {
            trace.record(TraceKind.QUEUE_RELEASED, memberId, request.queue.queueId());
            lease.ownerId = lease.generation == request.generation ? NOBODY : lease.ownerId;
            return;
        }

        if (reply.resetEpoch() > lease.resetEpoch)
        {
            // A member that finds an earlier start at another broker moves its group back.
            lease.resetEpoch = reply.resetEpoch();
            lease.offset = -1;
            lease.storedOffset = -1;
        }
        final boolean isSameTerm = term(lease.generation) == term(reply.generation());
        final long lowestOffset = isSameTerm ? Math.max(lease.storedOffset, lease.offset) : lease.storedOffset;
        if (reply.generation() <= lease.generation || isSync && reply.queueOffset() < lowestOffset)
        {
            throw new AssertionError("a lease of " + request.queue + " has generation " + reply.generation() +
                " after " + lease.generation + ", and offset " + reply.queueOffset() + " after " + lowestOffset);
        }
        if (memberId != lease.lastOwnerId)
        {
            if (0 != lease.generation)
            {
                trace.record(TraceKind.QUEUE_TAKEN_OVER, memberId, request.queue.queueId());
            }
            lease.storedOffset = reply.queueOffset();
        }
        lease.offset = reply.queueOffset();
        lease.generation = reply.generation();
        lease.ownerId = memberId;
        lease.lastOwnerId = memberId;
    }

    private void onCommit(final OffsetCommitDecoder commit)
    {
        asked.put(new Request(commit.sessionId(), commit.sequence()), new Asked(
            new GroupQueue(commit.groupId(), commit.topicId(), commit.queueId()), commit.generation(), false));
    }

    private void onOffsetReply(final OffsetReplyDecoder reply)
    {
        final Asked commit = asked.remove(new Request(reply.sessionId(), reply.requestSequence()));
        final Lease lease = null == commit ? null : leases.get(commit.queue);
        if (null != lease && ErrorCode.OK.status() == reply.status() && commit.generation == lease.generation)
        {
            lease.offset = Math.max(lease.offset, reply.queueOffset());
        }
    }

    private static long term(final long generation)
    {
        return generation >>> Integer.SIZE;
    }

    /** A request for a lease, or a commit. */
    private record Asked(GroupQueue queue, long generation, boolean isRelease)
    {
    }

    /** The last lease of a queue. */
    private static final class Lease
    {
        private int ownerId = NOBODY;
        private int lastOwnerId = NOBODY;
        private int resetEpoch;
        private long generation;
        /** That the broker has accepted in this term. */
        private long offset = -1;
        /** That survives the broker. */
        private long storedOffset = -1;
    }
}
