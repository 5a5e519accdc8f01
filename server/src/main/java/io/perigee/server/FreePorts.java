package io.perigee.server;

import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Chooses ports that are free for UDP and TCP, for servers that are found through their NameServer.
 */
public final class FreePorts
{
    private static final int ATTEMPTS = 1_000;
    /** Processes that start many servers at the same time, such as forks of tests, each name a range of their own. */
    private static final Integer OWN_FIRST = Integer.getInteger("free.ports.first");
    /** Below the ports that the system gives out by itself: they stay free while a server restarts. */
    private static final int FIRST = null == OWN_FIRST ? 20_000 : OWN_FIRST;
    private static final int RANGE = null == OWN_FIRST ? 12_000 : 900;
    /** Goes round the range, so that a port that is not bound yet is not returned again at once. */
    private static final AtomicInteger NEXT = new AtomicInteger(ThreadLocalRandom.current().nextInt(RANGE));

    private FreePorts()
    {
    }

    /**
     * Find some ports in a row.
     *
     * @return the first of them. Another process may take them before they are bound.
     */
    public static int find(final String host, final int count)
    {
        for (int i = 0; i < ATTEMPTS; i++)
        {
            final int first = FIRST + Math.floorMod(NEXT.getAndAdd(count), RANGE);
            if (IntStream.range(first, first + count).allMatch((port) -> isFree(host, port) && canListen(host, port)))
            {
                return first;
            }
        }

        throw new TransportException(ErrorCode.ADDRESS_IN_USE, "no " + count + " free ports in a row at " + host);
    }

    /** Whether this machine has an address. */
    public static boolean isLocal(final String host)
    {
        return isFree(host, 0);
    }

    public static boolean isFree(final String host, final int port)
    {
        try (DatagramSocket socket = new DatagramSocket(HostNames.SYSTEM.await(host, port)))
        {
            return socket.isBound();
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    private static boolean canListen(final String host, final int port)
    {
        try (ServerSocket socket = new ServerSocket())
        {
            socket.bind(HostNames.SYSTEM.await(host, port));
            return true;
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }
}
