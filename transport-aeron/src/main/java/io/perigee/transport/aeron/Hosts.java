package io.perigee.transport.aeron;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;

/**
 * Properties of the address of a host.
 */
final class Hosts
{
    /** A quarter of what loopback takes: fewer system calls, and sends that stay short. */
    static final int LOOPBACK_MTU_LENGTH = 8 * 1024;
    /** Fits an Ethernet frame with its IP and UDP headers. */
    static final int NETWORK_MTU_LENGTH = 1408;

    private Hosts()
    {
    }

    static int mtuLengthOf(final String host)
    {
        final InetAddress address = resolve(host);
        return null != address && address.isLoopbackAddress() ? LOOPBACK_MTU_LENGTH : NETWORK_MTU_LENGTH;
    }

    /**
     * The current address of a host as text, or null if the host is not known. Aeron gets addresses instead of names:
     * it would resolve a name on the thread that serves all links, and keep the old address for a new link.
     */
    static String addressOf(final String host)
    {
        final InetAddress address = resolve(host);
        return null == address ? null : address.getHostAddress();
    }

    static boolean isWildcard(final String host)
    {
        final InetAddress address = resolve(host);
        return null != address && address.isAnyLocalAddress();
    }

    /**
     * Whether a peer is on this host. The kernel drops datagrams from the network that claim to come from here.
     *
     * @param source address and port, as Aeron names the source of an image.
     */
    static boolean isLocal(final String source)
    {
        return isOwn(source.substring(0, Math.max(0, source.lastIndexOf(':'))));
    }

    /** Whether a host is an address of this machine. */
    static boolean isOwn(final String host)
    {
        final InetAddress address = resolve(host);
        try
        {
            return null != address &&
                (address.isLoopbackAddress() || null != NetworkInterface.getByInetAddress(address));
        }
        catch (final SocketException ignore)
        {
            return false;
        }
    }

    /** Returns null for an unknown host. */
    private static InetAddress resolve(final String host)
    {
        try
        {
            return InetAddress.getByName(host);
        }
        catch (final UnknownHostException ignore)
        {
            return null;
        }
    }
}
