package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.platform.invariant.Transitions;

/**
 * The state machine of {@link MemberLeases}: how far a member of a group is with its leases at one broker.
 * <pre>
 *                  joined              all read            left
 * NEW ---------------+--&gt; ACQUIRING ------------&gt; SETTLED ------&gt; LEFT
 *                    |        |                      |
 * DISCONNECTED ------+        | session ended        | session ended
 *      ^                      |                      |
 *      +----------------------+----------------------+
 * </pre>
 * The end of a session changes no other state: attempts to connect end too, and a member that has left never joins
 * again. Only the subscriber's own steps cause transitions, so no frame of a broker can cause an illegal one.
 */
final class MemberLifecycle
{
    enum State
    {
        /** No session has joined the group with leases yet. */
        NEW,
        /** The session has joined, and the member requests its queues. */
        ACQUIRING,
        /** Each assigned queue has been read or refused in this session. Later assignments keep this state. */
        SETTLED,
        /** A session that had joined has ended, and the next one has not joined yet. */
        DISCONNECTED,
        /** The member has left the group, and only releases its leases. */
        LEFT
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.NEW, State.ACQUIRING)
        .from(State.ACQUIRING, State.SETTLED, State.DISCONNECTED)
        .from(State.SETTLED, State.DISCONNECTED, State.LEFT)
        .from(State.DISCONNECTED, State.ACQUIRING);

    private State state = State.NEW;

    State state()
    {
        return state;
    }

    /** Whether the subscriber need not wait for leases before it counts as connected. */
    boolean isSettled()
    {
        return State.SETTLED == state || State.LEFT == state;
    }

    /** Called once in a session. */
    void onJoined()
    {
        transition(State.ACQUIRING);
    }

    /** Each assigned queue is read or refused. A listener may have left the group during that check. */
    void onAllRead()
    {
        if (!isSettled())
        {
            transition(State.SETTLED);
        }
    }

    /** Only a connected subscriber leaves. */
    void onLeft()
    {
        transition(State.LEFT);
    }

    void onSessionEnded()
    {
        if (State.ACQUIRING == state || State.SETTLED == state)
        {
            transition(State.DISCONNECTED);
        }
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
