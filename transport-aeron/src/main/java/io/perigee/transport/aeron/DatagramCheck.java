package io.perigee.transport.aeron;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.path.PathEcho;
import io.perigee.transport.aeron.segmentation.UdpOptions;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;

import static io.perigee.transport.aeron.driver.MediaDriverContext.SEGMENTATION;

/**
 * Whether full datagrams reach a broker and come back.
 *
 * @param frameLength  of the longest frame that a client with these settings sends; a path should carry it whole.
 * @param echoedLength of the longest datagram that came back; 0 for none.
 * @param segments     whether several of the longest datagrams can leave in one system call.
 */
public record DatagramCheck(int frameLength, int echoedLength, Segments segments)
{
    /** The result for segmentation. */
    public enum Segments
    {
        CARRIED,
        /** This process does without segmentation. */
        NOT_TRIED,
        /** The broker returns no echo, so it accepts no padding either. */
        NO_ECHO,
        REFUSED_BY_PATH
    }

    /** No setting makes frames shorter. */
    public static final int MIN_FRAME_LENGTH = Hosts.SHORTEST_MTU_LENGTH;

    /** Of each of three attempts, which also take the late echoes of earlier ones. */
    private static final Duration TIMEOUT = Duration.ofMillis(400);

    /** Takes a round trip if the path carries the longest datagram, and otherwise more than a second. */
    public static DatagramCheck run(final AeronClientContext context, final BrokerAddress advertised) throws IOException
    {
        final BrokerAddress address = AddressMap.parse(context.get(AeronClientContext.ADDRESS_MAP)).apply(advertised);
        final InetAddress host = context.hostNames().await(address.host());
        if (null == host)
        {
            throw new UnknownHostException(address.host());
        }

        final LinkLengths lengths = LinkChannels.udpLengths(context, host, address.requestPort());
        final InetSocketAddress broker = new InetSocketAddress(host, address.requestPort());
        final int echoedLength = PathEcho.longest(broker, lengths.mtuLength(), TIMEOUT);
        final UdpOptions options = EmbeddedDriver.udpOptions(context.driver().get(SEGMENTATION));
        return new DatagramCheck(lengths.frameLength(), echoedLength,
            options.isOn() ? sendSegments(broker, lengths.mtuLength(), echoedLength, options) : Segments.NOT_TRIED);
    }

    private static Segments sendSegments(
        final InetSocketAddress broker, final int mtuLength, final int echoedLength, final UdpOptions options)
        throws IOException
    {
        if (0 == echoedLength)
        {
            return Segments.NO_ECHO;
        }
        final boolean isCarried = echoedLength == mtuLength &&
            PathEcho.carriesSegments(broker, Math.min(mtuLength, Hosts.LOOPBACK_MTU_LENGTH), options, TIMEOUT);
        return isCarried ? Segments.CARRIED : Segments.REFUSED_BY_PATH;
    }
}
