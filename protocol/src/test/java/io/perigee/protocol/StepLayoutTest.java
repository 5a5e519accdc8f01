package io.perigee.protocol;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StepLayoutTest
{
    private static final int MAX_ATTRIBUTES = 40;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void shouldAcceptOnlyMessagesThatFillTheirPart()
    {
        for (int i = 0; i < 5_000; i++)
        {
            final int count = random.nextInt(1, 6);
            final UnsafeBuffer rows = messages(count);
            final int length = rows.capacity();
            assertEquals(ErrorCode.OK, check(rows, length, count));
            assertEquals(ErrorCode.FRAME_INVALID, check(rows, random.nextInt(-100, length), count));
            assertEquals(ErrorCode.FRAME_INVALID, check(rows, length, count + (random.nextBoolean() ? 1 : -1)));

            rows.putByte(random.nextInt(length), (byte)random.nextInt());
            if (ErrorCode.OK == check(rows, length, count))
            {
                int row = 0;
                for (int n = 0; n < count; n++)
                {
                    assertTrue(StepLayout.attributesLength(rows, row) <= MAX_ATTRIBUTES);
                    row += StepLayout.messageLength(rows, row);
                }
                assertEquals(length, row);
            }
        }
    }

    @Test
    void shouldStartLikeEveryOtherSend()
    {
        assertEquals(Set.of(SendEncoder.headEncodingOffset()), Set.copyOf(List.of(
            SendStepEncoder.headEncodingOffset(), SendBatchEncoder.headEncodingOffset(),
            SendDelayedEncoder.headEncodingOffset(), SendHalfEncoder.headEncodingOffset(),
            RecallEncoder.headEncodingOffset())));
    }

    private static ErrorCode check(final UnsafeBuffer rows, final int length, final int count)
    {
        return StepLayout.checkMessages(rows, 0, length, count, MAX_ATTRIBUTES);
    }

    private UnsafeBuffer messages(final int count)
    {
        final UnsafeBuffer rows = new UnsafeBuffer(new byte[1024]);
        int length = 0;
        for (int i = 0; i < count; i++)
        {
            length += StepLayout.ENTRY_OFFSET;
            length +=
                BatchEntry.putHeader(rows, length, random.nextInt(21), random.nextInt(21), random.nextInt(9), 0, 0);
        }
        return new UnsafeBuffer(Arrays.copyOf(rows.byteArray(), length));
    }
}
