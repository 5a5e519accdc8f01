package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.NanoClock;

/**
 * The longest time that a datagram can have waited in its socket for the thread that reads it. A probe and its answer
 * wait there while a host is busy, and a congestion window must not take that for a queue of the network.
 */
final class SocketWait
{
    private long emptyNs;
    private int wakeCount;

    /** @param gate null if no thread sleeps on the socket. One that does is woken at once by a datagram. */
    void onRead(final boolean isEmpty, final SocketSelector.Gate gate, final NanoClock clock)
    {
        final int newWakeCount = null == gate ? 0 : gate.wakeCount();
        if (isEmpty || newWakeCount != wakeCount)
        {
            wakeCount = newWakeCount;
            emptyNs = clock.nanoTime();
        }
    }

    /** Of the datagram that was read last. */
    long longestNs(final NanoClock clock)
    {
        return clock.nanoTime() - emptyNs;
    }
}
