package io.perigee.broker.state;

import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Position;
import io.perigee.protocol.Staleness;
import org.agrona.collections.LongArrayQueue;

import java.util.concurrent.TimeUnit;

import static io.perigee.protocol.Staleness.LIMIT_NS;

/**
 * Decides whether a slave or a member of a Raft group is {@linkplain Staleness stale}. Its <i>source</i> is the master,
 * the leader, or for a leader its majority.
 * <ol>
 * <li>The sequencer notes a <i>goal</i> from time to time: when it has last heard the source, and the end of the
 * source's log then.
 * <li>When the dispatcher reaches a goal, the replica is known to be current as of that time.
 * <li>Any thread compares that time with its clock, so a replica also becomes stale if its sequencer stands still.
 * </ol>
 */
public final class Freshness
{
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long GOAL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Older goals are dropped, so the queues never grow. */
    private static final int MAX_GOALS = 2 * (int)(LIMIT_NS / GOAL_INTERVAL_NS);

    private final LongArrayQueue goalPositions = new LongArrayQueue(MAX_GOALS, Long.MIN_VALUE);
    private final LongArrayQueue goalTimesNs = new LongArrayQueue(MAX_GOALS, Long.MIN_VALUE);
    private final Position dispatch;
    private final int segmentLength;
    private final Staleness withoutSource;
    private long sampleNs;
    private long lastGoalNs;
    private volatile long lastHeardNs;
    private volatile long currentNs;

    /**
     * A replica is stale from its start until it has caught up.
     *
     * @param withoutSource the reason to report while the source is not heard.
     */
    public Freshness(final Position dispatch, final int segmentLength, final Staleness withoutSource, final long nowNs)
    {
        this.dispatch = dispatch;
        this.segmentLength = segmentLength;
        this.withoutSource = withoutSource;
        sampleNs = nowNs;
        lastGoalNs = nowNs - LIMIT_NS;
        lastHeardNs = lastGoalNs;
        currentNs = lastGoalNs;
    }

    /** Whether the sequencer should call {@link #sample}. */
    public boolean isDue(final long nowNs)
    {
        return nowNs - sampleNs >= SAMPLE_INTERVAL_NS;
    }

    /**
     * Compare the progress of the replica with that of its source. The sequencer calls this only while it has one.
     *
     * @param heardNs        when the source was last heard.
     * @param sourcePosition up to which the source had its log then.
     */
    public void sample(final long heardNs, final long sourcePosition, final long nowNs)
    {
        sampleNs = nowNs;
        lastHeardNs = heardNs;
        if (heardNs - lastGoalNs >= GOAL_INTERVAL_NS)
        {
            lastGoalNs = heardNs;
            goalTimesNs.addLong(heardNs);
            goalPositions.addLong(sourcePosition);
        }

        final long position = RecordLayout.nextPosition(dispatch.get(), segmentLength);
        // A stale replica must get well below the limit, so that its state does not alternate.
        final long maxAgeNs = nowNs - currentNs < LIMIT_NS ? LIMIT_NS : LIMIT_NS / 2;
        while (!goalTimesNs.isEmpty())
        {
            final boolean isOld = nowNs - goalTimesNs.peekLong() >= maxAgeNs;
            // A new leader may have a shorter log than the one before it.
            if (!isOld && position < Math.min(goalPositions.peekLong(), sourcePosition))
            {
                break;
            }
            goalPositions.pollLong();
            final long goalNs = goalTimesNs.pollLong();
            currentNs = isOld ? currentNs : goalNs;
        }
    }

    /** Any thread. */
    public Staleness staleness(final long nowNs)
    {
        if (nowNs - currentNs < LIMIT_NS)
        {
            return Staleness.NONE;
        }
        return nowNs - lastHeardNs < LIMIT_NS / 2 ? Staleness.BEHIND : withoutSource;
    }
}
