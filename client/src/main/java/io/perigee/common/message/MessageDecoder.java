package io.perigee.common.message;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Encodes and decodes offset message ids, which name where a message is stored. An id consists of an IP address (4 or
 * 16 bytes), a port (4 bytes) and the position of the message in its log (8 bytes), in hexadecimal. In the ids that
 * Perigee puts into send results and received messages, the address and port fields
 * {@linkplain io.perigee.protocol.OffsetMessageId identify the broker's log} instead of a host.
 */
public final class MessageDecoder
{
    /** Length of an id with an IPv4 address, in characters. */
    public static final int MSG_ID_LENGTH_IPV4 = 32;
    /** Length of an id with an IPv6 address, in characters. */
    public static final int MSG_ID_LENGTH_IPV6 = 56;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private MessageDecoder()
    {
    }

    /**
     * Create an offset message id, which locates a stored message as long as the broker at this address has it.
     *
     * @param socketAddress         the resolved address of the broker.
     * @param transactionIdhashCode the position of the message in the broker's log, in bytes. The misleading parameter
     *                              name is RocketMQ's.
     * @return 32 or 56 hexadecimal digits.
     */
    public static String createMessageId(final SocketAddress socketAddress, final long transactionIdhashCode)
    {
        final InetSocketAddress broker = (InetSocketAddress)socketAddress;
        final byte[] address = broker.getAddress().getAddress();
        final ByteBuffer buffer = ByteBuffer.allocate(address.length + Integer.BYTES + Long.BYTES);
        buffer.put(address).putInt(broker.getPort()).putLong(transactionIdhashCode);
        return HEX.formatHex(buffer.array());
    }

    /**
     * Decode an offset message id into the address and the log position that it holds.
     *
     * @param msgId 32 or 56 hexadecimal digits.
     * @return where the message is stored.
     * @throws UnknownHostException     is declared, but not thrown for an id of a valid length.
     * @throws IllegalArgumentException if it is not such an id.
     */
    public static MessageId decodeMessageId(final String msgId) throws UnknownHostException
    {
        if (MSG_ID_LENGTH_IPV4 != msgId.length() && MSG_ID_LENGTH_IPV6 != msgId.length())
        {
            throw new IllegalArgumentException("not an offset message id: " + msgId);
        }
        final ByteBuffer buffer = ByteBuffer.wrap(HEX.parseHex(msgId));
        final byte[] address = new byte[buffer.capacity() - Integer.BYTES - Long.BYTES];
        buffer.get(address);
        final int port = buffer.getInt();
        return new MessageId(new InetSocketAddress(InetAddress.getByAddress(address), port), buffer.getLong());
    }
}
