package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.GroupMembersDecoder;

import java.util.HashMap;
import java.util.Map;

/**
 * The members of a group that one broker lists. A list can arrive at any time in a session, also before the member
 * requests leases, so its state is independent of the {@link MemberLifecycle}.
 */
final class MemberList
{
    private enum State
    {
        /** This session has not received a whole list. */
        UNKNOWN,
        /** The list has arrived, and the last check, if any, has found no member missing. */
        KNOWN,
        /** Members at other brokers are missing. They have a grace period to join here. */
        INCOMPLETE
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.KNOWN, State.INCOMPLETE)
        .from(State.INCOMPLETE, State.INCOMPLETE)
        .fromAny(State.UNKNOWN, State.KNOWN);

    private Map<Long, String> clientIds = new HashMap<>();
    private State state = State.UNKNOWN;
    private long graceEndNs;

    /** The client ids of the members, by their member ids. */
    Map<Long, String> clientIds()
    {
        return clientIds;
    }

    boolean isKnown()
    {
        return State.UNKNOWN != state;
    }

    /** Whether the list is known, and no missing member is awaited. */
    boolean isFinal(final long nowNs)
    {
        return State.KNOWN == state || isOverdue(nowNs);
    }

    /** Whether members are still missing after the grace period. */
    boolean isOverdue(final long nowNs)
    {
        return State.INCOMPLETE == state && nowNs - graceEndNs >= 0;
    }

    /** Returns whether the frame is the last one of its list. */
    boolean onFrame(final GroupMembersDecoder frame)
    {
        if (0 == frame.firstMember())
        {
            clientIds = new HashMap<>();
        }
        for (final GroupMembersDecoder.MembersDecoder member : frame.members())
        {
            clientIds.put(member.memberId(), member.clientId());
        }
        final boolean isLast = clientIds.size() >= frame.memberCount();
        if (isLast && !isKnown())
        {
            transition(State.KNOWN);
        }
        return isLast;
    }

    /**
     * A known list was compared with those of the other brokers.
     *
     * @param newGraceEndNs the end of the grace period, unless members were missing at the last check too.
     */
    void onChecked(final boolean isComplete, final long newGraceEndNs)
    {
        graceEndNs = State.INCOMPLETE == state ? graceEndNs : newGraceEndNs;
        transition(isComplete ? State.KNOWN : State.INCOMPLETE);
    }

    void onSessionEnded()
    {
        transition(State.UNKNOWN);
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
