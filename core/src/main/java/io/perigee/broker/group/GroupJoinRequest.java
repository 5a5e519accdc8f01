package io.perigee.broker.group;

import io.perigee.broker.config.RowCost;
import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.journal.Names;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.CommitKind;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupJoinDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.access.Right;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.MAX_GROUPS;

/** Makes the session a member of a group, which is created if it is new. */
final class GroupJoinRequest extends GroupRequest
{
    private static final int MAX_CLIENT_ID_LENGTH = 255;

    private final GroupJoinDecoder frame = new GroupJoinDecoder();
    private long subscriptionHash;
    /** Of the names of its tags. */
    private long tagsHash;
    private int commitKind;
    private String name;
    private String subscription;

    GroupJoinRequest(final GroupCoordinator coordinator)
    {
        super(GroupJoinDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        memberId = frame.memberId();
        subscriptionHash = frame.subscriptionHash();
        tagsHash = frame.tagsHash();
        commitKind = frame.commitKind();
        name = frame.groupName();
        subscription = Clients.shortened(frame.subscription());

        return RequestKind.GROUP_JOIN;
    }

    @Override
    public String groupName()
    {
        return name;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (coordinator.uncommitted.isChanging())
        {
            // The group may be about to be deleted.
            return false;
        }
        if (!Names.isGroup(name))
        {
            return finish(ErrorCode.GROUP_NAME_INVALID);
        }
        if (find(name))
        {
            return join();
        }
        if (!server.writesLog())
        {
            return finish(server.refusal());
        }
        if (groups.count() + groups.created().count() >= coordinator.ctx.get(MAX_GROUPS))
        {
            return refuse(Limit.GROUPS, coordinator.ctx.get(MAX_GROUPS));
        }
        if (!requireHeap(coordinator.writer, RowCost.GROUP, 1))
        {
            return true;
        }

        final int id = groups.lastId() + groups.created().count() + 1;
        final int length = GroupRecords.putGroup(coordinator.scratch, 0, id, name.getBytes(StandardCharsets.UTF_8));
        final long end = coordinator.writer.appendMetadata(RecordType.GROUP, 0, coordinator.scratch, length);
        if (end < 0)
        {
            return refuseAppend(end);
        }
        groups.created().add(name, new CreatedNames.Entry(id, 0, end));

        return find(name) && join();
    }

    private boolean join()
    {
        final ErrorCode code = joinStatus();
        if (ErrorCode.OK != code)
        {
            groupId = 0;
            return finish(code);
        }

        final int countBefore = members.of(groupId).length;
        generation = members.join(session, groupId, memberId, subscriptionHash, tagsHash, commitKind);
        session.subscription = 0 == memberId ? "" : subscription;
        session.hold(Right.GROUPS, name);
        notice = new MembersNotice(groupId, members.of(groupId), null);
        final long leaseStartMs =
            coordinator.writer.storeTimestampMs() - TimeUnit.NANOSECONDS.toMillis(session.timeoutNs());
        if (members.of(groupId).length > countBefore && !members.hasReturned(groupId, memberId, leaseStartMs))
        {
            coordinator.onRebalance(groupId, members.name(groupId, session) + " joined", GroupMembers.NO_MEMBER);
        }

        return true;
    }

    private ErrorCode joinStatus()
    {
        final IntHashSet joined = session.groupIds;
        if (0 != memberId &&
            (!joined.isEmpty() && !joined.contains(groupId) || session.clientId.length() > MAX_CLIENT_ID_LENGTH))
        {
            return ErrorCode.REQUEST_INVALID;
        }
        final long ownedId = session.ownedId(memberId);
        for (final GroupMembers.Member member : members.of(groupId))
        {
            final boolean isOther = session != member.session() && (0 == memberId || ownedId != member.ownedId());
            if (isOther && (0 == memberId || 0 == member.memberId()))
            {
                return ErrorCode.GROUP_TAKEN;
            }
            if (isOther && !member.commitsAs(commitKind))
            {
                return kindMismatch();
            }
            if (isOther && !member.subscribesAs(subscriptionHash, tagsHash))
            {
                return ErrorCode.SUBSCRIPTION_DIFFERS;
            }
        }

        return ErrorCode.OK;
    }

    private ErrorCode kindMismatch()
    {
        return CommitKind.STEPS == commitKind ? ErrorCode.GROUP_WITHOUT_STEPS : ErrorCode.GROUP_USES_STEPS;
    }
}
