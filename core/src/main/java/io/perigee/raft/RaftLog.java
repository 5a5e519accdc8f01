package io.perigee.raft;

import io.perigee.platform.invariant.Invariant;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The facts about a log that Raft needs: its positions, the starts of its last terms, and its member lists. Two logs
 * that have the same term at a position are equal before that position. A member list takes effect when its record is
 * appended, and is reverted if that record is cut off.
 */
public final class RaftLog
{
    /** The number of most recent terms whose start positions are kept; older committed terms are dropped. */
    public static final int KEPT_TERMS = 32;

    /**
     * The first record of a term.
     *
     * @param term        of the record.
     * @param position    of its start.
     * @param leaderId    that wrote it; 0 if that is not recorded.
     * @param timestampMs of the election, for operators.
     */
    public record TermStart(long term, long position, int leaderId, long timestampMs)
    {
    }

    /**
     * The leader's answer to a follower whose log is not a prefix of the leader's log.
     *
     * @param term        the highest term in the leader's log that is not above the follower's last term.
     * @param endPosition the position in the leader's log at which the reported term ends.
     */
    public record Conflict(long term, long endPosition)
    {
    }

    private record Change(long position, Members members)
    {
    }

    private final List<TermStart> terms = new ArrayList<>();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private long endPosition;
    private long durablePosition;
    private long commitPosition;

    /** Create the state of a log that ends at a position, and is durable and committed up to there. */
    public RaftLog(final Members members, final long position)
    {
        changes.add(new Change(-1, members));
        endPosition = position;
        durablePosition = position;
        commitPosition = position;
    }

    public long endPosition()
    {
        return endPosition;
    }

    public long durablePosition()
    {
        return durablePosition;
    }

    public long commitPosition()
    {
        return commitPosition;
    }

    /** Term of the last record; 0 in an empty log. */
    public long lastTerm()
    {
        return terms.isEmpty() ? 0 : terms.get(terms.size() - 1).term;
    }

    public Members members()
    {
        return changes.getLast().members;
    }

    /** Whether the Raft group has ever elected a leader, as shown by a term in this log that names its leader. */
    public boolean isFounded()
    {
        for (int i = terms.size() - 1; i >= 0; i--)
        {
            if (0 != terms.get(i).leaderId)
            {
                return true;
            }
        }

        return false;
    }

    /** Whether the last change of the members is not committed yet. */
    public boolean isChanging()
    {
        return changes.size() > 1;
    }

    /** The starts of the most recent terms, at most {@code count} of them, the oldest first. */
    public List<TermStart> lastTerms(final int count)
    {
        return List.copyOf(terms.subList(Math.max(0, terms.size() - count), terms.size()));
    }

    /** Update the end position and the durable position, after records were appended or forced. */
    public void onPositions(final long newEndPosition, final long newDurablePosition)
    {
        Invariant.checkAtMost(newDurablePosition, newEndPosition, "only appended records are durable");
        endPosition = newEndPosition;
        durablePosition = newDurablePosition;
    }

    /**
     * Record the start of a term. A second call for the last term replaces the entry, for example to add the leader's
     * id.
     */
    public void onTerm(final TermStart start)
    {
        if (start.term == lastTerm())
        {
            terms.remove(terms.size() - 1);
        }
        terms.add(start);
    }

    /** Record that the log has a member list at a position. That list takes effect at once. */
    public void onMembers(final long position, final Members members)
    {
        if (!members.equals(members()))
        {
            changes.add(new Change(position, members));
        }
    }

    /**
     * Whether the kept term history reaches back to the given term. Only then can {@link #conflict} compare this log
     * with another one whose last record has that term.
     */
    public boolean covers(final long term)
    {
        return 0 == term || terms.isEmpty() || terms.get(0).term <= term || 0 == terms.get(0).position;
    }

    /**
     * Compare another log, given by its last term and end position, with this one. Returns null if that log is a prefix
     * of this one, and otherwise the conflict from which its owner computes where to cut.
     */
    public Conflict conflict(final long lastTerm, final long position)
    {
        final Conflict own = endOf(lastTerm);

        return own.term == lastTerm && position <= own.endPosition ? null : own;
    }

    /**
     * Truncate this follower's log after a conflict with the leader's log, removing at least one record that the leader
     * does not have. The next comparison with the leader may remove more.
     *
     * @throws IllegalStateException if a record to be removed is committed, or there is no record to remove.
     */
    public void cut(final Conflict leader)
    {
        final Conflict own = endOf(leader.term);
        // The leader has reported a term and the position at which it ends in the leader's log. If this log also has
        // that term, truncate at the earlier of the two ends. Otherwise the leader's position may lie inside a record
        // of this log, so truncate at the end of this log's nearest older term.
        final long position = own.term == leader.term ? Math.min(own.endPosition, leader.endPosition) : own.endPosition;
        if (position < commitPosition || position >= endPosition)
        {
            throw new IllegalStateException("the leader's log differs from position " + position +
                ", but this one is committed up to " + commitPosition + " and ends at " + endPosition);
        }

        terms.removeIf((start) -> start.position >= position);
        changes.removeIf((change) -> change.position >= position);
        onPositions(position, Math.min(durablePosition, position));
    }

    /** Raise the commit position, at most to the end of the log. The whole log must be a prefix of the leader's log. */
    public void commit(final long position)
    {
        commitPosition = Math.max(commitPosition, Math.min(position, endPosition));
        while (isChanging() && changes.getLast().position < commitPosition)
        {
            changes.removeFirst();
        }
        while (terms.size() > KEPT_TERMS && terms.get(1).position < commitPosition)
        {
            terms.remove(0);
        }
    }

    /**
     * Whether another log, given by its last term and end position, is at least as up to date as this one. This is
     * Raft's condition for granting a vote: the other log then has every record of this log that may be committed.
     */
    boolean isCoveredBy(final long lastTerm, final long position)
    {
        return lastTerm > lastTerm() || lastTerm == lastTerm() && position >= endPosition;
    }

    private Conflict endOf(final long term)
    {
        long end = endPosition;
        for (int i = terms.size() - 1; i >= 0; i--)
        {
            if (terms.get(i).term <= term)
            {
                return new Conflict(terms.get(i).term, end);
            }
            end = terms.get(i).position;
        }

        return new Conflict(0, 0);
    }
}
