package io.perigee.protocol;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32;

/**
 * The id of a message's place. It has the shape of RocketMQ's, but where that has an address and a port, it names the
 * log by its broker's name, which all replicas share and keep:
 * <pre>
 *    0  255       u8   no host has such an address
 *    1  name      u8   of the CRC-32 of the name, so that few other brokers are searched
 *    2  check     u16  high half of: that CRC plus the born time of the message
 *    4  0         u16  keeps the port in its range
 *    6  check     u16  low half
 *    8  position  i64  of the record
 * </pre>
 * The born time distinguishes messages that have had one position, as after a crash, a restore or a promotion that
 * has cut off the end of the log.
 */
public final class OffsetMessageId
{
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int LENGTH = 16;
    private static final int ADDRESS_LENGTH = 4;
    private static final byte MARK = (byte)0xFF;

    private OffsetMessageId()
    {
    }

    /**
     * The id of a stored message.
     *
     * @return 32 hexadecimal digits.
     */
    public static String of(final String brokerName, final long bornTimestampMs, final long position)
    {
        return HEX.formatHex(origin(brokerName, bornTimestampMs).putLong(position).array());
    }

    /** Whether the address of a decoded id names a log. Ids of earlier versions have the address of a replica. */
    public static boolean namesLog(final InetSocketAddress address)
    {
        final byte[] bytes = address.isUnresolved() ? new byte[0] : address.getAddress().getAddress();
        return ADDRESS_LENGTH == bytes.length && MARK == bytes[0];
    }

    /**
     * Whether a broker can have the message of an id.
     *
     * @param address that {@linkplain #namesLog names a log}.
     */
    public static boolean mayBeAt(final InetSocketAddress address, final String brokerName)
    {
        return origin(brokerName, 0).get(1) == address.getAddress().getAddress()[1];
    }

    /**
     * Whether the message at the position of an id is the message of that id.
     *
     * @param address that {@linkplain #namesLog names a log}.
     */
    public static boolean matches(final InetSocketAddress address, final String brokerName, final long bornTimestampMs)
    {
        return origin(brokerName, bornTimestampMs).getLong(0) ==
            ByteBuffer.allocate(Long.BYTES).put(address.getAddress().getAddress()).putInt(address.getPort()).getLong(0);
    }

    private static ByteBuffer origin(final String brokerName, final long bornTimestampMs)
    {
        final CRC32 name = new CRC32();
        name.update(brokerName.getBytes(StandardCharsets.UTF_8));
        final int check = (int)(name.getValue() + bornTimestampMs);

        return ByteBuffer.allocate(LENGTH).put(MARK).put((byte)name.getValue())
            .putShort((short)(check >>> Short.SIZE)).putShort((short)0).putShort((short)check);
    }
}
