package io.perigee.transport;

/**
 * Finds out that a broker's process has ended, from the refusal with which its host answers a datagram. Hosts and
 * firewalls may leave that out, so the lack of a refusal proves nothing. One owner.
 */
public interface PortProbe extends AutoCloseable
{
    /** Never reports a refusal. */
    PortProbe NONE = () -> false;

    /** Send a datagram that a running broker ignores, without waiting; returns whether an earlier one was refused. */
    boolean isRefused();

    @Override
    default void close()
    {
    }
}
