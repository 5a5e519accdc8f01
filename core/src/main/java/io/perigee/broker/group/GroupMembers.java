package io.perigee.broker.group;

import io.perigee.broker.request.ClientSession;
import io.perigee.protocol.CommitKind;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which sessions are members of each group, and what has made them divide the queues again. Owned by the sequencer; the
 * arrays never change, so that other agents may read them.
 */
final class GroupMembers
{
    /** In the place of the id of a lost member: none was lost. */
    static final long NO_MEMBER = -1;
    /** In the place of the id of a lost member: all have to join again. */
    static final long ALL_MEMBERS = -2;
    static final Member[] NO_MEMBERS = {};
    /** Number of rebalances that are kept for each group. */
    private static final int MAX_REBALANCES = 10;

    private final Int2ObjectHashMap<Member[]> members = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<List<Rebalance>> rebalances = new Int2ObjectHashMap<>();
    /** For other threads. */
    private final Map<Integer, Integer> counts = new ConcurrentHashMap<>();
    private long generation;

    /**
     * A term begins without members. Generations of one term never meet those of another: the term is their upper half.
     *
     * @param term that begins.
     */
    void begin(final long term)
    {
        members.clear();
        counts.clear();
        generation = term << 32;
    }

    /** A generation that is higher than all before. */
    long nextGeneration()
    {
        return ++generation;
    }

    /** The members of a group in the order in which they have joined it. */
    Member[] of(final int groupId)
    {
        final Member[] ofGroup = members.get(groupId);
        return null == ofGroup ? NO_MEMBERS : ofGroup;
    }

    /** Any thread. */
    int count(final int groupId)
    {
        return counts.getOrDefault(groupId, 0);
    }

    /** The membership of a session in a group; null if it has none. */
    Member find(final ClientSession session, final int groupId)
    {
        for (final Member member : of(groupId))
        {
            if (session == member.session)
            {
                return member;
            }
        }

        return null;
    }

    /** Whether a session is a member of a group, and has joined it with this generation. */
    boolean isMember(final ClientSession session, final int groupId, final long memberGeneration)
    {
        final Member member = find(session, groupId);
        return null != member && memberGeneration == member.generation;
    }

    /**
     * Make a session a member of a group, in the place of its last membership.
     *
     * @param memberId         of the member; 0 for an only one.
     * @param subscriptionHash that all members share.
     * @param tagsHash         that all members share; 0 if the client does not say.
     * @return generation of the membership, higher than any before.
     */
    long join(
        final ClientSession session,
        final int groupId,
        final long memberId,
        final long subscriptionHash,
        final long tagsHash,
        final int commitKind)
    {
        final Member[] before = of(groupId);
        final long ownedId = session.ownedId(memberId);
        int index = 0;
        while (index < before.length && !before[index].isReplacedBy(session, ownedId))
        {
            index++;
        }
        final Member[] after = Arrays.copyOf(before, Math.max(before.length, index + 1));
        after[index] = new Member(session, memberId, ownedId, subscriptionHash, tagsHash, commitKind, nextGeneration());
        members.put(groupId, after);
        counts.put(groupId, after.length);
        session.groupIds.add(groupId);

        return generation;
    }

    /** End the membership of a session, if it has not been replaced by another session of the member. */
    void leave(final ClientSession session, final int groupId)
    {
        members.put(groupId,
            Arrays.stream(of(groupId)).filter((member) -> session != member.session).toArray(Member[]::new));
        counts.put(groupId, of(groupId).length);
    }

    /** End all memberships of a group. */
    void leaveAll(final int groupId)
    {
        members.remove(groupId);
        counts.remove(groupId);
    }

    /** Forget a group, which is deleted. */
    void remove(final int groupId)
    {
        leaveAll(groupId);
        rebalances.remove(groupId);
    }

    /** Name of a session's client; with the id of the member if another one has the same name. */
    String name(final int groupId, final ClientSession session)
    {
        final long count = Arrays.stream(of(groupId))
            .filter((member) -> session.clientId.equals(member.session.clientId)).count();
        final Member member = find(session, groupId);

        return count > 1 && null != member ?
            session.clientId + '#' + Long.toHexString(member.memberId) : session.clientId;
    }

    /**
     * Something has changed that makes the members divide the queues again.
     *
     * @param lostMemberId of a member that was disconnected, {@link #ALL_MEMBERS}, or {@link #NO_MEMBER}.
     */
    void onRebalance(final int groupId, final long timestampMs, final String reason, final long lostMemberId)
    {
        final List<Rebalance> ofGroup = rebalances.computeIfAbsent(groupId, (id) -> new ArrayList<>());
        if (MAX_REBALANCES == ofGroup.size())
        {
            ofGroup.remove(0);
        }
        ofGroup.add(new Rebalance(timestampMs, reason, lostMemberId));
    }

    /**
     * Whether a member that joins was disconnected for less than its lease. It has kept its queues then: the rebalance
     * that its loss has entered did not happen, and is removed.
     */
    boolean hasReturned(final int groupId, final long memberId, final long leaseStartMs)
    {
        final List<Rebalance> ofGroup = rebalances.get(groupId);
        return null != ofGroup &&
            (ofGroup.removeIf((last) -> memberId == last.lostMemberId && last.timestampMs >= leaseStartMs) ||
            ofGroup.stream().anyMatch((last) ->
                ALL_MEMBERS == last.lostMemberId && last.timestampMs >= leaseStartMs));
    }

    /** The last rebalances of a group, the newest last. */
    List<Rebalance> rebalances(final int groupId)
    {
        final List<Rebalance> ofGroup = rebalances.get(groupId);
        return null == ofGroup ? List.of() : ofGroup;
    }

    /**
     * What has made the members divide the queues again.
     *
     * @param timestampMs  in milliseconds since the epoch.
     * @param reason       as a sentence.
     * @param lostMemberId of a member that was disconnected, or one of the constants.
     */
    record Rebalance(long timestampMs, String reason, long lostMemberId)
    {
    }

    /**
     * A session that has joined a group.
     *
     * @param session          of the member.
     * @param memberId         that the client has chosen; 0 for an only member, which owns all queues.
     * @param ownedId          that id among those of its principal, as leases store it.
     * @param subscriptionHash that all members share.
     * @param tagsHash         of the names of the tags; 0 if the client does not say.
     * @param commitKind       as in {@link CommitKind}.
     * @param generation       of the membership.
     */
    record Member(
        ClientSession session,
        long memberId,
        long ownedId,
        long subscriptionHash,
        long tagsHash,
        int commitKind,
        long generation)
    {
        boolean subscribesAs(final long otherSubscriptionHash, final long otherTagsHash)
        {
            return subscriptionHash == otherSubscriptionHash && tagsHash == otherTagsHash;
        }

        boolean commitsAs(final int otherKind)
        {
            return commitKind == otherKind || Math.min(commitKind, otherKind) <= CommitKind.NOT_STATED;
        }

        private boolean isReplacedBy(final ClientSession newSession, final long newOwnedId)
        {
            return session == newSession || 0 != memberId && ownedId == newOwnedId;
        }
    }
}
