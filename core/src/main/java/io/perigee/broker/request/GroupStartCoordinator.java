package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupRecords;
import io.perigee.broker.group.GroupStart;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupStartAction;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;

/**
 * Answers requests about the time from which a group gets the messages of a topic. The members decide which start
 * counts; a change names the start that it replaces, so that the first of two concurrent ones wins. Part of the
 * sequencer.
 */
final class GroupStartCoordinator
{
    private final BrokerContext ctx;
    private final RecordWriter writer;
    private final TopicTable topics;
    private final GroupTable groups;
    private final GroupMembers members;
    private final OffsetCoordinator offsets;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[GroupRecords.OFFSETS_ROW_LENGTH]);

    GroupStartCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupTable groups,
        final GroupMembers members,
        final OffsetCoordinator offsets)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.topics = groups.topics();
        this.groups = groups;
        this.members = members;
        this.offsets = offsets;
    }

    /** Returns false if the log is not ready ahead: try again in the next cycle. */
    boolean answer(final BrokerEvent event)
    {
        final GroupStartRequest request = event.groupStart;
        final Group group = groups.byId(event.groupId);
        // The client relies on a reading that is not older than its request.
        writer.readClock();
        request.nowMs = writer.storeTimestampMs();
        request.stored = null == group ? null : group.start(event.topicId);
        request.hasOffsets = null != group && group.hasCommittedIn(event.topicId);
        if (GroupStartAction.READ == request.action)
        {
            return true;
        }

        event.status = changeStatus(event, group).status();
        final int storedId = null == request.stored ? GroupStart.NONE : request.stored.id();
        if (ErrorCode.OK.status() != event.status || storedId != request.replacedId)
        {
            return true;
        }

        return GroupStartAction.MOVE_BACK == request.action ? moveBack(event, group) : store(event);
    }

    private ErrorCode changeStatus(final BrokerEvent event, final Group group)
    {
        final GroupStartRequest request = event.groupStart;
        final boolean isValid = event.argument >= 0 && switch (request.action)
        {
            case GroupStartAction.STORE, GroupStartAction.STORE_AND_RESTART -> request.startId > 0;
            case GroupStartAction.MOVE_BACK -> GroupStart.NONE != request.replacedId;
            default -> false;
        };
        if (!isValid)
        {
            return ErrorCode.REQUEST_INVALID;
        }
        if (null == group || null == members.find(event.session, event.groupId))
        {
            return ErrorCode.NOT_A_MEMBER;
        }
        if (null == topics.byId(event.topicId))
        {
            return ErrorCode.TOPIC_NOT_FOUND;
        }

        return null == request.stored && groups.startCount() >= ctx.get(MAX_OFFSETS) ?
            ErrorCode.LIMIT_REACHED : ErrorCode.OK;
    }

    private boolean store(final BrokerEvent event)
    {
        final GroupStartRequest request = event.groupStart;
        GroupRecords.putStartRow(
            scratch, 0, event.groupId, request.replacedId,
            new GroupStart(event.topicId, request.startId, event.argument));
        final long end = writer.appendMetadata(RecordType.OFFSETS, 0, scratch, GroupRecords.OFFSETS_ROW_LENGTH);
        if (end < 0)
        {
            return MetadataCoordinator.refuse(event, end);
        }
        if (GroupStartAction.STORE_AND_RESTART == request.action)
        {
            offsets.restartMembers(event, "an earlier start in topic " + topics.byId(event.topicId).name() +
                " was found at another broker");
        }

        return true;
    }

    /** Also without an offset: the owner of the queue may be about to commit the later start. */
    private boolean moveBack(final BrokerEvent event, final Group group)
    {
        final CommittedOffset offset = group.offset(event.topicId, event.queueId);
        final long current = null == offset ? Group.NO_OFFSET : offset.currentOffset();

        return Group.NO_OFFSET != current && current <= event.argument || offsets.reset(event);
    }
}
