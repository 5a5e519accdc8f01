package io.perigee.client.internal.lowlatency.relay;

/** A part of a relay's work with sessions of its own. A {@link Relay} polls one at a time. */
interface Phase extends AutoCloseable
{
    /** Returns how much was done. */
    int poll(long nowNs);

    boolean isEnded();

    /** Whether it has work only at its next deadline, or when the source sends a frame. */
    default boolean isAtRest()
    {
        return false;
    }

    /** The reason for its end; null if it has done its job. */
    RelayFault failure();

    /** The reason why it waits for a broker; null if there is none. */
    RelayFault fault(long nowNs);

    @Override
    void close();
}
