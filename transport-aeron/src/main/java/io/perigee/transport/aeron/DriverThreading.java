package io.perigee.transport.aeron;

/**
 * Number of threads of an embedded media driver, in the package of version 0.1.
 *
 * @deprecated use {@link io.perigee.transport.aeron.driver.DriverThreading}.
 */
@Deprecated(since = "0.2")
public enum DriverThreading
{
    SHARED,
    DEDICATED
}
