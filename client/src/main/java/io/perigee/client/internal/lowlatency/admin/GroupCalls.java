package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.Admin.Group;
import io.perigee.client.Admin.GroupQueue;
import io.perigee.client.Admin.Rebalance;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.CommitKind;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDeleteEncoder;
import io.perigee.protocol.GroupDescribeEncoder;
import io.perigee.protocol.GroupInfoDecoder;
import io.perigee.protocol.GroupLeaveEncoder;
import io.perigee.protocol.GroupQueryEncoder;
import io.perigee.protocol.WaitListDecoder;
import io.perigee.protocol.WaitQueryEncoder;
import io.perigee.protocol.WaitingQueue;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.List;

/** The calls about consumer groups. */
public final class GroupCalls
{
    /**
     * A session's membership of a group.
     *
     * @param groupId    at the broker.
     * @param generation that commits carry.
     */
    public record Membership(int groupId, long generation)
    {
    }

    // Its rows are members with the topic id 0, queues, rebalances with -1, and the subscription with -2.
    private record Page(
        String name, int id, int highestId, int nextId, int rowCount, List<GroupQueue> rows, long retries, long dead)
    {
    }

    private GroupCalls()
    {
    }

    /** 0 if there is no such group. */
    public static Call<Integer> id(final String group)
    {
        final String name = NameChecks.checkGroup(group);
        return Call.of((out) -> out.write(out.frame(new GroupDescribeEncoder()::wrapAndApplyHeader)
            .groupName(out.namespace().qualify(name)).encodedLength()), (answer) -> answer.group().groupId());
    }

    /** Become the only member, until the session ends. */
    public static Call<Membership> join(final String group)
    {
        final String name = NameChecks.checkGroup(group);
        return Call.of((out) -> out.groupJoin(name, 0, 0, 0, CommitKind.NOT_STATED, ""),
            (answer) -> new Membership(answer.group().groupId(), answer.group().generation()));
    }

    public static Call<ErrorCode> leave(final String group)
    {
        return Call.of((out) -> out.write(out.frame(new GroupLeaveEncoder()::wrapAndApplyHeader)
            .groupName(out.namespace().qualify(group)).encodedLength()), Answer::status);
    }

    static Call<?> delete(final String group)
    {
        final String name = NameChecks.checkGroup(group);
        return Call.of((out) -> out.write(out.frame(new GroupDeleteEncoder()::wrapAndApplyHeader)
            .groupName(out.namespace().qualify(name)).encodedLength()), Answer::status);
    }

    static Group describe(final BlockingCalls calls, final String group)
    {
        return complete(
            calls, calls.get(
                page(NameChecks.checkGroup(group), 0, 0), group, calls.connection.needs(Right.GROUPS, group)));
    }

    static List<Group> list(final BlockingCalls calls)
    {
        final List<Group> groups = new ArrayList<>();
        int highestId = 1;
        int id = 1;
        while (id <= highestId)
        {
            final Result<Page> first = calls.await(calls.start(page("", id, 0))).about("group id " + id);
            if (ErrorCode.GROUP_NOT_FOUND != first.status())
            {
                groups.add(complete(calls, first.get()));
            }
            highestId = first.value().highestId;
            id = Math.max(id + 1, first.value().nextId);
        }

        return groups;
    }

    /** @param rows of the earlier pages. */
    static Call<List<WaitingQueue>> waits(final List<WaitingQueue> rows)
    {
        final int firstRow = rows.size();
        return Call.of((out) -> out.write(out.frame(new WaitQueryEncoder()::wrapAndApplyHeader)
            .firstRow(firstRow).encodedLength()), (answer) -> readWaits(answer, rows, firstRow))
            .then((hasMore) -> hasMore ? waits(rows) : Call.value(rows));
    }

    /** Returns whether more rows follow. A call can be repeated, so it first drops what it has added before. */
    private static boolean readWaits(final Answer answer, final List<WaitingQueue> rows, final int firstRow)
    {
        final WaitListDecoder reply = answer.as(new WaitListDecoder()::wrapAndApplyHeader);
        rows.subList(firstRow, rows.size()).clear();
        for (final WaitListDecoder.RowsDecoder row : reply.rows())
        {
            final String topic = row.topicName();
            rows.add(
                new WaitingQueue(row.groupName(), topic, row.queueId(), row.queueOffset(), ErrorCode.of(row.reason())));
        }
        return rows.size() > firstRow && rows.size() < reply.rowCount();
    }

    private static Group complete(final BlockingCalls calls, final Page first)
    {
        final List<GroupQueue> rows = new ArrayList<>(first.rows);
        Page last = first;
        while (rows.size() < last.rowCount && !last.rows.isEmpty())
        {
            last = calls.get(page("", first.id, rows.size()), first.name, "");
            rows.addAll(last.rows);
        }
        return new Group(
            first.name,
            rows.stream().filter((row) -> 0 == row.topicId()).map(GroupQueue::owner).toList(),
            rows.stream().filter((row) -> row.topicId() > 0).toList(),
            rows.stream().filter((row) -> -1 == row.topicId())
                .map((row) -> new Rebalance(row.committedOffset(), row.owner())).toList(),
            first.retries,
            first.dead,
            rows.stream().filter((row) -> -2 == row.topicId()).map(GroupQueue::owner).findFirst().orElse(""));
    }

    /** @param group empty to ask by id. */
    private static Call<Page> page(final String group, final int id, final int firstRow)
    {
        return Call.reading((out) -> out.write(out.frame(new GroupQueryEncoder()::wrapAndApplyHeader).groupId(id)
            .firstRow(firstRow).groupName(out.namespace().qualify(group)).encodedLength()), GroupCalls::readPage);
    }

    private static Call<Page> readPage(final Answer answer)
    {
        final GroupInfoDecoder reply = answer.as(new GroupInfoDecoder()::wrapAndApplyHeader);
        final List<GroupQueue> rows = new ArrayList<>();
        reply.rows().forEach((row) -> rows.add(new GroupQueue(row.topicId(), row.queueId(), row.queueOffset(),
            row.maxQueueOffset(), row.lag(), row.perSecond(), row.clientId())));
        return Call.done(answer.result(new Page(
            reply.groupName(), reply.groupId(), reply.groupCount(), reply.nextGroupId(), reply.rowCount(), rows,
            reply.waitingRetries(), reply.deadLetters())));
    }
}
