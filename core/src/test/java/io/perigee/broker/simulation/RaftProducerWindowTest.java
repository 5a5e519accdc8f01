package io.perigee.broker.simulation;

import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PeerHelloDecoder;
import io.perigee.protocol.SendAckDecoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RaftProducerWindowTest extends RaftFixture
{
    private int grant;

    @Test
    void shouldGrantTheFullWindowOnlyOnceNoMemberIsOlder()
    {
        create(3, AckLevel.DURABLE);
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.FIRST);
        settle();
        set.settings = (ctx) -> ctx.journal().set(JournalContext.RECORD_FORMAT, RecordFormat.CURRENT);
        first.close();
        settle();
        assertEquals(1024, grant());

        set.members.forEach(SimulatedReplica::close);
        settle();
        assertEquals(16_384, grant());
    }

    @Test
    void shouldGrantTheWindowOfVersion04WhileAMemberHasItsSchema()
    {
        create(3, AckLevel.DURABLE);
        set.network.tap((senderId, receiverId, buffer, offset, length) ->
        {
            if (PeerHelloDecoder.TEMPLATE_ID == FrameGuard.check(buffer, offset, length))
            {
                new MessageHeaderEncoder().wrap(new UnsafeBuffer(buffer, offset, length), 0).version(13);
            }
        });
        settle();

        assertEquals(4096, grant());
    }

    private int grant()
    {
        set.network.tap((senderId, receiverId, buffer, offset, length) ->
        {
            if (SendAckDecoder.TEMPLATE_ID == FrameGuard.check(buffer, offset, length))
            {
                grant = new SendAckDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                    .maxIdempotentInFlight();
            }
        });
        set.pass(SECOND_NS);
        send(5);
        return grant;
    }
}
