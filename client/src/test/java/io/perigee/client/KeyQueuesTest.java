package io.perigee.client;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class KeyQueuesTest
{
    @Test
    void shouldMapNegativeHashAsRocketMqDoes()
    {
        assertEquals(-1, "order-2".hashCode() % 4);
        assertEquals(1, KeyQueues.indexOf("order-2", 4));
    }

    @Test
    void shouldRejectACountWithoutQueues()
    {
        assertThrows(IllegalArgumentException.class, () -> KeyQueues.indexOf("a", 0));
        assertThrows(IllegalArgumentException.class, () -> KeyQueues.indexOf(new UnsafeBuffer(), 0, 0, -1));
    }

    @Test
    void shouldMapAnyBytesAsTheirText()
    {
        final SplittableRandom random = new SplittableRandom(42);
        for (int i = 0; i < 200_000; i++)
        {
            final byte[] bytes = new byte[2 + random.nextInt(10)];
            random.nextBytes(bytes);
            final int length = bytes.length - 2;

            assertEquals(KeyQueues.indexOf(new String(bytes, 1, length, StandardCharsets.UTF_8), 1021),
                KeyQueues.indexOf(new UnsafeBuffer(bytes), 1, length, 1021), () -> HexFormat.of().formatHex(bytes));
        }
    }
}
