package io.perigee.transport.aeron;

import io.aeron.ChannelUriStringBuilder;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.doorbell.Wire;

import java.net.InetAddress;
import java.net.InetSocketAddress;

import static io.perigee.transport.aeron.AeronClientContext.UDP_MTU_LENGTH;

/**
 * The channels and streams of one lane to one broker.
 */
final class LinkChannels
{
    /** Length of the server's terms, unless it was set to another. */
    private static final int SERVER_TERM_LENGTH = 1024 * 1024;

    private final Media media;
    private final AeronClientContext context;
    private final BrokerAddress address;
    private final String origin;
    private final int termLength;
    private final String description;
    private final long lengthBytes;
    private final int requestStreamId;
    private final int responseStreamId;
    /** Null until the host has an address. */
    private ChannelUriStringBuilder requestChannel;
    private String responseChannel;
    private LinkLengths lengths;
    private boolean isHostUnknown;

    /**
     * @param origin     of the address, as {@link AddressMap#origin} gives it.
     * @param termLength of the requests.
     */
    LinkChannels(
        final AeronClientContext context,
        final Media media,
        final BrokerAddress address,
        final String origin,
        final Lane lane,
        final int termLength)
    {
        this.media = media;
        this.context = context;
        this.address = address;
        this.origin = origin;
        this.termLength = termLength;
        lengthBytes = LogBufferDescriptor.PARTITION_COUNT * ((long)termLength + SERVER_TERM_LENGTH);
        description = Media.IPC == media ? address.driverDirectory() :
            HostPort.text(address.host(), address.requestPort()) + " and port " + address.controlPort() + origin;
        requestStreamId = Channels.requestStreamId(media, lane, address.requestPort());
        responseStreamId = Channels.responseStreamId(media, lane, address.requestPort());
    }

    /**
     * Complete the channels once the broker's host has an address. Aeron gets no name, because it would keep the old
     * address for a new link.
     *
     * @param isProbed whether the media driver fits datagrams to their path.
     */
    boolean tryResolve(final boolean isProbed)
    {
        if (null == requestChannel && Media.IPC == media)
        {
            complete(address.host(), LinkLengths.IPC);
        }
        else if (null == requestChannel)
        {
            final InetSocketAddress found = context.hostNames().resolve(address.host(), 0);
            isHostUnknown = null == found;
            if (!isHostUnknown && !found.isUnresolved())
            {
                final InetAddress host = found.getAddress();
                final LinkLengths own = udpLengths(context, host, address.requestPort());
                complete(host.getHostAddress(), isProbed ? own : own.unprobed());
            }
        }
        return null != requestChannel;
    }

    static LinkLengths udpLengths(final AeronClientContext context, final InetAddress host, final int port)
    {
        final int mtuLength = context.get(UDP_MTU_LENGTH);
        return 0 == mtuLength ? LinkLengths.of(host, Hosts.mtuLengthTo(host, port)) : LinkLengths.exactly(mtuLength);
    }

    /** Null until the host has an address. */
    LinkLengths lengths()
    {
        return lengths;
    }

    boolean isHostUnknown()
    {
        return isHostUnknown;
    }

    /** Why {@link #tryResolve} has returned false. */
    String hostFailure()
    {
        return "the host " + address.host() + " is not known" + origin +
            (isHostUnknown ? "" : "; " + HostNames.NO_ANSWER);
    }

    /** @param wire whose token tells the broker that the link rings; null if it does not. */
    String requestChannel(final long responseCorrelationId, final Wire wire)
    {
        if (null != wire)
        {
            requestChannel.initialTermId(wire.token()).termId(wire.token()).termOffset(0);
        }

        return requestChannel.responseCorrelationId(responseCorrelationId).build();
    }

    Media media()
    {
        return media;
    }

    String responseChannel()
    {
        return responseChannel;
    }

    int requestStreamId()
    {
        return requestStreamId;
    }

    int responseStreamId()
    {
        return responseStreamId;
    }

    String description()
    {
        return description;
    }

    /**
     * Memory of both directions in the media driver's directory, if the server has the default term length.
     */
    long lengthBytes()
    {
        return lengthBytes;
    }

    private void complete(final String host, final LinkLengths newLengths)
    {
        lengths = newLengths;
        requestChannel =
            Channels.clientRequests(media, host, address.requestPort()).termLength(termLength).mtu(lengths.mtuLength());
        responseChannel = Channels.clientResponses(media, host, address.controlPort());
    }
}
