package io.perigee.server.command.console;

import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Encodes the message of the schema orders.xml.
 */
final class Orders
{
    static final Path SCHEMA = Path.of(URI.create(Orders.class.getResource("/orders.xml").toString()));
    static final int SCHEMA_ID_OFFSET = 4;
    static final int LEGS_OFFSET = 21;
    static final int ACCOUNT_OFFSET = 29;

    private Orders()
    {
    }

    static ByteBuffer order(final long orderId, final String symbol, final int quantity, final String account)
    {
        final byte[] text = account.getBytes(UTF_8);

        return ByteBuffer.allocate(ACCOUNT_OFFSET + Integer.BYTES + text.length).order(ByteOrder.LITTLE_ENDIAN)
            .putShort((short)13).putShort((short)1).putShort((short)77).putShort((short)0)
            .putLong(orderId).put(symbol.getBytes(UTF_8)).put((byte)(orderId % 2))
            .putShort((short)Integer.BYTES).putShort((short)1).putInt(quantity)
            .putInt(text.length).put(text);
    }
}
