package io.perigee.protocol.access;

/**
 * How a server treats connections over the network. Shared memory is the same in all modes.
 */
public enum SecurityMode
{
    /** There is no TLS. */
    OFF,
    /** Connections with and without TLS are accepted. For the migration of a running cluster. */
    OPTIONAL,
    /** Connections without TLS are refused. */
    REQUIRED
}
