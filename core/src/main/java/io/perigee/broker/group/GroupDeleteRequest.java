package io.perigee.broker.group;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.topic.Topic;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDeleteDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Deletes a group without members, with its offsets and the messages that wait for a retry: a later group of that name
 * would get them. Their topic is deleted first, so that a request that was cut short can be repeated.
 */
final class GroupDeleteRequest extends GroupRequest
{
    private final GroupDeleteDecoder frame = new GroupDeleteDecoder();
    private String name;

    GroupDeleteRequest(final GroupCoordinator coordinator)
    {
        super(GroupDeleteDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        name = frame.groupName();

        return RequestKind.GROUP_DELETE;
    }

    @Override
    public String groupName()
    {
        return name;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final String retryTopic = FailedMessageCounts.RETRY_TOPIC_PREFIX + name;
        if (coordinator.uncommitted.isChanging() || null != groups.created().get(name) ||
            null != coordinator.topics.created().get(retryTopic))
        {
            return false;
        }
        final Group group = groups.byName(name);
        if (null == group || members.of(group.id()).length > 0)
        {
            return finish(null == group ? ErrorCode.GROUP_NOT_FOUND : ErrorCode.GROUP_IN_USE);
        }

        final Topic retries = coordinator.topics.byName(retryTopic);
        final UnsafeBuffer body = coordinator.scratch;
        final long end = null != retries ?
            coordinator.writer.appendMetadata(RecordType.TOPIC_DELETE, retries.id(), body, 0) :
            coordinator.writer.appendMetadata(
                RecordType.GROUP_DELETE, 0, body, GroupRecords.putGroupDelete(body, 0, group.id()));
        if (end < 0)
        {
            return refuseAppend(end);
        }
        coordinator.uncommitted.onChange(end);
        endPosition = end;
        if (null == retries)
        {
            members.remove(group.id());
        }

        return null == retries;
    }
}
