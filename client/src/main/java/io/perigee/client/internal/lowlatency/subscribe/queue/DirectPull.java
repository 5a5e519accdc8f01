package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.transport.Transitions;

/**
 * The part of a {@link Pull} during which the broker sends nothing, and the subscriber reads the tail window.
 */
public final class DirectPull
{
    /** The source of the next message. */
    public enum State
    {
        /** The broker sends the messages, or there is no pull. */
        OFF,
        /** Messages are read from the window. */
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
}
