package io.perigee.transport.aeron.path;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class GapWatchTest
{
    private static final int HEARTBEAT = 0;

    private int gaps;
    private int termId = -5;
    private final List<String> naks = new ArrayList<>();
    private final GapWatch watch = new GapWatch((datagram, receiver) ->
    {
        final NakFlyweight nak = new NakFlyweight(datagram);
        naks.add(nak.termId() + ":" + nak.termOffset() + "+" + nak.length());
        return datagram.remaining();
    });

    @BeforeEach
    void countGaps()
    {
        watch.onGap(() -> gaps++);
    }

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

    @Test
    void shouldRequestEachGapOnce()
    {
        receive(1, 0, 64);
        receive(1, 128, 64);
        receive(1, 320, 64);
        receive(1, 64, 64);
        receive(1, 384, 64);
        receive(1, 512, HEARTBEAT);

        assertEquals(List.of("-5:64+64", "-5:192+128", "-5:448+64"), naks);
    }

    @Test
    void shouldRequestTheStartOfANewTermAndNotBeMisledByTheOldOne()
    {
        receive(1, 4096, 64);
        termId++;
        receive(1, 64, 64);
        termId--;
        receive(1, 4160, 64);
        termId++;
        receive(1, 128, 64);

        assertEquals(List.of("-4:0+64"), naks);
    }

    @Test
    void shouldNotRequestTheInsideOfAPaddingFrame()
    {
        final DataHeaderFlyweight padding = header(1, 64, DataHeaderFlyweight.HEADER_LENGTH);
        padding.headerType(DataHeaderFlyweight.HDR_TYPE_PAD).frameLength(1000);

        receive(1, 0, 64);
        watch.onDatagram(padding, padding.capacity(), null);
        receive(1, 64 + 1024, 64);

        assertEquals(List.of(), naks);
    }

    private void receive(final int sessionId, final int termOffset, final int frameLength)
    {
        final int length = Math.max(BitUtil.align(frameLength, 32), DataHeaderFlyweight.HEADER_LENGTH);
        final DataHeaderFlyweight header = header(sessionId, termOffset, length);
        header.headerType(DataHeaderFlyweight.HDR_TYPE_DATA).frameLength(frameLength);
        watch.onDatagram(header, length, null);
    }

    private DataHeaderFlyweight header(final int sessionId, final int termOffset, final int length)
    {
        return new DataHeaderFlyweight(new UnsafeBuffer(new byte[length]))
            .sessionId(sessionId).streamId(7).termId(termId).termOffset(termOffset);
    }
}
