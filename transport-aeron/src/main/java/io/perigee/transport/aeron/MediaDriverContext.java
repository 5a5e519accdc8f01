package io.perigee.transport.aeron;

import io.aeron.driver.MediaDriver;

import java.util.function.Supplier;

/**
 * Settings of a media driver, in the package of version 0.1.
 *
 * @deprecated use its superclass.
 */
@Deprecated(since = "0.2")
public final class MediaDriverContext extends io.perigee.transport.aeron.driver.MediaDriverContext
{
    @Override
    public MediaDriverContext threading(final DriverThreading value)
    {
        super.threading(value);
        return this;
    }

    @Override
    public MediaDriverContext directory(final String value)
    {
        super.directory(value);
        return this;
    }

    @Override
    public MediaDriverContext idleStrategy(final String value)
    {
        super.idleStrategy(value);
        return this;
    }

    @Override
    public MediaDriverContext isExternal(final boolean value)
    {
        super.isExternal(value);
        return this;
    }

    @Override
    public MediaDriverContext isSparse(final boolean value)
    {
        super.isSparse(value);
        return this;
    }

    @Override
    public MediaDriverContext isPreTouched(final boolean value)
    {
        super.isPreTouched(value);
        return this;
    }

    @Override
    public MediaDriverContext timerIntervalNs(final long value)
    {
        super.timerIntervalNs(value);
        return this;
    }

    @Override
    public MediaDriverContext imageLivenessTimeoutNs(final long value)
    {
        super.imageLivenessTimeoutNs(value);
        return this;
    }

    @Override
    public MediaDriverContext clientLivenessTimeoutNs(final long value)
    {
        super.clientLivenessTimeoutNs(value);
        return this;
    }

    @Override
    public MediaDriverContext socketBufferLengthBytes(final int value)
    {
        super.socketBufferLengthBytes(value);
        return this;
    }

    @Override
    public MediaDriverContext minSharedMemoryBytes(final long value)
    {
        super.minSharedMemoryBytes(value);
        return this;
    }

    @Override
    public MediaDriverContext mediaDriverContext(final Supplier<MediaDriver.Context> value)
    {
        super.mediaDriverContext(value);
        return this;
    }
}
