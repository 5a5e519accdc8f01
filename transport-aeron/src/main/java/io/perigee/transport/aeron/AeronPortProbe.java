package io.perigee.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.perigee.platform.address.HostNames;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.PortProbe;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/**
 * Probes the request port with the end of a stream that does not exist, which a broker drops without counting it.
 */
final class AeronPortProbe implements PortProbe
{
    private final ByteBuffer frame = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
    private final DatagramChannel channel;

    private AeronPortProbe(final DatagramChannel channel)
    {
        this.channel = channel;
        new DataHeaderFlyweight(frame).version(HeaderFlyweight.CURRENT_VERSION)
            .flags(DataHeaderFlyweight.BEGIN_END_AND_EOS_FLAGS).headerType(HeaderFlyweight.HDR_TYPE_DATA);
    }

    /** Without an address or a socket the result is {@link PortProbe#NONE}. */
    static PortProbe open(final BrokerAddress address, final HostNames names)
    {
        final InetAddress host = names.lastAddress(address.host());
        if (null == host)
        {
            return NONE;
        }

        DatagramChannel channel = null;
        try
        {
            channel = DatagramChannel.open();
            channel.connect(new InetSocketAddress(host, address.requestPort())).configureBlocking(false);
            return new AeronPortProbe(channel);
        }
        catch (final IOException ignore)
        {
            CloseHelper.quietClose(channel);
            return NONE;
        }
    }

    @Override
    public boolean isRefused()
    {
        try
        {
            // A write reports the refusal of an earlier one.
            channel.write(frame.clear());
            return false;
        }
        catch (final IOException ex)
        {
            return ex instanceof PortUnreachableException;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }
}
