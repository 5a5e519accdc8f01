package io.perigee.server.command.print;

import io.perigee.client.internal.shared.BodyCompression;
import io.perigee.common.compression.CompressionType;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordTimes;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.List;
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

    @Test
    void shouldPrintTheSenderWhereNoBodyCanImitateIt()
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final MessagePrinter printer =
            new MessagePrinter(new PrintStream(out, true, StandardCharsets.UTF_8), "orders", false, null, false);

        printer.print("b0", messageOf("risk", "buy"));
        printer.print("b0", messageOf("", "from risk  buy"));

        assertEquals(List.of(
            "orders/0 offset 0 from risk  1970-01-01T00:00:01.000020Z  buy",
            "orders/0 offset 0  1970-01-01T00:00:01.000020Z  from risk  buy"),
            out.toString(StandardCharsets.UTF_8).lines().toList());
    }

    private static RecordView messageOf(final String name, final String body)
    {
        final SenderField sender = new SenderField(name);
        final UnsafeBuffer record =
            new UnsafeBuffer(new byte[RecordLayout.recordLength(sender.length() + body.length())]);
        final int end = RecordLayout.HEADER_LENGTH + sender.length() +
            record.putStringWithoutLengthAscii(RecordLayout.HEADER_LENGTH + sender.length(), body);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, record.capacity() - end, 0);
        header.type(RecordType.MESSAGE).storeTimestampAndQueue(1_000, 0)
            .bornDelayAndLengths(RecordTimes.bornField(1_000_020, 1_000_000), 0, 0).stamp(sender);
        header.publish(record.capacity(), 0, 0);
        return new RecordView().wrap(record, 0);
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
