package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.BatchEntry;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A batch is appended in part, and the test plays a faulty feature before the next duty cycle. */
class SequencerInvariantTest
{
    private static final int INGRESS = 0;
    private static final int SEQUENCER = 1;
    private static final int MESSAGE_COUNT = BrokerContext.RECORDS_PER_CYCLE + 1;
    /** With it the batch is too long for a batch record. */
    private static final int BODY_LENGTH = 32;

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) ->
        ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 64 * 1024).journal().set(JournalContext.SEGMENT_LENGTH, 128 * 1024));
    private long startPosition;

    @BeforeEach
    void openChain()
    {
        final int entryLength = BatchEntry.entryLength(BODY_LENGTH);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[MESSAGE_COUNT * entryLength]);
        for (int i = 0; i < MESSAGE_COUNT; i++)
        {
            BatchEntry.putHeader(payload, i * entryLength, 0, 0, BODY_LENGTH, 0, 0);
        }
        TestClient.connected(fixture, Lane.REQUEST).sendBatch(MESSAGE_COUNT, payload.byteArray());
        startPosition = fixture.positions().append().get();
        fixture.stepFor(INGRESS, MILLISECONDS.toNanos(100));
        fixture.step(SEQUENCER);

        assertTrue(fixture.broker().writer().appendPosition() > startPosition);
    }

    @AfterEach
    void stop()
    {
        fixture.close();
    }

    @Test
    void shouldCompleteAnUndisturbedChain()
    {
        fixture.runUntilIdle();

        assertEquals(List.of(), fixture.errors);
        assertTrue(fixture.positions().commit().get() > startPosition);
    }

    @Test
    void shouldStopAtAnotherRecordInsideAChain()
    {
        fixture.broker().writer().appendMetadata(RecordType.OFFSETS, 0, new UnsafeBuffer(new byte[0]), 0);

        assertStops("no other record is appended inside a chain");
    }

    @Test
    void shouldStopBeforeARecordOfAnotherTerm()
    {
        fixture.broker().writer().term(fixture.positions().term().number() + 1);

        assertStops("new records bear the term of their leader");
    }

    @Test
    void shouldStopRatherThanServeInAnEndedTerm()
    {
        fixture.positions().term().end(startPosition);

        assertStops("a leader serves from its first records to its term's end");
    }

    private void assertStops(final String rule)
    {
        fixture.step(SEQUENCER);

        assertEquals(1, fixture.terminations.size());
        assertTrue(fixture.errors.get(0).getMessage().contains(rule), fixture.errors.toString());
        assertEquals(startPosition, fixture.positions().append().get());
    }
}
