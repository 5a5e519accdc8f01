package io.perigee.client.subscribe;

/**
 * The part of a {@link Pull} during which the broker sends nothing, and the subscriber reads the tail window.
 */
final class DirectPull
{
    enum State
    {
        /** The broker sends the messages, or there is no pull. */
        OFF,
        /** Messages are read from the window. */
        READING,
        /** The broker is to send the next message, and has not been told yet. */
        RETURNING
    }

    private State state = State.OFF;

    /** Messages that were handed out since the last report. */
    long messageCount;
    /** Next queue offset at the last periodic report. */
    long reportedOffset;
    /** Whether the queue is in the list of {@link DirectPulls}. */
    boolean isListed;

    State state()
    {
        return state;
    }

    void transition(final State next)
    {
        state = next;
    }

    boolean isReading()
    {
        return State.READING == state;
    }
}
