package io.perigee.broker.latency;

import java.util.Locale;

/**
 * The steps of a message, each measured from the end of the step before it.
 */
public enum Stage
{
    /** From the producer until ingress reads the frame. Only producers on the broker's host share its clock. */
    RECEIVED,
    /** Through the ring into the log. */
    APPENDED,
    /** Until the force has returned. In async flush no other stage waits for it. */
    DURABLE,
    /** From the append, or from the force if that came first. */
    COMMITTED,
    /** Into the consume queue. */
    DISPATCHED,
    /** Until delivery writes the frame for a consumer that was pulling. */
    SENT,
    /** Until the consumer reads the frame; half the round trip if it has another clock. */
    DELIVERED,
    /** Until the consumer's handler returns. */
    HANDLED,
    /** No step, but the time in the broker: from the end of {@link #RECEIVED} to the end of {@link #SENT}. */
    BROKER;

    private final String label = name().toLowerCase(Locale.ROOT);

    public String label()
    {
        return label;
    }
}
