package io.perigee.perf.load;

import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.Deadline;
import io.perigee.process.ProcessCluster;
import io.perigee.process.RunException;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Takes messages and returns them: Perigee, its peer, or an echo of raw Aeron.
 */
abstract class LoadTarget implements AutoCloseable
{
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

    protected final LoadSettings settings;
    protected final Traffic traffic;
    protected final OffsetCheck offsets;

    LoadTarget(final LoadSettings settings)
    {
        this.settings = settings;
        traffic = new Traffic(settings);
        offsets = new OffsetCheck(settings, traffic);
    }

    /** Wait for something that a client does in the background. */
    static void await(final BooleanSupplier condition, final String failure)
    {
        if (!Deadline.after(CONNECT_TIMEOUT).await(condition))
        {
            throw new RunException(failure);
        }
    }

    /** Wait until a peer's server takes connections. The rig cannot, because it may be in another namespace. */
    final void awaitServer()
    {
        final URI address = URI.create("tcp://" + settings.get(LoadKey.NAMESERVER));
        if (!Deadline.after(ProcessCluster.READY_TIMEOUT).await(() -> isListening(address)))
        {
            throw new RunException("the server does not listen at " + address.getAuthority());
        }
    }

    /** Connect a producer. Called by the thread that then uses it. */
    abstract LoadPublisher newPublisher(AckListener ackListener);

    /**
     * Open a subscription, which gets all messages of the run. Called by the thread that then polls it.
     *
     * @param index of the subscription among those of all hosts.
     */
    abstract LoadSubscriber newSubscriber(int index, LoadHandler handler);

    /** Let the clients warm themselves up, if they can. Called by the conductor when they are connected. */
    void warmUp()
    {
    }

    /** Whether the publishers sleep between messages, to leave the cores to the threads of the client. */
    boolean needsCores()
    {
        return false;
    }

    /** The number of threads that divide the live subscriptions. */
    int subscriberThreads()
    {
        return 1;
    }

    /** Parts of the names of other threads of this process that carry messages. */
    List<String> dataPathThreads()
    {
        return List.of();
    }

    /** Allocations of the threads of the broker. */
    AllocationSnapshot brokerAllocation()
    {
        return AllocationSnapshot.NONE;
    }

    /** The same for the first slave. */
    AllocationSnapshot slaveAllocation()
    {
        return AllocationSnapshot.NONE;
    }

    /** Time from a recent force of the broker until its slaves had the bytes. */
    LongSupplier slaveLagNs()
    {
        return () -> 0;
    }

    /** Called by the conductor after the warm-up. */
    void beginMeasurement()
    {
    }

    /** Add the figures that only this target has. Called by the conductor when the measured messages have arrived. */
    void endMeasurement(final LoadResult result, final long messages)
    {
    }

    @Override
    public void close()
    {
    }

    private static boolean isListening(final URI address)
    {
        try (Socket socket = new Socket(address.getHost(), address.getPort()))
        {
            return socket.isConnected();
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }
}
