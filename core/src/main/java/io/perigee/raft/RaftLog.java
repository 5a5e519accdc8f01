package io.perigee.raft;

import io.perigee.invariant.Invariant;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The outline of a log: its positions, where its last terms start, and its members. Equal term and position mean an
 * equal log before them. Members take effect when their record is appended, and a cut takes them back.
 */
public final class RaftLog
{
    /** Committed terms that are kept. */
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
     * The answer to a follower whose log is no prefix of the leader's.
     *
     * @param term        the leader's highest that is not above the follower's last.
     * @param endPosition of that term in the leader's log.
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

    /** A log that ends at a committed position. */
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

    /** Whether the log has a record of an elected leader. */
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

    /** The last terms, the oldest first. */
    public List<TermStart> lastTerms(final int count)
    {
        return List.copyOf(terms.subList(Math.max(0, terms.size() - count), terms.size()));
    }

    /** Records were appended or forced. */
    public void onPositions(final long newEndPosition, final long newDurablePosition)
    {
        Invariant.checkAtMost(newDurablePosition, newEndPosition, "only appended records are durable");
        endPosition = newEndPosition;
        durablePosition = newDurablePosition;
    }

    /** A term has started; this may be repeated with its leader. */
    public void onTerm(final TermStart start)
    {
        if (start.term == lastTerm())
        {
            terms.remove(terms.size() - 1);
        }
        terms.add(start);
    }

    /** A record that starts at a position names the members. */
    public void onMembers(final long position, final Members members)
    {
        if (!members.equals(members()))
        {
            changes.add(new Change(position, members));
        }
    }

    /** Whether {@link #conflict} can decide about a log that ends in a term. */
    public boolean covers(final long term)
    {
        return 0 == term || terms.isEmpty() || terms.get(0).term <= term || 0 == terms.get(0).position;
    }

    /** Compare the end of another log with this one; null if that log is a prefix. */
    public Conflict conflict(final long lastTerm, final long position)
    {
        final Conflict own = endOf(lastTerm);

        return own.term == lastTerm && position <= own.endPosition ? null : own;
    }

    /**
     * Remove the records that the leader does not have, at least one. A further round may remove more.
     *
     * @throws IllegalStateException if one of them is committed, or there is none.
     */
    public void cut(final Conflict leader)
    {
        final Conflict own = endOf(leader.term);
        // The end of a term that this log lacks may lie inside one of its records.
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

    /** Raise the commit position, at most to the end. The whole log must be a prefix of the leader's. */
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

    /** Whether another log has all records of this one that can be committed. */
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
