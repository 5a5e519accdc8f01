package io.perigee.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;

import java.net.InetAddress;

/**
 * The lengths of one direction of a link, each with Aeron's header.
 *
 * @param mtuLength   of the longest datagram.
 * @param frameLength of the longest frame.
 */
record LinkLengths(int mtuLength, int frameLength)
{
    static final LinkLengths IPC = exactly(AeronServerContext.IPC_MTU_LENGTH);

    /** For a length that a setting names. */
    static LinkLengths exactly(final int length)
    {
        final int mtuLength = Math.max(length, Hosts.SHORTEST_MTU_LENGTH);
        return new LinkLengths(mtuLength, mtuLength);
    }

    /** For the longest datagram of the interface to or at an address. */
    static LinkLengths of(final InetAddress address, final int mtuLength)
    {
        return new LinkLengths(mtuLength, Hosts.frameLengthOf(address, mtuLength));
    }

    /** With datagrams of at most a length. */
    LinkLengths atMost(final int length)
    {
        final int limit = Math.max(length, Hosts.SHORTEST_MTU_LENGTH);
        return new LinkLengths(Math.min(mtuLength, limit), Math.min(frameLength, limit));
    }

    /** For a media driver that cannot find out whether a path carries more than a frame. */
    LinkLengths unprobed()
    {
        return atMost(frameLength);
    }

    int payloadLength()
    {
        return frameLength - DataHeaderFlyweight.HEADER_LENGTH;
    }
}
