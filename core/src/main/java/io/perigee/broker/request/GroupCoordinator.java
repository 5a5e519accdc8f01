package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.FailedMessages;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupRecords;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.Names;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.MAX_GROUPS;

/**
 * Answers requests of consumer groups: who is a member, and which member reads which queue. A queue has one owner at a
 * time. It is never taken from a member that is alive; members learn of each other, and release what is not theirs any
 * more. Part of the sequencer.
 */
final class GroupCoordinator
{
    private static final int SCRATCH_LENGTH = 1024;
    private static final int MAX_CLIENT_ID_LENGTH = 255;

    private final BrokerContext ctx;
    private final RecordWriter writer;
    private final TopicTable topics;
    private final GroupTable groups;
    private final UncommittedMetadata uncommitted;
    private final GroupMembers members;
    private final OffsetCoordinator offsets;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[SCRATCH_LENGTH]);
    private long termStartNs;
    private long nowNs;

    GroupCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupTable groups,
        final UncommittedMetadata uncommitted,
        final GroupMembers members,
        final OffsetCoordinator offsets)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.topics = groups.topics();
        this.groups = groups;
        this.uncommitted = uncommitted;
        this.members = members;
        this.offsets = offsets;
    }

    /** A term begins. The owners of the one before may be alive, and keep their queues for their full timeouts. */
    void beginTerm(final long newNowNs)
    {
        termStartNs = newNowNs;
        members.begin(writer.term());
    }

    void beginCycle(final long newNowNs)
    {
        nowNs = newNowNs;
    }

    boolean join(final BrokerEvent event)
    {
        if (uncommitted.isChanging())
        {
            // The group may be about to be deleted.
            return false;
        }
        if (!Names.isGroup(event.name))
        {
            event.status = ErrorCode.GROUP_NAME_INVALID.status();
            return true;
        }

        if (!find(event))
        {
            if (ctx.replica().isSlave())
            {
                event.status = ErrorCode.NOT_MASTER.status();
                return true;
            }
            if (groups.count() + groups.created().count() >= ctx.get(MAX_GROUPS))
            {
                event.refuse(Limit.GROUPS, ctx.get(MAX_GROUPS));
                return true;
            }
            final byte[] name = event.name.getBytes(StandardCharsets.UTF_8);
            final int groupId = groups.lastId() + groups.created().count() + 1;
            final int length = GroupRecords.putGroup(scratch, 0, groupId, name);
            final long end = writer.appendMetadata(RecordType.GROUP, 0, scratch, length);
            if (end < 0)
            {
                return MetadataCoordinator.refuse(event, end);
            }
            groups.created().add(event.name, new CreatedNames.Entry(groupId, 0, end));
            find(event);
        }

        final ErrorCode status = joinStatus(event);
        if (ErrorCode.OK != status)
        {
            event.status = status.status();
            event.groupId = 0;
            return true;
        }
        final int countBefore = members.of(event.groupId).length;
        event.generation =
            members.join(event.session, event.groupId, event.memberId, event.subscriptionHash, event.tagsHash);
        event.members = members.of(event.groupId);
        final long leaseStartMs =
            writer.storeTimestampMs() - TimeUnit.NANOSECONDS.toMillis(event.session.timeoutNs());
        if (event.members.length > countBefore &&
            !members.hasReturned(event.groupId, event.memberId, leaseStartMs))
        {
            onRebalance(event.groupId, members.name(event.groupId, event.session) + " joined", GroupMembers.NO_MEMBER);
        }

        return true;
    }

    private void onRebalance(final int groupId, final String reason, final long lostMemberId)
    {
        members.onRebalance(groupId, writer.storeTimestampMs(), reason, lostMemberId);
    }

    /** A topic was changed. Groups that consume it divide its queues again. */
    void onTopicChange(final BrokerEvent event)
    {
        for (int groupId = 1; groupId <= groups.lastId(); groupId++)
        {
            if (members.of(groupId).length > 0 && null != groups.byId(groupId).offset(event.topicId, 0))
            {
                onRebalance(groupId, "topic " + event.name +
                    (EventKind.TOPIC_DELETE == event.kind ? " was deleted" : " was altered"), GroupMembers.NO_MEMBER);
            }
        }
    }

    private ErrorCode joinStatus(final BrokerEvent event)
    {
        final IntHashSet joined = event.session.groupIds;
        if (0 != event.memberId && (!joined.isEmpty() && !joined.contains(event.groupId) ||
            event.session.clientId.length() > MAX_CLIENT_ID_LENGTH))
        {
            return ErrorCode.REQUEST_INVALID;
        }
        for (final GroupMembers.Member member : members.of(event.groupId))
        {
            final boolean isOther =
                event.session != member.session() && (0 == event.memberId || event.memberId != member.memberId());
            if (isOther && (0 == event.memberId || 0 == member.memberId()))
            {
                return ErrorCode.GROUP_TAKEN;
            }
            if (isOther && !member.subscribesAs(event.subscriptionHash, event.tagsHash))
            {
                return ErrorCode.SUBSCRIPTION_DIFFERS;
            }
        }

        return ErrorCode.OK;
    }

    /**
     * Delete a group without members, with its offsets and the messages that wait for a retry: a later group of that
     * name would get them. Their topic is deleted first, so that a request that was cut short can be repeated.
     */
    boolean delete(final BrokerEvent event)
    {
        final String retryTopic = FailedMessages.RETRY_TOPIC_PREFIX + event.name;
        if (uncommitted.isChanging() || null != groups.created().get(event.name) || null != topics.created().get(retryTopic))
        {
            return false;
        }
        final Group group = groups.byName(event.name);
        if (null == group || members.of(group.id()).length > 0)
        {
            event.status = (null == group ? ErrorCode.GROUP_NOT_FOUND : ErrorCode.GROUP_IN_USE).status();
            return true;
        }

        final Topic retries = topics.byName(retryTopic);
        final long end = null != retries ? writer.appendMetadata(RecordType.TOPIC_DELETE, retries.id(), scratch, 0) :
            writer.appendMetadata(
                RecordType.GROUP_DELETE, 0, scratch, GroupRecords.putGroupDelete(scratch, 0, group.id()));
        if (end < 0)
        {
            return MetadataCoordinator.refuse(event, end);
        }
        uncommitted.onChange(end);
        event.endPosition = end;
        if (null == retries)
        {
            members.remove(group.id());
        }

        return null == retries;
    }

    boolean describe(final BrokerEvent event)
    {
        find(event);
        event.status = (Names.isGroup(event.name) ? ErrorCode.OK : ErrorCode.GROUP_NAME_INVALID).status();

        return true;
    }

    /**
     * Enter the group of a name in the answer, which waits until the group is committed.
     *
     * @return false if there is no such group.
     */
    private boolean find(final BrokerEvent event)
    {
        final Group group = groups.byName(event.name);
        final CreatedNames.Entry created = groups.created().get(event.name);
        if (null != group)
        {
            event.groupId = group.id();
        }
        else if (null != created)
        {
            event.groupId = created.id();
            event.endPosition = created.endPosition();
        }

        return null != group || null != created;
    }

    boolean poll(final BrokerEvent event)
    {
        final boolean isMember = members.isMember(event.session, event.groupId, event.generation);
        event.status = (isMember ? ErrorCode.OK : ErrorCode.NOT_A_MEMBER).status();

        return true;
    }

    /** Give a queue to a member, or take it back from one. */
    boolean lease(final BrokerEvent event)
    {
        final Group group = groups.byId(event.groupId);
        final GroupMembers.Member member = members.find(event.session, event.groupId);
        final TopicQueue queue = offsets.queue(event);
        if (null == group || null == member || 0 == member.memberId())
        {
            event.status = ErrorCode.NOT_A_MEMBER.status();
        }
        else if (null != queue && offsets.hasRoom(event, group))
        {
            final CommittedOffset offset = group.committed(event.topicId, event.queueId);
            final QueueOwner owner = owner(offset, queue);
            return event.isRelease ?
                release(event, offset, owner) : acquire(event, member.memberId(), offset, owner);
        }

        return true;
    }

    private QueueOwner owner(final CommittedOffset offset, final TopicQueue queue)
    {
        final Lease lease = queue.lease(offset.groupId());
        if (null == offset.owner && null != lease)
        {
            offset.owner = new QueueOwner(
                lease, null, lease.isOwned() ? termStartNs + lease.timeoutNs() : termStartNs);
        }

        return (QueueOwner)offset.owner;
    }

    private boolean acquire(
        final BrokerEvent event, final long memberId, final CommittedOffset offset, final QueueOwner owner)
    {
        if (null != owner && owner.isTakenFor(memberId, nowNs))
        {
            owner.waiting = event.session;
            owner.waitingAmong = members.of(event.groupId);
            if (owner.isOffered && null != owner.session())
            {
                owner.isOffered = false;
                event.members = owner.waitingAmong;
                event.waiting = owner.session();
            }
            event.status = ErrorCode.QUEUE_TAKEN.status();
            event.retryMs = (int)TimeUnit.NANOSECONDS.toMillis(owner.remainingNs(nowNs) + 999_999);
            return true;
        }

        final int timeoutMs = (int)TimeUnit.NANOSECONDS.toMillis(event.session.timeoutNs());
        final Lease lease = new Lease(event.groupId, members.nextGeneration(), memberId, timeoutMs);
        final long end = append(offset, lease);
        if (end < 0)
        {
            return MetadataCoordinator.refuse(event, end);
        }
        offset.owner = new QueueOwner(lease, event.session, nowNs);
        event.wasTaken =
            null != owner && memberId != owner.lease().memberId() && owner.lease().generation() > event.generation;
        event.generation = lease.generation();
        event.queueOffset = offset.currentOffset();
        event.resetEpoch = offset.resetEpoch();
        event.endPosition = end;

        return true;
    }

    private boolean release(final BrokerEvent event, final CommittedOffset offset, final QueueOwner owner)
    {
        if (null == owner || !owner.isOwner(event.session, event.generation))
        {
            event.status = ErrorCode.QUEUE_TAKEN.status();
            return true;
        }
        if (event.isOffer)
        {
            owner.isOffered = owner.waitingAmong != members.of(event.groupId);
            event.status = (owner.isOffered ? ErrorCode.QUEUE_TAKEN : ErrorCode.OK).status();
            return true;
        }
        if (!release(offset, owner))
        {
            return false;
        }
        event.members = null == owner.waiting ? null : members.of(event.groupId);
        event.waiting = owner.waiting;

        return true;
    }

    /**
     * Free a queue. If the disk is full, the next owner begins where this one has ended all the same: the offsets are
     * here.
     *
     * @return false if the log is not ready ahead.
     */
    private boolean release(final CommittedOffset offset, final QueueOwner owner)
    {
        final Lease released = new Lease(offset.groupId(), owner.lease().generation(), 0, 0);
        if (RecordWriter.NOT_READY == offsets.appendChanged() || RecordWriter.NOT_READY == append(offset, released))
        {
            return false;
        }
        owner.onLost(nowNs);

        return true;
    }

    private long append(final CommittedOffset offset, final Lease lease)
    {
        GroupRecords.putLeasesRow(scratch, 0, offset.topicId(), offset.queueId(), lease);
        return writer.appendMetadata(RecordType.LEASES, 0, scratch, GroupRecords.LEASES_ROW_LENGTH);
    }

    /**
     * End the memberships of a session. A member that may still be alive keeps its queues until its lease has ended.
     *
     * @return false if the log is not ready ahead: call again in the next cycle.
     */
    boolean leave(final BrokerEvent event)
    {
        if (RecordWriter.NOT_READY == offsets.appendChanged())
        {
            return false;
        }
        final ClientSession session = event.session;
        final IntHashSet.IntIterator joined = session.groupIds.iterator();
        while (joined.hasNext())
        {
            event.groupId = joined.nextValue();
            final Group group = groups.byId(event.groupId);
            if (null != group && !leave(group, session, event.leaseEndNs))
            {
                return false;
            }
            final GroupMembers.Member member = members.find(session, event.groupId);
            if (null != member)
            {
                final boolean isLost = event.leaseEndNs - nowNs > 0 || ErrorCode.OK != session.closeStatus;
                onRebalance(event.groupId, members.name(event.groupId, session) +
                    (isLost ? " was disconnected" : " left"), isLost ? member.memberId() : GroupMembers.NO_MEMBER);
            }
            members.leave(session, event.groupId);
            event.members = members.of(event.groupId);
        }
        session.groupIds.clear();

        return true;
    }

    private boolean leave(final Group group, final ClientSession session, final long leaseEndNs)
    {
        for (final CommittedOffset offset : group.offsets())
        {
            final QueueOwner owner = (QueueOwner)offset.owner;
            if (null != owner && owner.isIn(session))
            {
                if (leaseEndNs - nowNs > 0)
                {
                    owner.onLost(leaseEndNs);
                }
                else if (!release(offset, owner))
                {
                    return false;
                }
            }
        }

        return true;
    }
}
