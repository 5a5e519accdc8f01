package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Ends the waits of a group in a topic. In each queue it moves the group past the removed and damaged messages at its
 * committed offset, and never past a message that can be read. The group need not run. If a member waits before that
 * offset because it has sought back, the group returns to the first message after the member's gap.
 *
 * @param group    name.
 * @param topic    name.
 * @param isForced whether to skip also where the group has received earlier messages, and has not committed them.
 */
public record GapSkip(String group, String topic, boolean isForced)
{
    /** A broker lists a wait for 5 s after its last report. */
    private static final int STALE_CHECKS = 26;
    private static final long CHECK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Move the group, and print the queues in which it has moved. */
    public String apply(final BrokerAdmins brokers, final boolean isJson)
    {
        final Table table = new Table(brokers.column(), "QUEUE", "FROM=fromOffset", "TO=toOffset", "SKIPPED");
        final List<String> uncommitted = new ArrayList<>();
        final Map<String, List<Move>> moves = brokers.request((admin) -> skip(admin, uncommitted));
        // The broker has no trace of lost messages, so their number is unknown.
        moves.forEach((broker, ofBroker) -> ofBroker.forEach((move) ->
            table.row(broker, move.queueId, move.from, move.to, move.endsLoss ? null : move.to - move.from)));
        final long queueCount = moves.values().stream().mapToLong(List::size).sum();
        final String result = "group '" + group + "' was moved in " + queueCount + " queues";
        brokers.checkAllAnswered(result);
        if (!uncommitted.isEmpty())
        {
            throw new CommandException(ErrorCode.GROUP_IN_USE,
                result + ", but it has not committed " + String.join(", ", uncommitted),
                "Run the command again when it has, or add --force to count those messages as consumed.");
        }
        return isJson || queueCount > 0 ? table.text(isJson) : "group " + group + " is at no gap in " + topic;
    }

    private List<Move> skip(final Admin admin, final List<String> uncommitted)
    {
        // Fails for an unknown group.
        admin.describeGroup(group);
        final Map<Integer, WaitingQueue> waits = lastingWaits(admin);
        final int topicId = admin.describeTopic(topic).topicId();
        final List<Move> moves = new ArrayList<>();
        for (int queueId = admin.describeTopic(topic).readQueueCount() - 1; queueId >= 0; queueId--)
        {
            final Move move = plan(admin, topicId, admin.queueOffsets(topic, queueId), waits.get(queueId));
            if (move.isAfterUncommitted && !isForced)
            {
                uncommitted.add("the offsets from " + move.from + " on before its gap in queue " + queueId);
            }
            else if (move.to > move.from || move.endsLoss)
            {
                moves.add(0, move);
            }
        }

        final SortedMap<Integer, Long> offsets = new TreeMap<>();
        moves.forEach((move) -> offsets.put(move.queueId, move.to));
        if (!offsets.isEmpty())
        {
            admin.resetQueues(group, topic, offsets);
        }
        return moves;
    }

    /** A wait before the committed offset may have ended, and then must not move the group back. */
    private Map<Integer, WaitingQueue> lastingWaits(final Admin admin)
    {
        final List<WaitingQueue> waits = new ArrayList<>(admin.listWaitingQueues());
        waits.removeIf((wait) -> !group.equals(wait.group()) || !topic.equals(wait.topic()) ||
            !WaitingQueue.isReason(wait.reason()));
        for (int i = 0; i < STALE_CHECKS && waits.stream().anyMatch((wait) -> isBehind(admin, wait)); i++)
        {
            LockSupport.parkNanos(CHECK_PAUSE_NS);
            waits.retainAll(admin.listWaitingQueues());
        }
        return waits.stream()
            .collect(Collectors.toMap(WaitingQueue::queueId, (wait) -> wait, (first, second) -> second));
    }

    private boolean isBehind(final Admin admin, final WaitingQueue wait)
    {
        return null != wait && ErrorCode.WAITS_AFTER_LOSS != wait.reason() &&
            wait.queueOffset() < admin.committedOffset(group, topic, wait.queueId());
    }

    /** @param wait null unless a member has reported one. */
    private Move plan(final Admin admin, final int topicId, final QueueOffsets queue, final WaitingQueue wait)
    {
        final long committed = admin.committedOffset(group, topic, queue.queueId());
        final long current = committed >= 0 ? committed : queue.minOffset();
        final boolean isBehind = isBehind(admin, wait) &&
            firstReadable(admin, topicId, queue, wait.queueOffset()) > wait.queueOffset();
        final long from = isBehind ? wait.queueOffset() : current;
        final long to = firstReadable(admin, topicId, queue, from);
        // Even a reset to the same offset ends the wait after a loss.
        final boolean endsLoss = null != wait && ErrorCode.WAITS_AFTER_LOSS == wait.reason();
        final boolean isAhead = !endsLoss && null != wait && to == from && wait.queueOffset() > from;
        final long afterWait = isAhead ? firstReadable(admin, topicId, queue, wait.queueOffset()) : to;
        return isAhead && afterWait > wait.queueOffset() ?
            new Move(queue.queueId(), from, afterWait, false, true) :
            new Move(queue.queueId(), from, to, endsLoss, false);
    }

    private static long firstReadable(final Admin admin, final int topicId, final QueueOffsets queue, final long from)
    {
        long offset = Math.max(from, queue.minOffset());
        while (offset < queue.maxOffset() && isDamaged(admin, topicId, queue.queueId(), offset))
        {
            offset++;
        }
        return offset;
    }

    private static boolean isDamaged(final Admin admin, final int topicId, final int queueId, final long offset)
    {
        try
        {
            admin.backlog(topicId, queueId, offset);
            return false;
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.CORRUPT != ex.code())
            {
                throw ex;
            }
            return true;
        }
    }

    private record Move(int queueId, long from, long to, boolean endsLoss, boolean isAfterUncommitted)
    {
    }
}
