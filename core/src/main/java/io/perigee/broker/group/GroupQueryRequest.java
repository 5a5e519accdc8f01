package io.perigee.broker.group;

import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.topic.Topic;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupInfoEncoder;
import io.perigee.protocol.GroupQueryDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/** Lists the members, queues, rebalances and subscription of a group, from a row on, as far as a frame goes. */
final class GroupQueryRequest extends GroupRequest
{
    /** In the place of a topic id. */
    private static final int MEMBER = 0;
    private static final int REBALANCE = -1;
    private static final int SUBSCRIPTION = -2;
    private static final int ROWS_LENGTH = Clients.MAX_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        GroupInfoEncoder.BLOCK_LENGTH - GroupInfoEncoder.RowsEncoder.HEADER_SIZE -
        GroupInfoEncoder.groupNameHeaderLength();
    private static final int ROW_LENGTH =
        GroupInfoEncoder.RowsEncoder.sbeBlockLength() + GroupInfoEncoder.RowsEncoder.clientIdHeaderLength();

    private final GroupQueryDecoder frame = new GroupQueryDecoder();
    private final IntToLongFunction delayed;
    private final GroupInfoEncoder reply = new GroupInfoEncoder();
    private final List<Row> rows = new ArrayList<>();
    private List<CommittedOffset> offsets;
    private int firstRow;
    private String requestedName;
    private String name = "";
    private String subscription;
    private int groupCount;
    private int nextGroupId;
    private int rowCount;
    private long waitingRetries;
    private long deadLetters;

    GroupQueryRequest(final GroupCoordinator coordinator, final IntToLongFunction delayed)
    {
        super(GroupQueryDecoder.TEMPLATE_ID, coordinator);
        this.delayed = delayed;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        groupId = frame.groupId();
        firstRow = Math.max(0, frame.firstRow());
        requestedName = frame.groupName();

        return RequestKind.GROUP_QUERY;
    }

    @Override
    public String groupName()
    {
        return requestedName.isEmpty() ? null : requestedName;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Group group = requestedName.isEmpty() ? groups.byId(groupId) : groups.byName(requestedName);
        groupCount = groups.lastId();
        nextGroupId = groups.idAfter(groupId);
        // In a listing, a group that the user may not see looks like a deleted one.
        if (null == group || null != session.user && !session.user.rights().maySeeGroup(group.name()))
        {
            return finish(ErrorCode.GROUP_NOT_FOUND);
        }

        groupId = group.id();
        name = group.name();
        offsets = null == session.user ? group.offsets() : group.offsets().stream().filter(this::isVisible).toList();
        subscription = visibleSubscription();
        rowCount = members.of(groupId).length + offsets.size() + members.rebalances(groupId).size() +
            (subscription.isEmpty() ? 0 : 1);
        int room = ROWS_LENGTH - Clients.MAX_CHARACTER_LENGTH * name.length();
        for (int i = firstRow; i < rowCount && room >= 0; i++)
        {
            final Row row = row(group, i);
            room -= ROW_LENGTH + Clients.MAX_CHARACTER_LENGTH * Clients.shortened(row.text).length();
            if (room >= 0)
            {
                rows.add(row);
            }
        }
        waitingRetries = FailedMessageCounts.waitingRetries(
            delayed, group, coordinator.topics.byName(FailedMessageCounts.RETRY_TOPIC_PREFIX + name));
        deadLetters = FailedMessageCounts.deadLetters(
            group, coordinator.topics.byName(FailedMessageCounts.DEAD_LETTER_TOPIC_PREFIX + name));

        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final GroupInfoEncoder.RowsEncoder encoder = reply.wrapAndApplyHeader(buffer, 0, header)
            .status(status)
            .groupId(groupId)
            .groupCount(groupCount)
            .rowCount(rowCount)
            .waitingRetries(waitingRetries)
            .deadLetters(deadLetters)
            .nextGroupId(nextGroupId)
            .rowsCount(rows.size());
        for (final Row row : rows)
        {
            encoder.next().queueOffset(row.queueOffset).topicId(row.topicId).queueId(row.queueId)
                .maxQueueOffset(row.maxOffset).lag(row.lag).perSecond(row.perSecond)
                .clientId(Clients.shortened(row.text));
        }

        return reply.groupName(name).encodedLength();
    }

    /** All members share it. It can name topics that a user may not see. */
    private String visibleSubscription()
    {
        final boolean isShown = null == session.user || session.user.rights().mayMonitor();
        return !isShown ? "" : Stream.of(members.of(groupId)).map((member) -> member.session().subscription)
            .filter((text) -> !text.isEmpty()).findFirst().orElse("");
    }

    private boolean isVisible(final CommittedOffset offset)
    {
        return session.user.rights().maySeeTopic(coordinator.topics.byId(offset.topicId()).name());
    }

    private Row row(final Group group, final int index)
    {
        final GroupMembers.Member[] ofGroup = members.of(groupId);
        final int queueIndex = index - ofGroup.length;
        if (queueIndex < 0)
        {
            return new Row(MEMBER, 0, Group.NO_OFFSET, 0, 0, 0, members.name(groupId, ofGroup[index].session()));
        }
        if (queueIndex < offsets.size())
        {
            return row(group, offsets.get(queueIndex));
        }
        if (index == rowCount - 1 && !subscription.isEmpty())
        {
            return new Row(SUBSCRIPTION, 0, 0, 0, 0, 0, subscription);
        }
        final GroupMembers.Rebalance rebalance = members.rebalances(groupId).get(queueIndex - offsets.size());

        return new Row(REBALANCE, 0, rebalance.timestampMs(), 0, 0, 0, rebalance.reason());
    }

    private Row row(final Group group, final CommittedOffset offset)
    {
        final Topic topic = coordinator.topics.byId(offset.topicId());
        final ConsumeQueue queue = topic.queue(offset.queueId()).consumeQueue();
        final long maxOffset = queue.maxOffset();
        final long lag = FailedMessageCounts.isResendMark(group, topic, offset) ?
            0 : Math.max(0, maxOffset - Math.max(queue.minOffset(), offset.currentOffset()));
        final ClientSession owner = owner(offset);

        return new Row(offset.topicId(), offset.queueId(), offset.currentOffset(), maxOffset, lag,
            null == owner ? 0 : offset.rate.perSecond(coordinator.writer.storeTimestampMs()),
            null == owner ? "" : members.name(groupId, owner));
    }

    /** Null if there is none. An only member owns all queues, without leases. */
    private ClientSession owner(final CommittedOffset offset)
    {
        final GroupMembers.Member[] ofGroup = members.of(groupId);
        if (1 == ofGroup.length && 0 == ofGroup[0].memberId())
        {
            return ofGroup[0].session();
        }

        return null == offset.owner ? null : offset.owner.session();
    }

    // A member with its name, a queue with that of its owner, a rebalance with time and reason, or a subscription.
    private record Row(
        int topicId, int queueId, long queueOffset, long maxOffset, long lag, int perSecond, String text)
    {
    }
}
