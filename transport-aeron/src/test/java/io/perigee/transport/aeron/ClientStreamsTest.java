package io.perigee.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.perigee.transport.HeapCounters;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.util.stream.IntStream;

import static io.perigee.transport.aeron.AeronServerContext.HANDSHAKE_TIMEOUT;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClientStreamsTest
{
    private static final int TERM_LENGTH = 128 * 1024;
    private static final int TERM_ID = 77;
    private static final int SESSION_ID = 5;

    private final InetSocketAddress source = new InetSocketAddress("127.0.0.1", 1);
    private final AeronServerContext context = new AeronServerContext().conclude();
    private final int streamId = Channels.requestStreamId(Media.UDP, Lane.DELIVERY, context.get(REQUEST_PORT));
    private final ClientStreams streams = new ClientStreams(context);
    private final AtomicCounter refused = new HeapCounters().newCounter(1000, "refused");
    private final SetupFlyweight setup = new SetupFlyweight(new UnsafeBuffer(new byte[SetupFlyweight.HEADER_LENGTH]));
    private final UnsafeBuffer packet = new UnsafeBuffer(new byte[64 * 1024]);
    private final DataHeaderFlyweight data = new DataHeaderFlyweight(packet);

    @BeforeEach
    void before()
    {
        streams.counter(refused);
        streams.use();
        setup.sessionId(SESSION_ID).streamId(streamId).initialTermId(TERM_ID).activeTermId(TERM_ID)
            .termLength(TERM_LENGTH).mtuLength(1408).flags(SetupFlyweight.SEND_RESPONSE_SETUP_FLAG);
        data.streamId(streamId).sessionId(SESSION_ID).termId(TERM_ID)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA).frameLength(64);
    }

    @ParameterizedTest
    @CsvSource({
        "4, 0", "8, 32", "8, -32", "16, 3", "16, 2001", "20, 78", "24, 78", "24, 76", "24, -2147483648",
        "28, 0", "28, -1", "28, 32768", "28, 131073", "28, 33554432", "28, 1073741824", "28, -2147483648",
        "32, 0", "32, -32", "32, 1409", "32, 16416", "32, 2147483647"})
    void shouldRefuseWhatNoClientNames(final int fieldOffset, final int value)
    {
        setup.putInt(fieldOffset, value);

        assertFalse(streams.admit(setup, source, 0));
        assertEquals(1, refused.get());
    }

    @Test
    void shouldRefuseDataOfUnknownStreams()
    {
        assertFalse(streams.admit(data, packet, 64));
        assertEquals(1, refused.get());
        data.flags(DataHeaderFlyweight.BEGIN_END_AND_EOS_FLAGS);
        assertFalse(streams.admit(data, packet, 64));
        assertEquals(1, refused.get());
    }

    @Test
    void shouldTakeOnlyTheFirstFramesUntilALinkIsOpen()
    {
        assertTrue(streams.admit(setup, source, 0));
        assertFalse(isAdmitted(TERM_ID, 64));
        for (int termOffset = 0; termOffset < ClientStreams.UNOPENED_LENGTH; termOffset += 64)
        {
            assertTrue(isAdmitted(TERM_ID, termOffset));
        }
        assertTrue(isAdmitted(TERM_ID, 0));
        assertFalse(isAdmitted(TERM_ID, ClientStreams.UNOPENED_LENGTH));
        assertFalse(isAdmitted(TERM_ID + 1, 0));
        assertEquals(0, refused.get());

        streams.onLinkOpened(streamId, SESSION_ID, TERM_LENGTH);
        assertTrue(isAdmitted(TERM_ID + 1, TERM_LENGTH - 64));
        assertFalse(isAdmitted(TERM_ID, TERM_LENGTH - 32));
        setup.termOffset(64);
        assertTrue(streams.admit(setup, source, 0));

        streams.onStreamEnded(streamId, SESSION_ID);
        assertFalse(isAdmitted(TERM_ID, 0));
    }

    @Test
    void shouldGiveThePlaceOfAnOverdueStreamToANewOne()
    {
        final long timeoutNs = 2 * context.get(HANDSHAKE_TIMEOUT);
        for (int i = 0; i < ClientStreams.MAX_UNOPENED; i++)
        {
            assertNull(streams.pollOverdue(Long.MAX_VALUE));
            assertTrue(streams.admit(setup.sessionId(i), source, i));
            streams.onStreamEnded(streamId, i);
            assertFalse(streams.admit(setup, source, i));
        }

        setup.sessionId(-1);
        assertFalse(streams.admit(setup, source, timeoutNs));
        assertNull(streams.pollOverdue(timeoutNs));
        assertEquals(0, streams.pollOverdue(timeoutNs + 1).sessionId);
        assertNull(streams.pollOverdue(timeoutNs + 1));
        assertTrue(streams.admit(setup, source, timeoutNs + 1));
        assertEquals(1, refused.get());
    }

    @Test
    void shouldKeepSomePlacesForRaftMembersDuringAWaveOfClients()
    {
        assertEquals(ClientStreams.MAX_UNOPENED, admitWave(Lane.REQUEST));
        assertEquals(0, admitWave(Lane.DELIVERY));
        assertEquals(ClientStreams.PEER_RESERVE, admitWave(Lane.PEER));
    }

    private long admitWave(final Lane lane)
    {
        setup.streamId(Channels.requestStreamId(Media.UDP, lane, context.get(REQUEST_PORT)));
        return IntStream.range(0, 500).filter((id) -> streams.admit(setup.sessionId(id), source, 0)).count();
    }

    private boolean isAdmitted(final int termId, final int termOffset)
    {
        data.termId(termId).termOffset(termOffset);
        return streams.admit(data, packet, 64);
    }
}
