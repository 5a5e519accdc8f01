package io.perigee.server.command.print;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageTextTest
{
    private static final int LONGEST_BODY = 4 * 1024 * 1024;

    @Test
    void shouldEscapeInvalidBytesAndControlCharacters()
    {
        final byte[] bytes = {'a', (byte)0xFF, 0x1B, '\t', (byte)0xC2, (byte)0x85};

        assertEquals("a\\xff\\x1b\t\\x85",
            MessageText.printable(MessageText.text(new UnsafeBuffer(bytes), 0, bytes.length)));
    }

    @Test
    void shouldShowACompressedBodyAsItWasSent()
    {
        final byte[] body = "perigee ".repeat(100).getBytes(StandardCharsets.US_ASCII);
        final byte[] compressed = BodyCompression.compress(body, CompressionType.ZLIB, 1);

        assertArrayEquals(body, MessageText.bodyBytes(message(compressed, "ZLIB:" + body.length)));
        assertArrayEquals(compressed, MessageText.bodyBytes(message(compressed, "ZLIB:7")));
    }

    private static RecordView message(final byte[] body, final String compression)
    {
        final UnsafeBuffer record = new UnsafeBuffer(new byte[1024]);
        final int propertiesLength = PropertiesCodec.encode(
            Map.of(MessageConst.PROPERTY_COMPRESSED, compression), record, RecordLayout.HEADER_LENGTH);
        record.putBytes(RecordLayout.HEADER_LENGTH + propertiesLength, body);
        final int length = RecordLayout.recordLength(propertiesLength + body.length);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, length - RecordLayout.HEADER_LENGTH - propertiesLength - body.length, 0);
        header.type(RecordType.MESSAGE).bornDelayAndLengths(0, 0, propertiesLength).publish(length, 0, 0);
        return new RecordView().wrap(record, 0);
    }

    /** A subscriber that prints for longer than its session may be silent loses the session. */
    @Test
    void shouldEscapeLongestBodyInTime()
    {
        final UnsafeBuffer zeros = new UnsafeBuffer(new byte[LONGEST_BODY]);
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        final long startNs = threads.getCurrentThreadUserTime();

        assertTrue(MessageText.printable(MessageText.text(zeros, 0, LONGEST_BODY)).startsWith("\\x00"));
        assertTrue(threads.getCurrentThreadUserTime() - startNs < TimeUnit.SECONDS.toNanos(2));
    }
}
