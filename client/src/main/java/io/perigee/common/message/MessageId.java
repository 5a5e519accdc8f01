package io.perigee.common.message;

import java.net.SocketAddress;

/**
 * The location of a message, as an offset message id encodes it.
 */
public class MessageId
{
    private SocketAddress address;
    private long offset;

    /**
     * Create the location of a message from its broker's address and its log position.
     *
     * @param address of the broker.
     * @param offset  position in its log, in bytes.
     */
    public MessageId(final SocketAddress address, final long offset)
    {
        this.address = address;
        this.offset = offset;
    }

    /**
     * Address of the broker.
     *
     * @return the address.
     */
    public SocketAddress getAddress()
    {
        return address;
    }

    public void setAddress(final SocketAddress address)
    {
        this.address = address;
    }

    /**
     * Position in the log of the broker.
     *
     * @return position in bytes.
     */
    public long getOffset()
    {
        return offset;
    }

    public void setOffset(final long offset)
    {
        this.offset = offset;
    }
}
