package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.QueueOffsets;
import io.perigee.server.terminal.Table;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Moves a group in all queues of a topic.
 *
 * @param group  name.
 * @param topic  name.
 * @param target in each queue.
 */
public record OffsetReset(String group, String topic, QueueStart target)
{
    /** Move the group, and print its new offsets. */
    public String apply(final BrokerAdmins brokers, final boolean isJson)
    {
        if (brokers.areSeveral())
        {
            brokers.request((admin) -> admin.describeTopic(topic));
            brokers.checkNoneMissing("group '" + group + "' was not moved");
        }
        brokers.request(this::reset);
        brokers.checkAllAnswered("group '" + group + "' was moved");
        return TopicQueues.text(brokers, topic, group, isJson);
    }

    /** For each queue the offset that the group has and the one that it would get, as JSON. */
    public String preview(final BrokerAdmins brokers)
    {
        final Table table = new Table("BROKER", "QUEUE", "=committedOffset", "=newOffset", "=newLag");
        brokers.request(this::moves).forEach((broker, moves) -> moves.forEach((move) ->
            table.row(broker, move.queue.queueId(), move.from < 0 ? null : move.from, move.to,
                move.queue.maxOffset() - move.to)));
        return table.text(true);
    }

    private boolean reset(final Admin admin)
    {
        if (null == target.time())
        {
            admin.resetOffsets(group, topic, target.offset());
        }
        else
        {
            admin.resetOffsetsByTime(group, topic, target.time().toEpochMilli());
        }
        return true;
    }

    private List<Move> moves(final Admin admin)
    {
        // Fails for an unknown group, as the reset does.
        admin.describeGroup(group);
        return IntStream.range(0, admin.describeTopic(topic).queueCount()).mapToObj((queueId) ->
        {
            final QueueOffsets queue = admin.queueOffsets(topic, queueId);
            final long to =
                null != target.time() ? admin.searchOffset(topic, queueId, target.time().toEpochMilli()).queueOffset() :
                Admin.LATEST == target.offset() ? queue.maxOffset() : target.offset();
            return new Move(queue, admin.committedOffset(group, topic, queueId), queue.nearest(to));
        }).toList();
    }

    private record Move(QueueOffsets queue, long from, long to)
    {
    }
}
