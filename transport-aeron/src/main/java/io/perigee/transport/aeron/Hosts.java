package io.perigee.transport.aeron;

import io.aeron.logbuffer.FrameDescriptor;
import io.perigee.platform.address.HostNames;
import io.perigee.transport.aeron.path.PathMtu;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;

/**
 * Properties of the address of a host, which is null if it is not known.
 */
final class Hosts
{
    /** Of loopback and jumbo frames: few system calls, and sends that stay short. */
    static final int LOOPBACK_MTU_LENGTH = 8 * 1024;
    static final int NETWORK_MTU_LENGTH = PathMtu.ETHERNET_LENGTH;
    /** Holds the longest request or answer that is not sent in parts, on a shared link with TLS. */
    static final int SHORTEST_MTU_LENGTH = 1216;
    /** People enter the MTU of an interface, which counts the headers of IP and UDP too. */
    static final String MTU_LENGTH_RULE =
        "at least 512 and a multiple of 32: the length of a datagram, such as 1408 for an MTU of 1500";

    private static final int ETHERNET_MTU = 1500;
    /** Of IP and UDP. */
    private static final int IPV4_HEADERS_LENGTH = 28;
    private static final int IPV6_HEADERS_LENGTH = 48;

    private Hosts()
    {
    }

    /**
     * The longest frame to or from an address, with Aeron's header. Beyond loopback it is at most Ethernet's, so that
     * longer datagrams consist of several frames, and can be divided for a path that does not carry them.
     */
    static int frameLengthOf(final InetAddress address, final int mtuLength)
    {
        return null != address && address.isLoopbackAddress() ? mtuLength : Math.min(mtuLength, NETWORK_MTU_LENGTH);
    }

    /** The longest datagram for the interface that has an address; Ethernet's if none has it. */
    static int mtuLengthAt(final InetAddress own)
    {
        if (null != own && own.isLoopbackAddress())
        {
            return LOOPBACK_MTU_LENGTH;
        }

        try
        {
            final NetworkInterface device = null == own ? null : NetworkInterface.getByInetAddress(own);
            return null == device ? NETWORK_MTU_LENGTH : mtuLengthFor(device.getMTU(), own instanceof Inet6Address);
        }
        catch (final SocketException ignore)
        {
            return NETWORK_MTU_LENGTH;
        }
    }

    /** The longest datagram for the interface through which a host is reached. It sends nothing. */
    static int mtuLengthTo(final InetAddress host, final int port)
    {
        if (host.isLoopbackAddress())
        {
            return LOOPBACK_MTU_LENGTH;
        }

        try (DatagramChannel socket = DatagramChannel.open())
        {
            return mtuLengthAt(socket.connect(new InetSocketAddress(host, port)).socket().getLocalAddress());
        }
        catch (final IOException ignore)
        {
            return NETWORK_MTU_LENGTH; // The link will report that there is no route.
        }
    }

    /** @param deviceMtu of an interface; not positive if it is not known. */
    static int mtuLengthFor(final int deviceMtu, final boolean isIpv6)
    {
        final int room = deviceMtu - (isIpv6 ? IPV6_HEADERS_LENGTH : IPV4_HEADERS_LENGTH);
        final int maxLength = deviceMtu > ETHERNET_MTU ? LOOPBACK_MTU_LENGTH : NETWORK_MTU_LENGTH;
        return deviceMtu <= 0 ? NETWORK_MTU_LENGTH :
            Math.max(SHORTEST_MTU_LENGTH, Math.min(maxLength, room & -FrameDescriptor.FRAME_ALIGNMENT));
    }

    static boolean isWildcard(final InetAddress address)
    {
        return null != address && address.isAnyLocalAddress();
    }

    static boolean isUsualLoopback(final InetAddress address)
    {
        return "127.0.0.1".equals(address.getHostAddress());
    }

    /**
     * Whether a peer is on this host. The kernel drops datagrams from the network that claim to come from here.
     *
     * @param source address and port, as Aeron names the source of an image.
     */
    static boolean isLocal(final String source)
    {
        return isOwn(addressOf(source));
    }

    /** @param source of an image over UDP. */
    static InetSocketAddress socketOf(final String source)
    {
        final int port = Integer.parseInt(source.substring(source.lastIndexOf(':') + 1));
        return new InetSocketAddress(addressOf(source), port);
    }

    /** Whether a host is an address of this machine. */
    static boolean isOwn(final InetAddress address)
    {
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

    private static InetAddress addressOf(final String source)
    {
        return HostNames.literal(source.substring(0, Math.max(0, source.lastIndexOf(':'))));
    }
}
