package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.delay.DelayedMessages;
import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.FailedMessages;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;

import static io.perigee.broker.group.FailedMessages.DEAD_LETTER_TOPIC_PREFIX;
import static io.perigee.broker.group.FailedMessages.RETRY_TOPIC_PREFIX;

/**
 * Reports members, queues and rebalances of groups to administrators. Part of the sequencer.
 */
final class GroupReporter
{
    /** More never fit a frame. */
    private static final int MAX_ROWS = 64;

    private final DelayedMessages delayed;
    private final TopicTable topics;
    private final GroupTable groups;
    private final GroupMembers members;
    private final RecordWriter writer;

    GroupReporter(
        final GroupTable groups, final DelayedMessages delayed, final GroupMembers members, final RecordWriter writer)
    {
        this.delayed = delayed;
        this.topics = groups.topics();
        this.groups = groups;
        this.members = members;
        this.writer = writer;
    }

    /** Answer with some rows of a group, from a number on. */
    boolean query(final BrokerEvent event)
    {
        final Group group = event.name.isEmpty() ? groups.byId(event.groupId) : groups.byName(event.name);
        if (null == group)
        {
            event.status = ErrorCode.GROUP_NOT_FOUND.status();
            event.description = new GroupDescription("", groups.lastId(), 0, List.of(), 0, 0);
            return true;
        }

        event.groupId = group.id();
        final int rowCount =
            members.of(group.id()).length + group.offsets().size() + members.rebalances(group.id()).size();
        final List<GroupDescription.Row> rows = new ArrayList<>();
        for (int i = (int)Math.max(0, event.argument); i < rowCount && rows.size() < MAX_ROWS; i++)
        {
            rows.add(row(group, i));
        }
        event.description = new GroupDescription(group.name(), groups.lastId(), rowCount, rows,
            FailedMessages.waitingRetries(delayed, group, topics.byName(RETRY_TOPIC_PREFIX + group.name())),
            FailedMessages.deadLetters(group, topics.byName(DEAD_LETTER_TOPIC_PREFIX + group.name())));

        return true;
    }

    private GroupDescription.Row row(final Group group, final int index)
    {
        final GroupMembers.Member[] ofGroup = members.of(group.id());
        final int queueIndex = index - ofGroup.length;
        final int rebalanceIndex = queueIndex - group.offsets().size();
        if (queueIndex < 0)
        {
            return GroupDescription.Row.ofMember(members.name(group.id(), ofGroup[index].session()));
        }

        return rebalanceIndex < 0 ? row(group, group.offsets().get(queueIndex)) :
            GroupDescription.Row.ofRebalance(members.rebalances(group.id()).get(rebalanceIndex));
    }

    private GroupDescription.Row row(final Group group, final CommittedOffset offset)
    {
        final QueueOwner owner = (QueueOwner)offset.owner;
        final boolean isOwned = null != owner && null != owner.session();
        final Topic topic = topics.byId(offset.topicId());
        final GroupDescription.Row row = GroupDescription.Row.ofQueue(
            offset,
            topic.queue(offset.queueId()).consumeQueue(),
            isOwned ? owner.rate().perSecond(writer.storeTimestampMs()) : 0,
            isOwned ? members.name(offset.groupId(), owner.session()) : "");

        return FailedMessages.isResendMark(group, topic, offset) ? row.withoutLag() : row;
    }
}
