package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.QueueOffsets;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.TopicQueues;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.Table;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A reset in two steps. A target such as -60s or latest means other offsets in each second, so the second step takes
 * the offsets of the first.
 *
 * @param group name.
 * @param topic name.
 */
record ResetPreview(String group, String topic)
{
    /**
     * For each queue the offset that the group has and the one that it would get, as JSON. A broker that does not know
     * the group has one row without a queue. The first row of each other broker has its part of the new offsets.
     */
    String json(final BrokerAdmins brokers, final Place target)
    {
        final Table table =
            new Table("BROKER", "QUEUE", "=minOffset", "=committedOffset", "=newOffset", "=newLag", "=offsets");
        final Map<String, List<Move>> all = brokers.request((admin) -> moves(admin, target));
        all.forEach((broker, moves) ->
        {
            final QueueMarks marks = new QueueMarks();
            moves.forEach((move) -> marks.put(broker, move.queue.queueId(), move.to));
            moves.forEach((move) -> table.row(broker, move.queue.queueId(), move.queue.minOffset(),
                move.from < 0 ? null : move.from, move.to, move.queue.maxOffset() - move.to,
                0 == move.queue.queueId() ? marks.toString() : null));
        });
        if (brokers.silent().isEmpty() && brokers.errors().isEmpty())
        {
            brokers.names().stream().filter((broker) -> !all.containsKey(broker))
                .forEach((broker) -> table.row(broker, null, null, null, null, null, null));
        }
        return table.text(true);
    }

    /** Move the group to the offsets of a preview, unless one of them has ceased to exist. */
    String confirm(final BrokerAdmins brokers, final QueueMarks marks)
    {
        final Map<String, List<QueueOffsets>> queues = brokers.request((admin) ->
        {
            admin.describeGroup(group);
            return queues(admin);
        });
        brokers.checkNoneMissing("group '" + group + "' was not moved");
        if (!queues.keySet().equals(marks.brokers()) ||
            !queues.keySet().stream().allMatch((broker) -> fit(queues.get(broker), marks.at(broker))))
        {
            throw new CommandException(ErrorCode.REQUEST_INVALID, "group '" + group + "' was not moved, because " +
                "topic '" + topic + "' has other queues or has lost messages since the preview", "Preview it again.");
        }

        brokers.requestNamed((broker, admin) ->
        {
            admin.resetQueues(group, topic, marks.at(broker));
            return true;
        });
        brokers.checkAllAnswered("group '" + group + "' was moved");
        return TopicQueues.text(brokers, topic, group, true);
    }

    private static boolean fit(final List<QueueOffsets> queues, final Map<Integer, Long> offsets)
    {
        return queues.size() == offsets.size() && queues.stream().allMatch((queue) ->
        {
            final long offset = offsets.getOrDefault(queue.queueId(), -1L);
            return offset == queue.nearest(offset);
        });
    }

    private List<QueueOffsets> queues(final Admin admin)
    {
        return IntStream.range(0, admin.describeTopic(topic).queueCount())
            .mapToObj((queueId) -> admin.queueOffsets(topic, queueId)).toList();
    }

    private List<Move> moves(final Admin admin, final Place target)
    {
        // Fails for an unknown group, as the reset does.
        admin.describeGroup(group);
        return queues(admin).stream().map((queue) -> new Move(
            queue, admin.committedOffset(group, topic, queue.queueId()), offset(admin, queue, target))).toList();
    }

    /** The offset of a queue that is nearest to a place. */
    static long offset(final Admin admin, final QueueOffsets queue, final Place place)
    {
        if (null != place.time())
        {
            return queue.nearest(
                admin.searchOffset(queue.topic(), queue.queueId(), place.time().toEpochMilli()).queueOffset());
        }
        return Admin.LATEST == place.offset() ? queue.maxOffset() : queue.nearest(place.offset());
    }

    private record Move(QueueOffsets queue, long from, long to)
    {
    }
}
