package io.perigee.broker.delivery.pull;

import io.perigee.protocol.RecordParts;

import java.util.ArrayDeque;

/**
 * Lets the pulls of a session send their long records one after the other, so that the client needs memory for one of
 * them, and not for one of each queue. Shorter records pass them. Part of delivery.
 */
final class LongRecordTurns
{
    private final ArrayDeque<PullSession> line = new ArrayDeque<>(0);

    /** Whether a pull may send a frame with records of this length, or the next part. If not, it stands in line. */
    boolean admit(final PullSession pull, final int length)
    {
        if (length <= RecordParts.MAX_INTERLEAVED_LENGTH)
        {
            leave(pull);
            return true;
        }

        if (!pull.isInLongLine)
        {
            pull.isInLongLine = true;
            line.add(pull);
        }
        return isFirst(pull);
    }

    void leave(final PullSession pull)
    {
        if (pull.isInLongLine)
        {
            pull.isInLongLine = false;
            line.remove(pull);
        }
    }

    /** A pull loses its place when it ends, or waits for anything but its turn and the disk. */
    boolean isFirst(final PullSession pull)
    {
        PullSession first = line.peek();
        while (pull != first && PullSession.State.READY != first.state() && PullSession.State.PREFETCH != first.state())
        {
            leave(first);
            first = line.peek();
        }
        return pull == first;
    }
}
