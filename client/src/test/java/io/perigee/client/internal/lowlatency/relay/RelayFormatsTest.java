package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;
import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

class RelayFormatsTest
{
    private static final String ORIGIN = "a:1/orders";
    private static final String TARGET = "b:22/orders";

    static LongStream seeds()
    {
        return LongStream.rangeClosed(1, 10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldMarkAnyPropertiesAndRebuildThem(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 1_000; i++)
        {
            final byte[] properties = properties(random);
            final RecordView copy = marked(record(0, properties, new byte[0]), ORIGIN, TARGET);
            final RecordView second = marked(copy, TARGET, "c:333/orders");

            assertArrayEquals(properties, propertiesOf(OriginMark.original(copy)), "seed " + seed);
            assertArrayEquals(propertiesOf(copy), propertiesOf(OriginMark.original(second)), "seed " + seed);
            assertNull(marked(copy, TARGET, ORIGIN), "seed " + seed);
            assertNull(marked(second, "c:333/orders", TARGET), "seed " + seed);
            assertNotNull(marked(second, "c:333/orders", "a:1/order"), "seed " + seed);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDecodeABookmarkAsItWasWrittenOrNotAtAll(final long seed)
    {
        final Random random = new Random(seed);
        for (int i = 0; i < 1_000; i++)
        {
            final BookmarkMessage written = new BookmarkMessage();
            written.moveTo(new Bookmark(1 + random.nextInt(9), random.nextInt(9), random.nextInt(99), 3));
            written.valuesPosition = random.nextLong();
            random.longs(1 + random.nextInt(20)).forEach(
                (id) -> written.addTargetLogIds(new TargetState(id, List.of(), 1, 0, 0, 0, null)));
            final OutgoingMessage message = written.encode();
            final byte[] body = bodyOf(message);
            final BookmarkMessage read = BookmarkMessage.decode(record(message.userFlag(), new byte[0], body));
            assertEquals(written.bookmark(), read.bookmark(), "seed " + seed);
            assertEquals(written.valuesPosition, read.valuesPosition, "seed " + seed);
            assertArrayEquals(written.targetLogIds(), read.targetLogIds(), "seed " + seed);

            final byte[] other = new byte[random.nextInt(256)];
            random.nextBytes(other);
            final BookmarkMessage any = BookmarkMessage.decode(record(message.userFlag(), new byte[0], other));
            assertArrayEquals(other, null == any ? other : bodyOf(any.encode()), "seed " + seed);
            assertNull(BookmarkMessage.decode(record(message.userFlag() + 1, new byte[0], body)), "seed " + seed);
        }
    }

    /** Well-formed, cut short, or random. */
    private static byte[] properties(final Random random)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        int length = 0;
        for (int i = random.nextInt(4); i > 0; i--)
        {
            length = PropertiesCodec.append(buffer, 0, length, "RELAYED_FRO".substring(random.nextInt(11)), ORIGIN);
        }
        final byte[] bytes = Arrays.copyOf(buffer.byteArray(), random.nextBoolean() ? length : random.nextInt(60));
        if (0 == random.nextInt(4))
        {
            random.nextBytes(bytes);
        }
        return bytes;
    }

    /** Null if the message has come from the target. */
    private static RecordView marked(final RecordView message, final String origin, final String target)
    {
        final OutgoingMessage copy = new OutgoingMessage();
        if (!new OriginMark(origin, List.of(target), true).apply(message, copy))
        {
            return null;
        }
        final UnsafeBuffer properties = new UnsafeBuffer(new byte[copy.propertiesLength()]);
        copy.copyPayload(properties, 0);
        return record(0, properties.byteArray(), new byte[0]);
    }

    private static RecordView record(final int flag, final byte[] properties, final byte[] body)
    {
        final int contentLength = RecordLayout.HEADER_LENGTH + properties.length + body.length;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BitUtil.align(contentLength, RecordLayout.ALIGNMENT)]);
        buffer.putInt(RecordLayout.LENGTH_OFFSET, buffer.capacity());
        buffer.putByte(RecordLayout.TYPE_OFFSET, (byte)RecordType.MESSAGE);
        buffer.putByte(RecordLayout.FLAGS_OFFSET, (byte)(buffer.capacity() - contentLength));
        buffer.putInt(RecordLayout.USER_FLAG_OFFSET, flag);
        buffer.putShort(RecordLayout.PROPERTIES_LENGTH_OFFSET, (short)properties.length);
        final byte[] payload = Arrays.copyOf(properties, properties.length + body.length);
        System.arraycopy(body, 0, payload, properties.length, body.length);
        buffer.putBytes(RecordLayout.HEADER_LENGTH, payload);
        return new RecordView().wrap(buffer, 0);
    }

    private static byte[] propertiesOf(final RecordView record)
    {
        return Arrays.copyOfRange(record.buffer().byteArray(), record.propertiesOffset(), record.bodyOffset());
    }

    private static byte[] bodyOf(final OutgoingMessage message)
    {
        final byte[] payload = new byte[(int)message.payloadLength()];
        message.copyPayload(new UnsafeBuffer(payload), 0);
        return Arrays.copyOfRange(payload, message.keysLength(), payload.length);
    }
}
