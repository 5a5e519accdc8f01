package io.perigee.broker.group;

import io.perigee.broker.append.ClockSteps;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartDecoder;
import io.perigee.protocol.GroupStartReplyEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.List;

import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;

/**
 * Reads or stores the time from which a group gets the messages of a topic. The members decide which start counts; a
 * change names the start that it replaces, so that the first of two concurrent ones wins.
 */
final class GroupStartRequest extends QueueRequest
{
    private final GroupStartDecoder frame = new GroupStartDecoder();
    private final GroupStartReplyEncoder reply = new GroupStartReplyEncoder();
    /** One of {@link GroupStartAction}. */
    private int action;
    /** The time of a start, or the queue offset to move back to. */
    private long argument;
    private int startId;
    private int replacedId;
    private long nowMs;
    private List<ClockSteps.Step> steps = List.of();
    /** Null if none is stored. */
    private GroupStart stored;
    private boolean isUndated;
    private long offsetsAgeMs;
    private long startAgeMs;
    private long removedUntilMs;

    GroupStartRequest(final GroupCoordinator coordinator)
    {
        super(GroupStartDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        begin(frame.groupId(), frame.topicId(), frame.queueId());
        action = frame.action();
        argument = frame.argument();
        startId = frame.startId();
        replacedId = frame.replacedId();
        isDurable = GroupStartAction.READ != action;

        return isDurable ? RequestKind.GROUP_START_STORE : RequestKind.GROUP_START_READ;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Group group = groups.byId(groupId);
        // The client relies on a reading that is not older than its request.
        coordinator.writer.readClock();
        // Not the store time: that stands still after a small step back, and the client adds the time that passes.
        nowMs = coordinator.writer.clockMs();
        final ClockSteps clock = coordinator.writer.clock().steps();
        steps = clock.forward();
        session.clockBackMs = Math.min(session.clockBackMs, clock.backMs());
        final GroupStart committed = null == group ? null : group.start(topicId);
        final long backMs = coordinator.writer.clock().uncommittedBackMs(clock);
        stored = null == committed ? null : committed.before(backMs);
        isUndated = null != stored && stored.timeMs() <= clock.gapEndMs();
        offsetsAgeMs = null == group ? 0 : group.committedIn(coordinator.topics.byId(topicId))
            .mapToLong((offset) -> ageMs(offset.sinceMs, backMs)).max().orElse(0);
        // Any group may have been at a removed broker since long.
        startAgeMs = coordinator.hasLostBroker.test(coordinator.topics.nameOf(topicId), nowMs) ? Long.MAX_VALUE :
            null == committed ? 0 : ageMs(committed.sinceMs(), backMs);
        final long removedMs = Math.min(nowMs, coordinator.writer.removedUntilMs());
        removedUntilMs = 0 == removedMs ? 0 : Math.min(nowMs, removedMs + clock.forwardSinceMs(removedMs));
        if (GroupStartAction.READ == action)
        {
            return true;
        }

        finish(changeStatus());
        if (ErrorCode.OK.status() != status || storedId() != replacedId)
        {
            return true;
        }

        return GroupStartAction.MOVE_BACK == action ? moveBack(group) : store(clock.backMs() - session.clockBackMs);
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        reply.wrapAndApplyHeader(buffer, 0, header);
        for (int i = 0; i < GroupStartReplyEncoder.stepsLength() / 2; i++)
        {
            reply.steps(2 * i, i < steps.size() ? steps.get(i).endMs() : 0)
                .steps(2 * i + 1, i < steps.size() ? steps.get(i).sizeMs() : 0);
        }

        return reply.isUndated(isUndated ? 1 : 0)
            .nowMs(nowMs)
            .startMs(null == stored ? 0 : stored.timeMs())
            .startId(storedId())
            .hasOffsets(offsetsAgeMs > 0 ? 1 : 0)
            .offsetsAgeMs(Math.max(offsetsAgeMs, startAgeMs))
            .removedUntilMs(removedUntilMs)
            .status(status)
            .encodedLength();
    }

    private long ageMs(final long sinceMs, final long backMs)
    {
        return 0 == sinceMs ? Long.MAX_VALUE : Math.max(1, nowMs + backMs - sinceMs);
    }

    private int storedId()
    {
        return null == stored ? GroupStart.NONE : stored.id();
    }

    private ErrorCode changeStatus()
    {
        final boolean isValid = argument >= 0 && switch (action)
        {
            case GroupStartAction.STORE, GroupStartAction.STORE_AND_RESTART -> startId > 0;
            case GroupStartAction.MOVE_BACK -> GroupStart.NONE != replacedId;
            default -> false;
        };
        if (!isValid)
        {
            return ErrorCode.REQUEST_INVALID;
        }
        if (null == coordinator.groupOf(session, groupId))
        {
            return ErrorCode.NOT_A_MEMBER;
        }
        if (null == coordinator.topics.byId(topicId))
        {
            return ErrorCode.TOPIC_NOT_FOUND;
        }

        final boolean hasRoom = groups.startCount() < coordinator.ctx.get(MAX_OFFSETS) &&
            coordinator.writer.tableSpace().hasRoom(RowCost.OFFSET, groups.startCount() < groups.offsetCount() ? 0 : 1);
        return null != stored || hasRoom ? ErrorCode.OK : ErrorCode.LIMIT_REACHED;
    }

    /** @param backMs by which the clock may have stepped back since the member computed the time. */
    private boolean store(final long backMs)
    {
        GroupRecords.putStartRow(
            coordinator.scratch, 0, groupId, replacedId, new GroupStart(topicId, startId, argument).before(backMs));
        final long end = appendRow();
        if (end >= 0 && GroupStartAction.STORE_AND_RESTART == action)
        {
            restartMembers("an earlier start in topic " + coordinator.topics.byId(topicId).name() +
                " was found at another broker");
        }

        return end >= 0 || refuseAppend(end);
    }

    /** Also without an offset: the owner of the queue may be about to commit the later start. */
    private boolean moveBack(final Group group)
    {
        final CommittedOffset offset = group.offset(topicId, queueId);
        final long current = null == offset ? Group.NO_OFFSET : offset.currentOffset();

        return Group.NO_OFFSET != current && current <= argument || reset(argument);
    }
}
