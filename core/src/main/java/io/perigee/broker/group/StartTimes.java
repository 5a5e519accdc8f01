package io.perigee.broker.group;

import io.perigee.broker.append.RecordWriter;
import io.perigee.journal.record.RecordType;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;

/**
 * Moves the starts of groups back with the clock. A start is a store time, so the messages after a step back would
 * otherwise count as older, and be skipped in a queue without an offset. Part of the sequencer.
 */
final class StartTimes
{
    private static final int ROW_LIMIT = 128;

    private record Move(int groupId, GroupStart start)
    {
    }

    private final ArrayDeque<Move> moves = new ArrayDeque<>();
    private final UnsafeBuffer row = new UnsafeBuffer(new byte[GroupRecords.OFFSETS_ROW_LENGTH]);
    private final RecordWriter writer;
    private final GroupTable groups;
    private long lastMs;

    StartTimes(final RecordWriter writer, final GroupTable groups)
    {
        this.writer = writer;
        this.groups = groups;
    }

    /** The clock of the last term may have been ahead of this one. */
    void beginTerm()
    {
        moves.clear();
        lastMs = writer.storeTimestampMs();
        findMoves(lastMs);
    }

    /** Called in each duty cycle that may have stored a message. Returns the number of starts that were moved. */
    int poll()
    {
        final long nowMs = writer.storeTimestampMs();
        if (nowMs < lastMs)
        {
            findMoves(nowMs);
        }
        lastMs = nowMs;

        int count = 0;
        for (; count < ROW_LIMIT && !moves.isEmpty() && tryAppend(moves.peek()); count++)
        {
            moves.remove();
        }
        return count;
    }

    /** A start keeps its age, by which members carry it to other brokers. */
    private void findMoves(final long nowMs)
    {
        for (final Group group : groups.shared())
        {
            for (final GroupStart start : group.starts())
            {
                if (start.timeMs() > nowMs)
                {
                    final long timeMs = Math.max(0, nowMs - Math.max(0, lastMs - start.timeMs()));
                    moves.add(new Move(group.id(), new GroupStart(start.topicId(), start.id(), timeMs)));
                }
            }
        }
    }

    private boolean tryAppend(final Move move)
    {
        GroupRecords.putStartRow(row, 0, move.groupId, move.start.id(), move.start);
        return writer.appendMetadata(RecordType.OFFSETS, 0, row, row.capacity()) >= 0;
    }
}
