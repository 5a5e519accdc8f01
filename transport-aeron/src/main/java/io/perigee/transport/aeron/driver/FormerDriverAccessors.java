package io.perigee.transport.aeron.driver;

/**
 * The constants and accessors that {@link MediaDriverContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerDriverAccessors permits MediaDriverContext
{
    String THREADING_PROP_NAME = "perigee.driver.threading";
    String IDLE_STRATEGY_PROP_NAME = "perigee.driver.idle.strategy";
    String DIRECTORY_PROP_NAME = "perigee.driver.directory";
    String TIMER_INTERVAL_PROP_NAME = "perigee.driver.timer.interval";
    String IMAGE_LIVENESS_TIMEOUT_PROP_NAME = "perigee.driver.image.liveness.timeout";
    String CLIENT_LIVENESS_TIMEOUT_PROP_NAME = "perigee.driver.client.liveness.timeout";
    String SOCKET_BUFFER_LENGTH_PROP_NAME = "perigee.driver.socket.buffer.length";
    String MIN_SHARED_MEMORY_PROP_NAME = "perigee.driver.min.shared.memory";

    default io.perigee.transport.aeron.DriverThreading threading()
    {
        return io.perigee.transport.aeron.DriverThreading.valueOf(context().get(MediaDriverContext.THREADING).name());
    }

    default MediaDriverContext threading(final io.perigee.transport.aeron.DriverThreading value)
    {
        return context().set(MediaDriverContext.THREADING, DriverThreading.valueOf(value.name()));
    }

    default String directory()
    {
        return context().get(MediaDriverContext.DIRECTORY).isEmpty() ?
            null : context().get(MediaDriverContext.DIRECTORY);
    }

    default MediaDriverContext directory(final String value)
    {
        return context().set(MediaDriverContext.DIRECTORY, null == value ? "" : value);
    }

    default String idleStrategy()
    {
        return context().get(MediaDriverContext.IDLE_STRATEGY);
    }

    default MediaDriverContext idleStrategy(final String value)
    {
        return context().set(MediaDriverContext.IDLE_STRATEGY, value);
    }

    default boolean isExternal()
    {
        return context().get(MediaDriverContext.IS_EXTERNAL);
    }

    default MediaDriverContext isExternal(final boolean value)
    {
        return context().set(MediaDriverContext.IS_EXTERNAL, value);
    }

    default boolean isSparse()
    {
        return context().get(MediaDriverContext.IS_SPARSE);
    }

    default MediaDriverContext isSparse(final boolean value)
    {
        return context().set(MediaDriverContext.IS_SPARSE, value);
    }

    default boolean isPreTouched()
    {
        return context().get(MediaDriverContext.IS_PRE_TOUCHED);
    }

    default MediaDriverContext isPreTouched(final boolean value)
    {
        return context().set(MediaDriverContext.IS_PRE_TOUCHED, value);
    }

    default long timerIntervalNs()
    {
        return context().get(MediaDriverContext.TIMER_INTERVAL);
    }

    default MediaDriverContext timerIntervalNs(final long value)
    {
        return context().set(MediaDriverContext.TIMER_INTERVAL, value);
    }

    default long imageLivenessTimeoutNs()
    {
        return context().get(MediaDriverContext.IMAGE_LIVENESS_TIMEOUT);
    }

    default MediaDriverContext imageLivenessTimeoutNs(final long value)
    {
        return context().set(MediaDriverContext.IMAGE_LIVENESS_TIMEOUT, value);
    }

    default long clientLivenessTimeoutNs()
    {
        return context().get(MediaDriverContext.CLIENT_LIVENESS_TIMEOUT);
    }

    default MediaDriverContext clientLivenessTimeoutNs(final long value)
    {
        return context().set(MediaDriverContext.CLIENT_LIVENESS_TIMEOUT, value);
    }

    default int socketBufferLengthBytes()
    {
        return context().get(MediaDriverContext.SOCKET_BUFFER_LENGTH);
    }

    default MediaDriverContext socketBufferLengthBytes(final int value)
    {
        return context().set(MediaDriverContext.SOCKET_BUFFER_LENGTH, value);
    }

    default long minSharedMemoryBytes()
    {
        return context().get(MediaDriverContext.MIN_SHARED_MEMORY);
    }

    default MediaDriverContext minSharedMemoryBytes(final long value)
    {
        return context().set(MediaDriverContext.MIN_SHARED_MEMORY, value);
    }

    private MediaDriverContext context()
    {
        return (MediaDriverContext)this;
    }
}
