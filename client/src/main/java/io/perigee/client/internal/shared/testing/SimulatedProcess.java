package io.perigee.client.internal.shared.testing;

import org.agrona.concurrent.NanoClock;

import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** The process of a simulated client, and its clock. Its events take the place of threads. */
public interface SimulatedProcess extends NanoClock
{
    /**
     * Step an agent from now on.
     *
     * @param wantsCycle whether the agent was woken or expects an answer.
     */
    void add(IntSupplier agent, BooleanSupplier wantsCycle);

    /** Run a task soon, outside the cycles of the agents. */
    void execute(Runnable task);

    /** Run a task after a time and after a pause of the process, even while an agent or duty waits. */
    void schedule(long delayNs, Runnable task);

    /** Whether the next task of a pool may start while an earlier one waits, as with several threads. */
    default boolean overlapsTasks()
    {
        return false;
    }

    /** The client has set a timer, which must not be skipped. */
    void onTimer(long delayNs);

    /** Run an action if the process is killed, in the place of the operating system. */
    void onKill(Runnable action);

    /** The client is closed. */
    void onClose();
}
