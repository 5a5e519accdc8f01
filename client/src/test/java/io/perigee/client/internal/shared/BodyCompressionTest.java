package io.perigee.client.internal.shared;

import io.perigee.common.compression.CompressionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Arrays;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BodyCompressionTest
{
    private static final int LEVEL = 5;

    private final SplittableRandom random = new SplittableRandom(42);

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void shouldRestoreBodies(final CompressionType type)
    {
        for (final int length : new int[]{400, 4096, 65_537, 1024 * 1024})
        {
            final byte[] body = text(length);
            final byte[] compressed = BodyCompression.compress(body, type, LEVEL);

            assertTrue(compressed.length < length / 2, () -> "length " + compressed.length + " of " + length);
            assertArrayEquals(body, BodyCompression.restore(compressed, BodyCompression.mark(type, length)));
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void shouldNotMakeBodiesLonger(final CompressionType type)
    {
        final byte[] body = new byte[10_000];
        random.nextBytes(body);

        assertNull(BodyCompression.compress(body, type, LEVEL));
        assertNull(BodyCompression.compress(new byte[]{1}, type, LEVEL));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void shouldRejectWrongLengths(final CompressionType type)
    {
        final byte[] compressed = BodyCompression.compress(text(1000), type, LEVEL);
        for (final String length : new String[]{"999", "1001", "0", "-1", "67108865", "99999999999", "", "x"})
        {
            assertNull(BodyCompression.restore(compressed, type + ":" + length), length);
        }
        assertNull(BodyCompression.restore(Arrays.copyOf(compressed, compressed.length - 1), type + ":1000"));
        assertNull(BodyCompression.restore(new byte[0], type + ":1000"));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void shouldSurviveDamagedBodies(final CompressionType type)
    {
        final byte[] compressed = BodyCompression.compress(text(1000), type, LEVEL);
        for (int i = 0; i < 2_000; i++)
        {
            final byte[] damaged = compressed.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte)(1 << random.nextInt(8));
            damaged[random.nextInt(damaged.length)] = (byte)random.nextInt();
            final byte[] body = BodyCompression.restore(damaged, BodyCompression.mark(type, 1000));

            assertTrue(null == body || 1000 == body.length);
        }
    }

    @ParameterizedTest
    @EnumSource(names = { "ZLIB", "ZSTD" })
    void shouldRestoreWholeStreamUpToBound(final CompressionType type)
    {
        final byte[] body = text(1000);
        final byte[] compressed = BodyCompression.compress(body, type, LEVEL);
        final String mark = BodyCompression.streamMark(type);

        assertArrayEquals(body, BodyCompression.restore(compressed, mark, 1000));
        assertNull(BodyCompression.restore(compressed, mark, 999));
        assertNull(BodyCompression.restore(Arrays.copyOf(compressed, compressed.length - 1), mark));
    }

    @Test
    void shouldMeasureALongStreamBeforeItIsRestored()
    {
        final byte[] body = text(3_000_000);
        final byte[] compressed = BodyCompression.compress(body, CompressionType.ZLIB, 1);
        final String mark = BodyCompression.streamMark(CompressionType.ZLIB);

        assertArrayEquals(body, BodyCompression.restore(compressed, mark, body.length));
        assertNull(BodyCompression.restore(compressed, mark, body.length - 1));
        assertNull(BodyCompression.restore(Arrays.copyOf(compressed, compressed.length - 1), mark));
    }

    @Test
    void shouldRejectUnknownMarks()
    {
        for (final String mark : new String[]{"", ":", "LZ4", "SNAPPY:10", "lz4:10", ":10"})
        {
            assertNull(BodyCompression.restore(new byte[10], mark), mark);
        }
        assertEquals("LZ4:10", BodyCompression.mark(CompressionType.LZ4, 10));
    }

    /** Text with few different words. */
    private byte[] text(final int length)
    {
        final StringBuilder text = new StringBuilder(length + 16);
        while (text.length() < length)
        {
            text.append("price=").append(random.nextInt(10)).append(';');
        }
        return text.substring(0, length).getBytes();
    }
}
