package io.perigee.transport;

import io.perigee.platform.idle.Blocker;

/**
 * The sockets of a transport. The thread that polls the links can serve them, too, so that a frame changes no thread on
 * its way through the process. A thread of the transport serves them while no other one does.
 */
public interface Sockets extends Blocker
{
    /** Of a transport that has no sockets, or always serves them itself. */
    Sockets NONE = new Sockets()
    {
    };

    /** Whether datagrams have come or gone in the last second. */
    default boolean hasPeers()
    {
        return false;
    }

    /**
     * Move a bounded number of datagrams into their links. The caller serves the sockets until it leaves them, or stays
     * away for some milliseconds.
     *
     * @return 0 if there was nothing to do.
     */
    default int receive()
    {
        return 0;
    }

    /**
     * Send a bounded part of what was written to the links.
     *
     * @return 0 if there was nothing to do.
     */
    default int send()
    {
        return 0;
    }

    /** Whether all work comes with a datagram or a ring of the transport's doorbell, as no link shares memory. */
    default boolean isWaitable()
    {
        return false;
    }

    /** Sleep until a datagram arrives. A wake-up since the last {@link #receive()} counts. */
    @Override
    default boolean await(final long timeoutNs)
    {
        return false;
    }

    @Override
    default void wakeUp()
    {
    }

    /** Give the sockets back to the transport at once. */
    default void leave()
    {
    }
}
