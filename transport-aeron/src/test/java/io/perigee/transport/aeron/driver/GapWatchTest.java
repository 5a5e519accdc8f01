package io.perigee.transport.aeron.driver;

import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class GapWatchTest
{
    private static final int HEARTBEAT = 0;

    private int gaps;
    private final GapWatch watch = new GapWatch(() -> gaps++);

    @Test
    void shouldStayQuietForStreamsWithoutLoss()
    {
        receive(1, 0, 100);
        receive(2, 0, 64);
        gaps = 0;

        receive(1, 128, 64);
        receive(2, 64, HEARTBEAT);
        receive(2, 64, 64);
        receive(1, 192, HEARTBEAT);
        assertEquals(0, gaps);
    }

    @Test
    void shouldStayQuietForARepeatOfTheLastDatagram()
    {
        receive(1, 0, 100);
        gaps = 0;

        receive(1, 0, 100);
        receive(1, 128, 64);
        assertEquals(0, gaps);
    }

    @Test
    void shouldKeepManyStreamsApart()
    {
        for (int i = 0; i < 2000; i++)
        {
            receive(i % 1000, i / 1000 * 64, 64);
        }

        assertEquals(1000, gaps);
    }

    @Test
    void shouldNoticeALossAtTheNextDatagramOrHeartbeat()
    {
        receive(1, 0, 64);
        gaps = 0;

        receive(1, 128, 64);
        assertEquals(1, gaps);
        receive(1, 256, HEARTBEAT);
        assertEquals(2, gaps);
    }

    private void receive(final int sessionId, final int termOffset, final int frameLength)
    {
        final DataHeaderFlyweight header =
            new DataHeaderFlyweight(new UnsafeBuffer(new byte[DataHeaderFlyweight.HEADER_LENGTH]));
        header.sessionId(sessionId).streamId(7).termId(-5).termOffset(termOffset).frameLength(frameLength);
        watch.onDatagram(header, Math.max(frameLength, DataHeaderFlyweight.HEADER_LENGTH));
    }
}
