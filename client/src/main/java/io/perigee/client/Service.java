package io.perigee.client;

import io.perigee.journal.record.RecordView;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A deterministic state machine, for {@link PerigeeClient#addService}. Its state and outputs may depend on its inputs
 * and on {@link Outputs#timeMs()} only: not on a clock, random numbers, other threads, or the order of a hash table.
 * Called by {@link ServiceInstance#poll()}. If a method throws, the instance stops, and no output of that input is
 * stored.
 */
public interface Service
{
    /**
     * Apply the next input, in the order of the log.
     *
     * @param message valid during the call only.
     */
    void onMessage(RecordView message, Outputs out);

    /**
     * Called when the service's deterministic clock has reached one or more of the timers that were set with
     * {@link Outputs#wakeAt}. The call comes before the first input message that was stored at the timer's time or
     * later.
     *
     * @param timeMs the same as {@link Outputs#timeMs()}.
     */
    default void onTime(final long timeMs, final Outputs out)
    {
    }

    /**
     * Write the service's whole state to the stream as a snapshot, without changing the state. Begin with a version
     * number if later releases of the application may use another format.
     */
    void save(OutputStream state) throws IOException;

    /**
     * Replace the service's whole state with a snapshot that {@code save} has written. Called before the first input
     * message, and again if the broker has lost input messages that the service had already applied.
     */
    void load(InputStream state) throws IOException;
}
