package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.thread.SharedThread;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;

/**
 * Collects the threads of an embedded media driver, for measurements of their allocation. Filled by the thread that
 * launches the driver, before {@link MediaDriver#launch(MediaDriver.Context)} returns.
 */
public final class DriverThreads
{
    private static final String PREFIX = "perigee-driver";

    private final Map<String, Thread> byName = new LinkedHashMap<>();
    private final Lull lull = new Lull();
    private final BooleanSupplier hasOtherWork;

    /** For the driver of a client. */
    public DriverThreads()
    {
        this(null);
    }

    /**
     * For the driver of a broker, whose hot thread may sleep on the sockets.
     *
     * @param hasOtherWork whether work can come without a datagram or a ring; called by the hot thread.
     */
    public DriverThreads(final BooleanSupplier hasOtherWork)
    {
        this.hasOtherWork = hasOtherWork;
    }

    /**
     * Wrap the thread factories of the driver's context.
     *
     * @param context of the driver, not concluded.
     * @return the context.
     */
    MediaDriver.Context remember(final MediaDriver.Context context)
    {
        return context
            .sharedThreadFactory(remembering(PREFIX, context.sharedThreadFactory()))
            .sharedNetworkThreadFactory(remembering(PREFIX + "-network", context.sharedNetworkThreadFactory()))
            .conductorThreadFactory(remembering(PREFIX + "-conductor", context.conductorThreadFactory()))
            .senderThreadFactory(remembering(PREFIX + "-sender", context.senderThreadFactory()))
            .receiverThreadFactory(remembering(PREFIX + "-receiver", context.receiverThreadFactory()));
    }

    /**
     * The threads of the driver.
     *
     * @return threads by role, as many as the driver has.
     */
    public Map<String, Thread> byName()
    {
        return Collections.unmodifiableMap(byName);
    }

    /** Lets the threads sleep longer while there are no datagrams. */
    public Lull lull()
    {
        return lull;
    }

    /** Null for a client. */
    BooleanSupplier hasOtherWork()
    {
        return hasOtherWork;
    }

    private ThreadFactory remembering(final String name, final ThreadFactory factory)
    {
        final ThreadFactory maker = null == factory ? (task) -> SharedThread.create(name, task) : factory;
        return (runnable) ->
        {
            final Thread thread = maker.newThread(runnable);
            byName.put(name, thread);
            return thread;
        };
    }
}
