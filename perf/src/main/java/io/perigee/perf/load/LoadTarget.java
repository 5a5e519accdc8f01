package io.perigee.perf.load;

import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadResult;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * Takes messages and returns them: Perigee, its peer, or an echo of raw Aeron.
 */
interface LoadTarget extends AutoCloseable
{
    /** Connect a producer. Called by the thread that then uses it. */
    LoadPublisher newPublisher(AckListener ackListener);

    /**
     * Open a subscription, which gets all messages of the run. Called by the thread that then polls it.
     *
     * @param index of the subscription among those of all hosts.
     */
    LoadSubscriber newSubscriber(int index, LoadHandler handler);

    /** Whether the publishers sleep between messages, to leave the cores to the threads of the client. */
    default boolean needsCores()
    {
        return false;
    }

    /** Parts of the names of other threads of this process that carry messages. */
    default List<String> dataPathThreads()
    {
        return List.of();
    }

    /** Allocations of the threads of the broker. */
    default AllocationSnapshot brokerAllocation()
    {
        return AllocationSnapshot.NONE;
    }

    /** The same for the first slave. */
    default AllocationSnapshot slaveAllocation()
    {
        return AllocationSnapshot.NONE;
    }

    /** Time from a recent force of the broker until its slaves had the bytes. */
    default LongSupplier slaveLagNs()
    {
        return () -> 0;
    }

    /** Called by the conductor after the warm-up. */
    default void beginMeasurement()
    {
    }

    /** Add the figures that only this target has. Called by the conductor when the measured messages have arrived. */
    default void endMeasurement(final LoadResult result, final long messages)
    {
    }

    @Override
    void close();
}
