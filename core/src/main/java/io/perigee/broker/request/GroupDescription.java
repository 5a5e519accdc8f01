package io.perigee.broker.request;

import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.Group;
import io.perigee.journal.queue.ConsumeQueue;

import java.util.List;

/**
 * Some members, queues and rebalances of a group, to be sent to an administrator. It never changes.
 *
 * @param name           of the group; empty if there is no such group.
 * @param groupCount     highest id of a group.
 * @param rowCount       of members, queues and rebalances together.
 * @param rows           from the first that was requested on.
 * @param waitingRetries of the group.
 * @param deadLetters    of the group that were not resent.
 */
record GroupDescription(
    String name, int groupCount, int rowCount, List<Row> rows, long waitingRetries, long deadLetters)
{
    private static final int MEMBER = 0;
    private static final int REBALANCE = -1;

    /**
     * A member, a queue with its owner, or a rebalance.
     *
     * @param topicId     of a queue; otherwise one of the constants.
     * @param queueId     within the topic.
     * @param queueOffset that the group has committed; time of a rebalance.
     * @param maxOffset   of the next message to be written.
     * @param lag         messages that the group has not consumed.
     * @param perSecond   messages that the owner consumes.
     * @param text        name of the member or owner, empty if the queue has none; reason of a rebalance.
     */
    record Row(int topicId, int queueId, long queueOffset, long maxOffset, long lag, int perSecond, String text)
    {
        static Row ofQueue(
            final CommittedOffset offset, final ConsumeQueue queue, final int perSecond, final String owner)
        {
            final long maxOffset = queue.maxOffset();
            final long nextOffset = Math.max(queue.minOffset(), offset.currentOffset());
            return new Row(offset.topicId(), offset.queueId(), offset.currentOffset(), maxOffset,
                Math.max(0, maxOffset - nextOffset), perSecond, owner);
        }

        Row withoutLag()
        {
            return new Row(topicId, queueId, queueOffset, maxOffset, 0, perSecond, text);
        }

        static Row ofMember(final String name)
        {
            return new Row(MEMBER, 0, Group.NO_OFFSET, 0, 0, 0, name);
        }

        static Row ofRebalance(final GroupMembers.Rebalance rebalance)
        {
            return new Row(REBALANCE, 0, rebalance.timestampMs(), 0, 0, 0, rebalance.reason());
        }
    }
}
