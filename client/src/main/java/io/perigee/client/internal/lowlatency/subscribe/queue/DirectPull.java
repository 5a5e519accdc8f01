package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.platform.invariant.Transitions;

/**
 * The part of a {@link Pull} during which its messages come in a pass through the log.
 */
public final class DirectPull
{
    /** The source of the next message. */
    public enum State
    {
        /** The broker sends the messages in frames of the pull, or there is no pull. */
        OFF,
        /** Messages are read in the pass. */
        READING,
        /** The broker is to send the next message, and has not been told yet. */
        RETURNING
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.READING, State.RETURNING)
        .fromAny(State.OFF, State.READING);

    private State state = State.OFF;

    /** Messages that were handed out since the last report. */
    public long messageCount;
    /** The next queue offset and the end of the queue at the last periodic report, and when that offset last moved. */
    public long reportedOffset;
    public long reportedEnd;
    public long progressNs;
    /** Whether the broker's shared stream has the topic. */
    public boolean isShared;

    public State state()
    {
        return state;
    }

    public void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }

    public boolean isReading()
    {
        return State.READING == state;
    }

    /** Whether the broker sends nothing, because it assumes that the subscriber reads it in the pass. */
    public boolean isInPass()
    {
        return State.READING == state || State.RETURNING == state;
    }
}
