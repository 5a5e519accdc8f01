package io.perigee.client.internal.classic.message;

import io.perigee.client.BrokerInfo;
import io.perigee.client.internal.classic.consumer.TestRecords;
import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.MessageClientExt;
import io.perigee.transport.BrokerAddress;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.zip.CRC32;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class MessageExtReaderTest
{
    private static final String MARK = "__COMPRESSED";
    private static final BrokerInfo BROKER =
        new BrokerInfo("b0", "c", 0, 1, 4, 4, 6, new BrokerAddress(1, 2, "", "127.0.0.1", 10911, 10912), 0);

    private final MessageExtReader reader = new MessageExtReader();

    @Test
    void shouldRestoreCompressedBodies()
    {
        final byte[] body = "x".repeat(10_000).getBytes();
        final MessageClientExt message = read(BodyCompression.compress(body, CompressionType.LZ4, 0), "LZ4:10000");
        final CRC32 crc = new CRC32();
        crc.update(body);

        assertArrayEquals(body, message.getBody());
        assertNull(message.getProperty(MARK));
        assertEquals((int)crc.getValue() & Integer.MAX_VALUE, message.getBodyCRC());
        assertEquals("red", message.getUserProperty("colour"));
    }

    @Test
    void shouldPassOnWhatCannotBeRestored()
    {
        final byte[] body = {1, 2, 3};
        for (final String mark : new String[]{"LZ4:10000", "ZLIB:3", "BROTLI:3"})
        {
            final MessageClientExt message = read(body, mark);

            assertArrayEquals(body, message.getBody());
            assertEquals(mark, message.getProperty(MARK));
        }
    }

    private MessageClientExt read(final byte[] body, final String mark)
    {
        return reader.read(
            TestRecords.record(0, 0, body, "", Map.of("colour", "red", MARK, mark), 0), "TopicTest", BROKER);
    }
}
