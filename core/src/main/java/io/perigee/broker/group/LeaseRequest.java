package io.perigee.broker.group;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LeaseReplyEncoder;
import io.perigee.protocol.LeaseRequestDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.access.Right;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Gives a queue to a member, or takes it back. A queue has one owner at a time. It is never taken from a member that is
 * alive; members learn of each other, and release what is not theirs any more.
 */
final class LeaseRequest extends QueueRequest
{
    private static final int ACQUIRE = 0;
    private static final int RELEASE = 1;
    /** The owner only asks whether another member waits for the queue. */
    private static final int OFFER = 2;
    /** The member leaves its group. Its session keeps each lease until it releases it, or ends. */
    private static final int LEAVE = 3;
    /** All leases of the session get a new timeout. */
    private static final int SET_TIMEOUT = 4;
    private static final int MAX_ORDERLY_MS = 3_600_000;

    private final LeaseRequestDecoder frame = new LeaseRequestDecoder();
    private final LeaseReplyEncoder reply = new LeaseReplyEncoder();
    private int action;
    /** The timeout that an orderly member needs; not positive for other members. */
    private int orderlyMs;
    /** Whether another member had the queue since the last lease. */
    private boolean wasTaken;
    /** Of a queue that is taken: when its lost owner loses it; 0 if the owner is connected. */
    private int retryMs;

    LeaseRequest(final GroupCoordinator coordinator)
    {
        super(LeaseRequestDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        begin(frame.groupId(), frame.topicId(), frame.queueId());
        generation = frame.generation();
        action = frame.release();
        orderlyMs = Math.min(frame.orderlyMs(), MAX_ORDERLY_MS);
        wasTaken = false;
        retryMs = 0;

        return RequestKind.LEASE;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Group group = groups.byId(groupId);
        final GroupMembers.Member member = members.find(session, groupId);
        final boolean isAllowed = null == member ?
            (RELEASE == action || SET_TIMEOUT == action) && session.groupIds.contains(groupId) : 0 != member.memberId();
        if (null == group || !isAllowed)
        {
            return finish(ErrorCode.NOT_A_MEMBER);
        }
        if (LEAVE == action)
        {
            return leave();
        }
        if (SET_TIMEOUT == action)
        {
            return setTimeout(group);
        }
        final TopicQueue queue = queue();
        if (null == queue || !hasRoom(group))
        {
            return true;
        }

        final CommittedOffset offset = group.committed(topicId, queueId);
        final Lease stored = queue.lease(groupId);
        if (null == offset.owner && null != stored)
        {
            offset.owner = QueueOwner.ofEarlierTerm(stored, coordinator.termStartNs);
        }

        return ACQUIRE == action ? acquire(member.ownedId(), offset, nowNs) : release(offset, nowNs);
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return reply.wrapAndApplyHeader(buffer, 0, header)
            .generation(generation)
            .queueOffset(queueOffset)
            .resetEpoch(resetEpoch)
            .status(status)
            .wasTaken(wasTaken ? 1 : 0)
            .retryMs(retryMs)
            .reachedLimit(limit)
            .afterLoss(isAfterLoss ? 1 : 0)
            .encodedLength();
    }

    private boolean leave()
    {
        coordinator.onRebalance(groupId, members.name(groupId, session) + " left", GroupMembers.NO_MEMBER);
        members.leave(session, groupId);
        notice = new MembersNotice(groupId, members.of(groupId), null);
        return true;
    }

    private boolean setTimeout(final Group group)
    {
        for (final CommittedOffset offset : group.offsets())
        {
            final QueueOwner owner = offset.owner;
            if (null != owner && owner.isIn(session) && timeoutMs() != owner.lease().timeoutMs())
            {
                if (RecordWriter.NOT_READY == coordinator.append(offset, owner.lease().withTimeout(timeoutMs())))
                {
                    return false;
                }
                owner.timeoutMs(timeoutMs());
            }
        }

        return true;
    }

    private int timeoutMs()
    {
        return Math.max(orderlyMs, (int)TimeUnit.NANOSECONDS.toMillis(session.timeoutNs()));
    }

    private boolean acquire(final long newOwnerId, final CommittedOffset offset, final long nowNs)
    {
        final QueueOwner owner = null != offset.owner || orderlyMs <= 0 ?
            offset.owner : groups.orphanedLeases.owner(groupId, topicName(), queueId, coordinator.termStartNs);
        if (null != owner && owner.isTakenFor(newOwnerId, nowNs))
        {
            owner.waiting = session;
            owner.waitingAmong = members.of(groupId);
            if (owner.isOffered && null != owner.session())
            {
                owner.isOffered = false;
                notice = new MembersNotice(groupId, owner.waitingAmong, owner.session());
            }
            retryMs = (int)TimeUnit.NANOSECONDS.toMillis(owner.remainingNs(nowNs) + 999_999);
            return finish(ErrorCode.QUEUE_TAKEN);
        }

        final Lease lease = new Lease(groupId, members.nextGeneration(), newOwnerId, timeoutMs());
        final long end = coordinator.append(offset, lease);
        if (end < 0)
        {
            return refuseAppend(end);
        }
        offset.owner = new QueueOwner(lease, session, nowNs);
        wasTaken = null != owner && newOwnerId != owner.lease().memberId() && owner.lease().generation() > generation;
        session.hold(Right.READ, topicName());
        generation = lease.generation();
        answerWith(offset);
        endPosition = end;

        return true;
    }

    private boolean release(final CommittedOffset offset, final long nowNs)
    {
        final QueueOwner owner = offset.owner;
        if (null == owner || !owner.isOwner(session, generation))
        {
            return finish(ErrorCode.QUEUE_TAKEN);
        }
        if (OFFER == action)
        {
            owner.isOffered = owner.waitingAmong != members.of(groupId);
            return finish(owner.isOffered ? ErrorCode.QUEUE_TAKEN : ErrorCode.OK);
        }
        if (!coordinator.release(offset, nowNs))
        {
            return false;
        }
        notice = null == owner.waiting ? null : new MembersNotice(groupId, members.of(groupId), owner.waiting);

        return true;
    }
}
