package io.perigee.broker.delivery.pull;

import io.perigee.journal.log.BatchCache;

import java.util.ArrayDeque;

/**
 * The late pulls of one session that are ready. They take turns, but a pull that is far ahead of the others in the log
 * leaves out most of its turns. So the queues of a subscriber move through the log together, and find each other's
 * records in the {@link BatchCache}.
 */
final class LatePulls
{
    private static final int MAX_LEAD_LENGTH = 2 * 1024 * 1024;
    /** A pull that is ahead takes its turn in one of so many rounds. */
    private static final int ROUNDS_PER_TURN_AHEAD = 16;

    private final ArrayDeque<PullSession> pulls = new ArrayDeque<>();
    private int round;
    private int turnsLeft;
    /** The lowest position of the last round. */
    private long rearPosition = PullSource.AT_END;
    private long nextRearPosition = PullSource.AT_END;

    boolean isEmpty()
    {
        return pulls.isEmpty();
    }

    void add(final PullSession pull)
    {
        pulls.addLast(pull);
    }

    /** Remove the pull whose turn it is; there must be one. The search ends in the second whole round at the latest. */
    PullSession next()
    {
        while (true)
        {
            if (0 == turnsLeft--)
            {
                round++;
                turnsLeft = pulls.size() - 1;
                rearPosition = nextRearPosition;
                nextRearPosition = PullSource.AT_END;
            }

            final PullSession pull = pulls.pollFirst();
            final long position = pull.source().position();
            if (PullSource.UNKNOWN == position)
            {
                return pull;
            }
            nextRearPosition = Math.min(nextRearPosition, position);
            if (position - MAX_LEAD_LENGTH <= rearPosition || 0 == round % ROUNDS_PER_TURN_AHEAD)
            {
                return pull;
            }
            pulls.addLast(pull);
        }
    }
}
