package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.BatchEntry;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageAppenderTest
{
    private static final int INGRESS_AGENT = 0;
    private static final int SEQUENCER_AGENT = 1;
    private static final int MESSAGE_COUNT = 400;
    private static final int BATCH_COUNT = 3;

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);
    private final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);

    @AfterEach
    void shouldHaveMetNoError()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldAppendABoundedNumberOfMessagesInACycle()
    {
        final int entryLength = BatchEntry.entryLength(1);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[MESSAGE_COUNT * entryLength]);
        for (int i = 0; i < MESSAGE_COUNT; i++)
        {
            BatchEntry.putHeader(payload, i * entryLength, 0, 0, 1, 0, 0);
        }
        for (int i = 0; i < BATCH_COUNT; i++)
        {
            producer.sendBatch(MESSAGE_COUNT, payload.byteArray());
            fixture.stepFor(INGRESS_AGENT, TimeUnit.MILLISECONDS.toNanos(100));
        }
        final long before = fixture.positions().append().get();
        fixture.step(SEQUENCER_AGENT);
        final long batchLength = BatchLayout.FIRST_ENTRY_OFFSET + MESSAGE_COUNT * BatchLayout.entryLength(false, 1);
        final long batches = (fixture.positions().append().get() - before) / batchLength;

        assertTrue(batches > 0 && batches < BATCH_COUNT, batches + " batches");
        fixture.runUntilIdle();
        assertEquals(BATCH_COUNT, (fixture.positions().append().get() - before) / batchLength);
    }

    @Test
    void shouldGiveConsecutiveOffsetsToABatchThatIsTooLongForOneRecord()
    {
        final int entryLength = BrokerFixture.MAX_MESSAGE_LENGTH / 4;
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[4 * entryLength]);
        for (int i = 0; i < 4; i++)
        {
            BatchEntry.putHeader(payload, i * entryLength, 0, 0, entryLength - BatchEntry.HEADER_LENGTH, 0, 0);
        }
        final LogReader reader = fixture.broker().log().newReader();
        reader.seek(fixture.positions().append().get());

        producer.sendBatch(4, payload.byteArray());
        fixture.runUntilIdle();

        final List<Long> offsets = new ArrayList<>();
        while (reader.next(fixture.positions().append().get()) > 0)
        {
            if (RecordType.MESSAGE == RecordLayout.type(reader.buffer(), reader.offset()))
            {
                offsets.add(RecordLayout.queueOffset(reader.buffer(), reader.offset()));
            }
        }
        reader.release();
        assertEquals(List.of(0L, 1L, 2L, 3L), offsets);
    }
}
