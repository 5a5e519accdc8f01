package io.perigee.common.message;

import io.perigee.client.internal.classic.message.CommonProperty;
import io.perigee.client.internal.classic.message.HostAddress;
import io.perigee.client.internal.shared.thread.ClientRuntime;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates unique message ids in RocketMQ's form. An id has 32 hexadecimal digits, which encode the IP address (4
 * bytes), the process id (2), a random number for each process (4), the milliseconds since the start of the month (4),
 * and a counter (2).
 */
public final class MessageClientIDSetter
{
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int ADDRESS_LENGTH = 4;
    private static final int PREFIX_LENGTH = ADDRESS_LENGTH + Short.BYTES + Integer.BYTES;
    private static final byte[] DIGITS = "0123456789ABCDEF".getBytes(StandardCharsets.ISO_8859_1);
    private static final byte[] PREFIX = prefix().getBytes(StandardCharsets.ISO_8859_1);
    private static final AtomicInteger COUNTER = new AtomicInteger();

    /** The start times of the current and the next month, in one array so that both are replaced atomically. */
    private static volatile long[] month = monthOf(System.currentTimeMillis());

    private MessageClientIDSetter()
    {
    }

    /**
     * Create a new unique message id.
     *
     * @return 32 hexadecimal digits.
     */
    public static String createUniqID()
    {
        return ClientRuntime.current().uniqueId(MessageClientIDSetter::ofHost);
    }

    private static String ofHost()
    {
        final long nowMs = System.currentTimeMillis();
        long[] current = month;
        if (nowMs < current[0] || nowMs >= current[1])
        {
            current = monthOf(nowMs);
            month = current;
        }
        final byte[] digits = Arrays.copyOf(PREFIX, MessageDecoder.MSG_ID_LENGTH_IPV4);
        long rest = nowMs - current[0] << Short.SIZE | COUNTER.getAndIncrement() & 0xFFFF;
        for (int i = digits.length - 1; i >= PREFIX.length; i--, rest >>>= 4)
        {
            digits[i] = DIGITS[(int)rest & 0xF];
        }
        return new String(digits, StandardCharsets.ISO_8859_1);
    }

    /**
     * Give a message an id if it has none.
     *
     * @param msg to change.
     */
    public static void setUniqID(final Message msg)
    {
        if (null == getUniqID(msg))
        {
            CommonProperty.UNIQ_KEY.put(msg, createUniqID());
        }
    }

    /**
     * Id of a message.
     *
     * @return the id, null if it has none.
     */
    public static String getUniqID(final Message msg)
    {
        return CommonProperty.UNIQ_KEY.of(msg);
    }

    /**
     * IP address of the client that made an id.
     *
     * @param msgID made by {@link #createUniqID()}.
     * @return four bytes; null if it is not such an id.
     */
    public static byte[] getIPFromID(final String msgID)
    {
        if (MessageDecoder.MSG_ID_LENGTH_IPV4 != msgID.length())
        {
            return null;
        }
        final byte[] address = new byte[ADDRESS_LENGTH];
        for (int i = 0; i < ADDRESS_LENGTH; i++)
        {
            final int high = Character.digit(msgID.charAt(2 * i), 16);
            final int low = Character.digit(msgID.charAt(2 * i + 1), 16);
            if (high < 0 || low < 0)
            {
                return null;
            }
            address[i] = (byte)(high << 4 | low);
        }
        return address;
    }

    /**
     * IP address of this host as its messages carry it.
     *
     * @return four bytes.
     */
    public static byte[] localAddress()
    {
        return HostAddress.ipv4();
    }

    private static String prefix()
    {
        final ByteBuffer buffer = ByteBuffer.allocate(PREFIX_LENGTH);
        buffer.put(localAddress(), 0, ADDRESS_LENGTH);
        buffer.putShort((short)ProcessHandle.current().pid());
        // The random number is needed because containers can have equal addresses and process ids.
        buffer.putInt(new SecureRandom().nextInt());
        return HEX.formatHex(buffer.array());
    }

    private static long[] monthOf(final long nowMs)
    {
        final ZoneId zone = ZoneId.systemDefault();
        final LocalDateTime begin = LocalDateTime.ofInstant(Instant.ofEpochMilli(nowMs), zone)
            .withDayOfMonth(1).truncatedTo(ChronoUnit.DAYS);
        return new long[] {
            begin.atZone(zone).toInstant().toEpochMilli(),
            begin.plusMonths(1).atZone(zone).toInstant().toEpochMilli()};
    }
}
