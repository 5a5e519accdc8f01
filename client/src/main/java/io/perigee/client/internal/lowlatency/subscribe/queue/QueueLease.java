package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.platform.invariant.Transitions;

/**
 * The right of a member to read a queue for its group.
 */
public final class QueueLease
{
    private enum State
    {
        FREE, REQUESTED, HELD,
        /** Held, while the broker is asked whether another member waits for the queue. */
        OFFERED,
        /** Held, until the application has finished and the last offset is sent. */
        ENDING
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.FREE, State.REQUESTED)
        .from(State.REQUESTED, State.HELD, State.ENDING)
        .from(State.HELD, State.OFFERED, State.ENDING)
        .from(State.OFFERED, State.HELD)
        .fromAny(State.FREE);

    private State state = State.FREE;
    private long generation;
    private long lastGeneration;
    private boolean isAssigned;
    private boolean isRefused;
    private boolean isUnreleased;
    /** Whether a session has ended during the hand-over, which continues in the next one. */
    private boolean wasEnding;
    private long retryNs;
    private long keepUntilNs;

    /** Generation of the lease that the member has in this session; 0 if it has none. */
    long generation()
    {
        return generation;
    }

    /** Generation of the lease that the member had when it lost its session; 0 if it had none. */
    public long lastGeneration()
    {
        return lastGeneration;
    }

    public boolean isHeld()
    {
        return 0 != generation;
    }

    /** Whether the member is to read the queue, by the list of members that it knows. */
    public boolean isAssigned()
    {
        return isAssigned;
    }

    /**
     * @param offerEndNs until when to go on reading a queue that is not assigned any more, unless a member asks for it.
     */
    public void assign(final boolean isOwn, final long offerEndNs)
    {
        keepUntilNs = isAssigned || !isHeld() ? offerEndNs : keepUntilNs;
        isAssigned = isOwn;
    }

    /** Until when the queue is kept, if it is not assigned. */
    public long keepUntilNs()
    {
        return keepUntilNs;
    }

    public boolean isAwaitingReply()
    {
        return State.REQUESTED == state || State.OFFERED == state;
    }

    /** The broker has answered whether another member waits for the queue. */
    public void onOffered(final boolean isAwaited, final long nowNs)
    {
        transition(State.HELD);
        isRefused = !isAwaited;
        retryNs = nowNs;
        keepUntilNs = isAwaited ? nowNs : keepUntilNs;
    }

    /** Whether the last request or offer was refused. */
    public boolean isRefused()
    {
        return isRefused;
    }

    /** Whether the member is giving the queue up. */
    public boolean isEnding()
    {
        return State.ENDING == state;
    }

    public void end()
    {
        transition(State.ENDING);
    }

    /** Whether to ask for the queue: it is assigned to this member, or was its own before the session. */
    public boolean isWanted()
    {
        return State.FREE == state && (isAssigned || 0 != lastGeneration || isUnreleased);
    }

    /** Whether the member neither has the queue nor needs it. */
    public boolean isForeign()
    {
        return !isAssigned && !isHeld() && !isUnreleased;
    }

    /** Whether an orderly member may have a lease of this queue, or of its predecessor in a deleted topic. */
    public boolean isUnreleased()
    {
        return isUnreleased;
    }

    public void isUnreleased(final boolean value)
    {
        isUnreleased = value;
    }

    public boolean isRequestDue(final long nowNs)
    {
        return isWanted() && (!isRefused || nowNs - retryNs >= 0);
    }

    /** When to ask again, after a refusal. */
    public long retryNs()
    {
        return retryNs;
    }

    public void onRequested()
    {
        transition(State.HELD == state ? State.OFFERED : State.REQUESTED);
    }

    public void onGranted(final long newGeneration)
    {
        transition(wasEnding ? State.ENDING : State.HELD);
        wasEnding = false;
        generation = newGeneration;
        lastGeneration = 0;
        isRefused = false;
    }

    public void onRefused(final long newRetryNs)
    {
        transition(State.FREE);
        lastGeneration = 0;
        isRefused = true;
        retryNs = newRetryNs;
    }

    /** The group has changed: ask at once. */
    public void retry()
    {
        isRefused = false;
    }

    public void onReleased()
    {
        transition(State.FREE);
        generation = 0;
    }

    /** The lease of the last session cannot be continued. */
    public void onLost()
    {
        lastGeneration = 0;
        wasEnding = false;
    }

    public void onSessionEnded()
    {
        wasEnding |= isEnding();
        lastGeneration = 0 == generation ? lastGeneration : generation;
        onReleased();
        isRefused = false;
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
