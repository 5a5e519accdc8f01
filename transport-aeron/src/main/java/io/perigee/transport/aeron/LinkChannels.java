package io.perigee.transport.aeron;

import io.aeron.ChannelUriStringBuilder;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.doorbell.Wire;

import static io.perigee.transport.aeron.AeronClientContext.UDP_MTU_LENGTH;

/**
 * The channels and streams of one lane to one broker.
 */
final class LinkChannels
{
    /** Length of the server's terms, unless it was set to another. */
    private static final int SERVER_TERM_LENGTH = 1024 * 1024;

    private final Media media;
    private final ChannelUriStringBuilder requestChannel;
    private final String responseChannel;
    private final String description;
    private final long lengthBytes;
    private final int requestStreamId;
    private final int responseStreamId;

    /**
     * @param host       the current address of the broker's host; not used over IPC.
     * @param termLength of the requests.
     */
    LinkChannels(
        final AeronClientContext context,
        final Media media,
        final BrokerAddress address,
        final String host,
        final Lane lane,
        final int termLength)
    {
        this.media = media;
        lengthBytes = LogBufferDescriptor.PARTITION_COUNT * ((long)termLength + SERVER_TERM_LENGTH);
        requestChannel = Channels.clientRequests(media, host, address.requestPort())
            .termLength(termLength)
            .mtu(mtuLength(context, media, host));
        responseChannel = Channels.clientResponses(media, host, address.controlPort());
        description = Media.IPC == media ? address.driverDirectory() :
            address.host() + ":" + address.requestPort();
        requestStreamId = Channels.requestStreamId(media, lane, address.requestPort());
        responseStreamId = Channels.responseStreamId(media, lane, address.requestPort());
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

    private static int mtuLength(final AeronClientContext context, final Media media, final String host)
    {
        if (Media.IPC == media)
        {
            return AeronServerContext.IPC_MTU_LENGTH;
        }

        final int mtuLength = context.get(UDP_MTU_LENGTH);
        return 0 == mtuLength ? Hosts.mtuLengthOf(host) : mtuLength;
    }
}
