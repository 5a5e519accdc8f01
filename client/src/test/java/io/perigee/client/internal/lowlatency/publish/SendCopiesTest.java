package io.perigee.client.internal.lowlatency.publish;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SendCopiesTest
{
    private static final int HEAD_LENGTH = 8;
    private static final int ROUNDS = 50_000;

    private final SendCopies copies = new SendCopies();

    @Test
    void shouldKeepCopiesUntilTheyAreFreed()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[50_000]);
        final ArrayDeque<long[]> expected = new ArrayDeque<>();
        for (int round = 0; round < ROUNDS; round++)
        {
            final int length = 8 + random.nextInt(0 == random.nextInt(20) ? 40_000 : 300);
            frame.putLong(0, round);
            frame.putLong(HEAD_LENGTH + length - 8, ~round);
            assertTrue(copies.hasRoom(HEAD_LENGTH + length));
            final long position = copies.add(frame, 0, HEAD_LENGTH, frame, HEAD_LENGTH, length);
            expected.add(new long[] {position, round, length});
            while (expected.size() > random.nextInt(200))
            {
                final long[] oldest = expected.remove();
                final int offset = copies.offset(oldest[0]);
                assertEquals(oldest[1], copies.buffer().getLong(offset));
                assertEquals(~oldest[1], copies.buffer().getLong(offset + HEAD_LENGTH + (int)oldest[2] - 8));
                copies.free(expected.isEmpty() ? copies.tail() : expected.peek()[0]);
            }
        }
    }

    @Test
    void shouldShrinkOnlyWithoutCopies()
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[4_000_000]);
        final int firstLength = copies.buffer().capacity();
        for (int round = 0; round < 2; round++)
        {
            assertTrue(copies.hasRoom(frame.capacity()));
            copies.add(frame, 0, HEAD_LENGTH, frame, HEAD_LENGTH, frame.capacity() - HEAD_LENGTH);
            assertFalse(copies.tryShrink());

            copies.free(copies.tail());
            assertTrue(copies.tryShrink());
            assertEquals(firstLength, copies.buffer().capacity());
        }
        assertFalse(copies.tryShrink());
    }

    @Test
    void shouldPushBackAtLimitButTakeAnyMessageAlone()
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[20 * 1024 * 1024]);
        assertTrue(copies.hasRoom(frame.capacity()));
        copies.add(frame, 0, HEAD_LENGTH, frame, HEAD_LENGTH, frame.capacity() - HEAD_LENGTH);
        assertEquals(false, copies.hasRoom(frame.capacity()));
        copies.free(copies.tail());
        assertTrue(copies.hasRoom(frame.capacity()));
    }
}
