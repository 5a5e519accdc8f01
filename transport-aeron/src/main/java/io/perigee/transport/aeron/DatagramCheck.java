package io.perigee.transport.aeron;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.path.PathEcho;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;

/**
 * Whether full datagrams reach a broker and come back.
 *
 * @param frameLength  of the longest frame that a client with these settings sends; a path should carry it whole.
 * @param echoedLength of the longest datagram that came back; 0 for none, as from a broker before version 0.6.
 */
public record DatagramCheck(int frameLength, int echoedLength)
{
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
        return new DatagramCheck(lengths.frameLength(),
            PathEcho.longest(new InetSocketAddress(host, address.requestPort()), lengths.mtuLength(), TIMEOUT));
    }
}
