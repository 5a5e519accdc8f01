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
     * One or more times of {@link Outputs#wakeAt} are reached. Called before the first input that is not older.
     *
     * @param timeMs the same as {@link Outputs#timeMs()}.
     */
    default void onTime(final long timeMs, final Outputs out)
    {
    }

    /** Write the whole state, without changing it. Start with a version number if later builds may differ. */
    void save(OutputStream state) throws IOException;

    /** Replace the whole state by a saved one. Called before the first input, and again if inputs were taken back. */
    void load(InputStream state) throws IOException;
}
