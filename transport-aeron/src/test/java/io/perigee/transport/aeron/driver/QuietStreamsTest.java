package io.perigee.transport.aeron.driver;

import org.junit.jupiter.api.Test;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import static io.perigee.transport.aeron.driver.QuietStreams.MANY_STREAMS;
import static io.perigee.transport.aeron.driver.QuietStreams.QUIET_LENGTH;
import static io.perigee.transport.aeron.driver.QuietStreams.THINNING;
import static org.junit.jupiter.api.Assertions.assertEquals;

class QuietStreamsTest
{
    private static final int FRAMES = 100;

    private int streamCount = MANY_STREAMS;
    private final QuietStreams quiet = new QuietStreams(() -> streamCount);

    @Test
    void shouldSendAChangeTwiceAndThenFewRepeats()
    {
        assertEquals(1 + FRAMES / THINNING, sent((i) -> quiet.isDue(-1, 1, -7, 1 + i, 4096)));
    }

    @Test
    void shouldSendAllFramesOfAStreamThatConnectsOrChanges()
    {
        assertEquals(FRAMES, sent((i) -> quiet.isDue(1, 1, 7, 0, 4096)));
        assertEquals(FRAMES, sent((i) -> quiet.isDue(2, 1, 7, i * QUIET_LENGTH, 4096)));
        assertEquals(FRAMES, sent((i) -> quiet.isDue(3, 1, i, 32, 4096)));
        assertEquals(FRAMES, sent((i) -> quiet.isDue(4, 1, 7, 32, 4096 << i % 2)));
    }

    @Test
    void shouldSendAllFramesOfFewStreams()
    {
        streamCount--;

        assertEquals(FRAMES, sent((i) -> quiet.isDue(1, 1, 7, 32, 4096)));
    }

    private static long sent(final IntPredicate isDue)
    {
        return IntStream.range(0, FRAMES).filter(isDue).count();
    }
}
