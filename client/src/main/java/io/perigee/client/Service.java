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
     * Called when the service's time has reached one or more of the times passed to {@link Outputs#wakeAt}. The call
     * precedes the first input that was stored at that time or later.
     *
     * @param timeMs the same as {@link Outputs#timeMs()}.
     */
    default void onTime(final long timeMs, final Outputs out)
    {
    }

    /** Write the whole state, without changing it. Start with a version number if later builds may differ. */
    void save(OutputStream state) throws IOException;

    /**
     * Replace the whole state by a saved one. Called before the first input, and again if the broker has lost inputs
     * that the service had applied.
     */
    void load(InputStream state) throws IOException;
}
