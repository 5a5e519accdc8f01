package io.perigee.client.internal.lowlatency.service;

import io.perigee.protocol.Manifest;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.io.PrintStream;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SavedStateTest
{
    @Test
    void shouldReturnTheBytesOfAnyWrites()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            final Random random = new Random(seed);
            final byte[] bytes = new byte[65_536 * random.nextInt(1, 4) + random.nextInt(-1, 2)];
            final SavedState state = new SavedState(2L * bytes.length);
            random.nextBytes(bytes);
            while (state.length() < bytes.length)
            {
                state.write(bytes, state.length(), random.nextInt(bytes.length - state.length()));
                state.write(bytes[state.length()]);
            }

            final byte[] copy = new byte[bytes.length];
            int offset = 0;
            while (offset < copy.length)
            {
                final UnsafeBuffer page = state.from(offset);
                final int length = 1 + random.nextInt(page.capacity());
                page.getBytes(0, copy, offset, length);
                offset += length;
            }
            assertArrayEquals(bytes, copy);
            assertEquals(Manifest.crcOf(bytes, bytes.length), state.crc());
        }
    }

    @Test
    void shouldRefuseMoreThanHalfOfTheHeapAndRememberThat()
    {
        final SavedState state = new SavedState(200);
        assertThrows(IllegalStateException.class, () -> new PrintStream(state).write(new byte[101], 0, 101));
        assertEquals(0, state.length());
        assertThrows(IllegalStateException.class, () -> state.checkRoom(0));
    }
}
