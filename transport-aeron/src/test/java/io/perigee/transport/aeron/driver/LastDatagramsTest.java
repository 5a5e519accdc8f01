package io.perigee.transport.aeron.driver;

import io.aeron.protocol.DataHeaderFlyweight;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class LastDatagramsTest
{
    private static final int STREAM = 7;

    private final LastDatagrams datagrams = new LastDatagrams();
    private final ByteBuffer term = ByteBuffer.allocateDirect(4096);

    @BeforeEach
    void openStreams()
    {
        datagrams.open(1, STREAM);
        datagrams.open(2, STREAM);
    }

    @Test
    void shouldFindTheLastDatagramOfEachStreamAfterAHeartbeat()
    {
        send(term, 1, 0, 64);
        send(term, 1, 64, 128);
        send(ByteBuffer.allocateDirect(4096), 2, 0, 96);
        send(ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH), 1, 0, 0);

        assertEquals(term.slice(64, 128), datagrams.endingAt(1, STREAM, 192));
        assertEquals(96, datagrams.endingAt(2, STREAM, 96).remaining());
    }

    @Test
    void shouldNotTakeARetransmissionForTheEndOfItsStream()
    {
        send(term, 1, 64, 64);
        send(term, 1, 0, 64);

        assertNull(datagrams.endingAt(1, STREAM, 128));
    }

    @Test
    void shouldRepeatNoLongDatagram()
    {
        final int length = LastDatagrams.MAX_LENGTH + DataHeaderFlyweight.HEADER_LENGTH;
        send(term, 1, 0, length);

        assertNull(datagrams.endingAt(1, STREAM, length));
    }

    @Test
    void shouldHaveNothingBeforeTheFirstDatagramAndAfterTheClose()
    {
        assertNull(datagrams.endingAt(1, STREAM, 0));

        send(term, 1, 0, 64);
        datagrams.close(1, STREAM);
        assertNull(datagrams.endingAt(1, STREAM, 64));
    }

    /** Leaves the buffer as a socket does. */
    private void send(final ByteBuffer buffer, final int sessionId, final int offset, final int frameLength)
    {
        final int length = Math.max(frameLength, DataHeaderFlyweight.HEADER_LENGTH);
        final DataHeaderFlyweight header = new DataHeaderFlyweight(buffer.clear().slice(offset, length));
        header.sessionId(sessionId).streamId(STREAM).termOffset(offset)
            .headerType(DataHeaderFlyweight.HDR_TYPE_DATA).frameLength(frameLength);
        datagrams.onSend(buffer.limit(offset + length).position(offset));
        buffer.position(buffer.limit());
    }
}
