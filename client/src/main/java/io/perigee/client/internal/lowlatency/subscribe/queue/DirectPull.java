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
        /** It sends them in the frames of the pass, or of the pull. */
        IN_FRAMES,
        /** Messages are read from the window. */
        READING,
        /** The broker is to send the next message, and has not been told yet. */
        RETURNING
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.READING, State.RETURNING)
        .fromAny(State.OFF, State.IN_FRAMES, State.READING);

    private State state = State.OFF;

    /** Messages that were handed out since the last report. */
    public long messageCount;
    /** Next queue offset at the last periodic report. */
    public long reportedOffset;
    /** Whether the queue is in the list of {@code DirectPulls}. */
    public boolean isListed;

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

    /** Whether the broker sends nothing, because it assumes that the subscriber reads the window. */
    public boolean isInWindow()
    {
        return State.READING == state || State.RETURNING == state;
    }
}
