package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;

import static io.perigee.broker.BrokerFixture.MAX_MESSAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Retries of messages that leave no room for their origin. */
class LongRetryTest extends RetryFixture
{
    private static final int MAX_PAYLOAD_LENGTH = MAX_MESSAGE_LENGTH + 1024;
    private static final String ID = "ORIGIN_MESSAGE_ID";

    @Test
    void shouldKeepTheOriginInARetryThatIsLongerThanAnyMessage()
    {
        final RecordView letter = deadLetter(40);

        assertEquals("orders", letter.property("RETRY_TOPIC"));
        assertNotNull(letter.property(ID));
        assertTrue(letter.keysLength() + letter.propertiesLength() + letter.bodyLength() > MAX_PAYLOAD_LENGTH);
    }

    @Test
    void shouldDeliverAWaitingRetryAfterTheLimitsWereLowered()
    {
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, sendWithRoom(200), NEXT_LEVEL, RETRIES));
        fixture.stop();
        try (BrokerFixture lowered = new BrokerFixture(FlushMode.SYNC, (ctx) ->
            ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 1024).journal().storageIo(fixture.storage), fixture.nowNs()))
        {
            lowered.pass(FIRST_DELAY_NS + LATE_NS);

            assertEquals(List.of(), lowered.errors);
            assertTrue(lowered.positions().append().get() > 3 * MAX_MESSAGE_LENGTH);
        }
    }

    /** Send a message that is some bytes shorter than both limits together. */
    private long sendWithRoom(final int room)
    {
        member.sendBatch(1, 0, 1024, MAX_MESSAGE_LENGTH - room);

        return storedPosition();
    }

    private RecordView deadLetter(final int room)
    {
        final long position = sendWithRoom(room);
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, DEAD_LETTER, RETRIES));
        fixture.pass(LATE_NS);

        final UnsafeBuffer letter = new UnsafeBuffer(new byte[2 * MAX_PAYLOAD_LENGTH]);
        try (LogReader reader = fixture.broker().log().newReader())
        {
            reader.seek(position);
            while (reader.next(fixture.positions().append().get()) > 0)
            {
                if (RecordType.MESSAGE == RecordLayout.type(reader.buffer(), reader.offset()))
                {
                    assertTrue(reader.copy(reader.position(), reader.length(), letter, 0));
                }
            }
        }

        return new RecordView().wrap(letter, 0);
    }
}
