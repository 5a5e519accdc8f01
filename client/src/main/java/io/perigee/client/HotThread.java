package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import io.perigee.transport.thread.CoreLayout;
import io.perigee.transport.thread.PlacementSettings;
import io.perigee.transport.thread.ThreadPlacement;

/**
 * Pins a thread that sends or polls messages to the hot cores, which are the CPU cores reserved for latency-critical
 * threads. All other threads of the process, including the JVM's and those started later, are kept off these cores. A
 * broker on the same host should get the same choice of cores with {@code --cores}. The RocketMQ-style producers and
 * consumers do not need this class: their I/O threads run on the same cores as a pinned thread, and the system property
 * {@code perigee.cores} pins them without any call.
 * <pre>{@code
 * HotThread.place();
 * while (isRunning)
 * {
 *     if (0 == subscriber.poll(handler, 64))
 *     {
 *         Thread.yield();
 *     }
 * }
 * }</pre>
 * A placed thread may share its core with the broker, so it must yield instead of spinning. It needs Linux and the
 * program {@code taskset}, and must not be a virtual thread. When the last placed thread has ended or was closed, all
 * threads get the cores of the process back; if the thread has ended without a close, running producers and consumers
 * keep the placement.
 */
public final class HotThread implements AutoCloseable
{
    /** The pinning of the thread to its CPU cores; null if the thread is not pinned. */
    private final ThreadPlacement placement;

    private HotThread(final ThreadPlacement placement)
    {
        this.placement = placement;
    }

    /**
     * Pin the calling thread to the CPU cores that the system property {@code perigee.cores} selects; without that
     * property, {@code auto} applies. Takes some ten milliseconds.
     *
     * @return the placement, which need not be closed.
     * @throws PerigeeException with the reason and the fix, if the property is not valid or names unusable cores.
     */
    public static HotThread place()
    {
        try
        {
            return place(PlacementSettings.CORES.isConfigured() ? PlacementSettings.cores() : CoreLayout.AUTO);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, ex.getMessage(), ex);
        }
    }

    /**
     * Pin the calling thread to CPU cores that the other threads of the process do not use. Takes some ten
     * milliseconds.
     *
     * @param cores {@code auto}; a list of hot cores such as {@code 2-3}, whose highest is left to the broker unless it
     *              is the only one; or {@code off}, which changes nothing. Where no placement is possible, as on one
     *              core, {@code auto} only logs a warning.
     * @return the placement, which need not be closed.
     * @throws PerigeeException with the reason and the fix, if threads cannot be placed in this way.
     */
    public static HotThread place(final String cores)
    {
        try
        {
            return new HotThread(ThreadPlacement.tryPlaceClient(cores));
        }
        catch (final TransportException ex)
        {
            throw new PerigeeException(ex.code(), ex.getMessage(), ex);
        }
    }

    /**
     * The CPU cores to which the thread is pinned.
     *
     * @return a list such as {@code 4-6}; empty if the thread is not placed.
     */
    public String cores()
    {
        return null == placement ? "" : placement.cores().toString();
    }

    /**
     * End the placement, so that the thread runs on the same cores as the other threads. Idempotent; any thread may
     * call it.
     */
    @Override
    public void close()
    {
        if (null != placement)
        {
            placement.close();
        }
    }
}
