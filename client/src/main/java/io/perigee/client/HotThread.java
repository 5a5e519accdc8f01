package io.perigee.client;

import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.PlacementException;
import io.perigee.platform.thread.PlacementSettings;
import io.perigee.platform.thread.ThreadPlacement;
import io.perigee.protocol.ErrorCode;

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
     * Pin the calling thread to the CPU cores that the system property {@code perigee.cores} selects. Without that
     * property, the cores are chosen automatically ({@code auto}). The call takes some tens of milliseconds.
     *
     * @return a handle whose {@code close()} unpins the thread. Closing it is optional.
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
     * Pin the calling thread to CPU cores that the other threads of the process do not use. The call takes some tens of
     * milliseconds.
     *
     * @param cores which CPU cores to reserve for latency-critical threads. {@code auto} chooses them automatically,
     *              and only logs a warning if pinning is impossible, as on a single core. A list such as {@code 2-3}
     *              names them; the highest is left to the broker, unless it is the only one. {@code off} pins nothing.
     * @return a handle whose {@code close()} unpins the thread. Closing it is optional.
     * @throws PerigeeException if the thread cannot be pinned to these cores. The message gives the reason and how to
     *                          fix it.
     */
    public static HotThread place(final String cores)
    {
        try
        {
            return new HotThread(ThreadPlacement.tryPlaceClient(cores));
        }
        catch (final PlacementException ex)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, ex.getMessage(), ex);
        }
    }

    /**
     * The CPU cores to which the thread is pinned.
     *
     * @return a list of core numbers such as {@code 4-6}; empty if the thread is not pinned.
     */
    public String cores()
    {
        return null == placement ? "" : placement.cores().toString();
    }

    /**
     * Unpin the thread from its reserved CPU cores, so that it runs on the same cores as the other threads of the
     * process. Any thread may call this, and further calls have no effect.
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
