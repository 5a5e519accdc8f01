package io.perigee.perf.load;

import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadResult;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * Takes messages and returns them: Perigee, its peer, or an echo of raw Aeron. These methods return when they are
 * connected.
 */
interface LoadTarget extends AutoCloseable
{
    /**
     * Connect the sending side. Called once, by the thread of the publisher.
     *
     * @param ackListener for the outcome of messages.
     */
    LoadPublisher newPublisher(AckListener ackListener);

    /**
     * Connect a subscriber, which gets everything that is published from now on. Called by the thread of the
     * subscribers.
     */
    LoadSubscriber newSubscriber();

    /** Parts of the names of other threads of this process that carry messages. */
    List<String> dataPathThreads();

    /** Allocations of the threads of the broker; {@link AllocationSnapshot#NONE} if they are unknown. */
    AllocationSnapshot brokerAllocation();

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
