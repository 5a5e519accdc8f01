package io.perigee.protocol;

import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BlockLayoutTest
{
    private final UnsafeBuffer block = new UnsafeBuffer(new byte[BlockLayout.HEADER_LENGTH]);

    @Test
    void shouldPlaceItsFieldsAsDrawn()
    {
        BlockLayout.putHeader(block, 0x0140, 0x0203, 0x0405, 0x0607, 0x0809);

        assertEquals("40010000" + "03020000" + "0504000000000000" + "0706000000000000" + "0908000000000000",
            BitUtil.toHex(block.byteArray()));
    }

    @Test
    void shouldReadWhatItHasWritten()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 1_000; i++)
        {
            final int length = 8 * random.nextInt(BlockLayout.HEADER_LENGTH / 8, BlockLayout.MAX_LENGTH / 8 + 1);
            final long lag = random.nextInt(Integer.MAX_VALUE);
            final long start = random.nextLong(Long.MAX_VALUE);
            final long end = random.nextLong(start, Long.MAX_VALUE);
            final long change = random.nextLong(Long.MAX_VALUE);

            BlockLayout.putHeader(block, length, lag, start, end, change);

            assertTrue(BlockLayout.isValid(block));
            assertEquals(List.of(length, (int)lag, start, end, change), List.of(
                BlockLayout.length(block), BlockLayout.lagBytes(block), BlockLayout.startPosition(block),
                BlockLayout.endPosition(block), BlockLayout.changePosition(block)));
        }
    }

    @ParameterizedTest
    @CsvSource({"-8, 0", "2147483648, 2147483647", "1099511627776, 2147483647"})
    void shouldClampTheLag(final long lagBytes, final int expected)
    {
        BlockLayout.putHeader(block, BlockLayout.HEADER_LENGTH, lagBytes, 0, 0, 0);

        assertEquals(expected, BlockLayout.lagBytes(block));
    }

    @ParameterizedTest
    @CsvSource({
        "32, 0, 0, true", "61440, 8, 16, true", "24, 0, 0, false", "-32, 0, 0, false", "61448, 0, 0, false",
        "36, 0, 0, false", "32, -8, 0, false", "32, 16, 8, false"})
    void shouldJudgeAHeader(final int length, final long start, final long end, final boolean isValid)
    {
        BlockLayout.putHeader(block, length, 0, start, end, 0);

        assertEquals(isValid, BlockLayout.isValid(block));
    }
}
