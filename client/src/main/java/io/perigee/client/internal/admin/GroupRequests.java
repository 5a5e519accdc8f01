package io.perigee.client.internal.admin;

import io.perigee.client.Admin.Group;
import io.perigee.client.Admin.GroupQueue;
import io.perigee.client.Admin.Rebalance;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.Names;
import io.perigee.client.internal.session.Connection;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

import static io.perigee.client.Admin.DEAD_LETTER_TOPIC_PREFIX;
import static io.perigee.client.internal.admin.PendingRequest.check;

/**
 * Describes and resets consumer groups, with as many requests as that takes.
 */
final class GroupRequests
{
    private final Connection connection;
    private final AdminProxy requests;
    private final Function<LongSupplier, PendingRequest> sender;

    /**
     * @param sender sends a request, and waits for its answer.
     */
    GroupRequests(
        final Connection connection, final AdminProxy requests, final Function<LongSupplier, PendingRequest> sender)
    {
        this.connection = connection;
        this.requests = requests;
        this.sender = sender;
    }

    List<Group> list()
    {
        final List<Group> groups = new ArrayList<>();
        int groupCount = 1;
        int groupId = 1;
        while (groupId <= groupCount)
        {
            final PendingRequest first = send("", groupId, 0);
            groupCount = first.groupCount();
            if (ErrorCode.GROUP_NOT_FOUND != first.status())
            {
                groups.add(complete(check(first, "group id " + groupId)));
            }
            groupId = Math.max(groupId + 1, first.nextId());
        }

        return groups;
    }

    Group describe(final String group)
    {
        return complete(check(send(group, 0, 0).ifDenied(connection.needs(Right.GROUPS, group)), group));
    }

    /** Id of a group, 0 if there is none of that name. */
    int id(final String group)
    {
        return id(group, Right.GROUPS);
    }

    /** Move a group in queues of a topic, by their ids. */
    void reset(final String group, final TopicInfo topic, final SortedMap<Integer, Long> queueOffsets)
    {
        final int groupId = id(group, Right.MANAGE);
        if (0 == groupId)
        {
            throw new PerigeeException(ErrorCode.GROUP_NOT_FOUND, group);
        }
        // The members rejoin after the last queue, and repeat what they have not committed.
        final boolean concernsMembers = !topic.name().equals(DEAD_LETTER_TOPIC_PREFIX + group) || describe(group)
            .queues().stream().anyMatch((queue) -> topic.topicId() == queue.topicId() && !queue.owner().isEmpty());
        for (final int queueId : queueOffsets.keySet())
        {
            check(
                sender.apply(() -> requests.offsetReset(topic.topicId(), queueId, groupId, queueOffsets.get(queueId),
                    concernsMembers && queueId == queueOffsets.lastKey()))
                .ifDenied(connection.needs(Right.MANAGE, group)), topic.name() + "/" + queueId);
        }
    }

    private int id(final String group, final Right needed)
    {
        final String name = Names.checkGroup(group);
        return check(sender.apply(() -> requests.groupDescribe(name))
            .ifDenied(connection.needs(needed, group)), group).groupId();
    }

    private Group complete(final PendingRequest first)
    {
        final List<GroupQueue> rows = new ArrayList<>(first.groupRows());
        PendingRequest last = first;
        while (rows.size() < last.rowCount() && !last.groupRows().isEmpty())
        {
            last = check(send("", first.groupId(), rows.size()), first.groupName());
            rows.addAll(last.groupRows());
        }
        return new Group(
            first.groupName(),
            rows.stream().filter((row) -> 0 == row.topicId()).map(GroupQueue::owner).toList(),
            rows.stream().filter((row) -> row.topicId() > 0).toList(),
            rows.stream().filter((row) -> row.topicId() < 0)
                .map((row) -> new Rebalance(row.committedOffset(), row.owner())).toList(),
            first.waitingRetries(),
            first.deadLetters());
    }

    private PendingRequest send(final String group, final int groupId, final int firstRow)
    {
        return sender.apply(() -> requests.groupQuery(group, groupId, firstRow));
    }
}
