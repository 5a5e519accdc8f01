package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * Sends that an idempotent producer repeats, and batches that are interrupted.
 */
class IdempotenceTest
{
    private static final int INGRESS_AGENT = 0;
    private static final int SEQUENCER_AGENT = 1;
    private static final int FLUSHER_AGENT = 5;
    private static final long PRODUCER_ID = 77;
    private static final int MESSAGE_COUNT = 400;
    private static final int LONG_BODY_LENGTH = 40;

    private BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC);

    @AfterEach
    void shouldHaveMetNoError()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldStoreRepeatedSendOnce()
    {
        assertEquals(0, send(0, "first"));
        assertEquals(1, send(1, "second"));
        assertEquals(0, send(~0, "first"));
        assertEquals(1, send(~1, "second"));
        assertEquals(2, send(~2, "never arrived before"));
        assertEquals(3, send(3, "next"));
    }

    @Test
    void shouldNotStoreLateSendAfterNextOnes()
    {
        assertEquals(0, send(0, "first"));
        assertEquals(1, send(2, "sent after the producer had given up the second"));
        final TestClient lostSession = producer(1);
        lostSession.send(1, 0, "second");
        assertEquals(ErrorCode.SESSION_EXPIRED, ErrorCode.of(lostSession.ackStatus()));
        assertEquals(2, send(3, "next"));
    }

    @Test
    void shouldNotStoreRefusedSendThatIsRepeatedAfterNextOnes()
    {
        assertEquals(0, send(0, "first"));
        assertEquals(1, send(2, "stored after the second was refused"));
        final TestClient client = producer(~1);
        client.send(1, 0, "second");
        assertEquals(ErrorCode.SESSION_EXPIRED, ErrorCode.of(client.ackStatus()));
        assertEquals(1, send(~2, "stored after the second was refused"));
    }

    @Test
    void shouldRememberSendsOverRestarts()
    {
        assertEquals(0, send(0, "first"));
        fixture.killAndStart();
        assertEquals(0, send(~0, "first"));
        assertEquals(1, send(1, "second"));
        fixture.stop();
        fixture.start();
        assertEquals(1, send(~1, "second"));
        assertEquals(0, send(~0, "first"));
        fixture.stop();
        fixture.start();
        assertEquals(1, send(~1, "second"));
        assertEquals(2, send(~2, "third"));
    }

    @Test
    void shouldRememberAWholeWindowOverRestarts()
    {
        final TestClient client = producer(0);
        for (int sequence = 0; sequence < 4096; sequence++)
        {
            client.producer(PRODUCER_ID, 0, sequence).send(1, 0, "body");
            assertEquals(sequence, client.offsetOfStored());
        }

        assertEquals(0, send(~0, "body"));
        fixture.killAndStart();
        assertEquals(0, send(~0, "body"));
        fixture.stop();
        fixture.start();
        assertEquals(0, send(~0, "body"));
        assertEquals(4096, send(~4096, "never arrived before"));
    }

    @Test
    void shouldStoreRepeatedBatchOnce()
    {
        final TestClient client = producer(0);
        client.sendBatch(3, batch(3));
        assertEquals(0, client.offsetOfStored());
        assertEquals(3, send(3, "next"));

        final TestClient again = producer(~0);
        again.sendBatch(3, batch(3));
        assertEquals(0, again.offsetOfStored());
        fixture.killAndStart();
        final TestClient restarted = producer(~0);
        restarted.sendBatch(3, batch(3));
        assertEquals(0, restarted.offsetOfStored());
        assertEquals(4, send(4, "last"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRememberABatchAsOneSendAfterARestart(final boolean isKilled)
    {
        // Together they have more messages than a producer's sends are remembered.
        for (int sequence = 0; sequence < 17_000; sequence += MESSAGE_COUNT)
        {
            final TestClient client = producer(sequence);
            client.sendBatch(MESSAGE_COUNT, batch(MESSAGE_COUNT));
            assertEquals(sequence, client.offsetOfStored());
        }
        if (!isKilled)
        {
            fixture.stop();
        }
        fixture.killAndStart();

        final TestClient again = producer(~0);
        again.sendBatch(MESSAGE_COUNT, batch(MESSAGE_COUNT));
        assertEquals(0, again.offsetOfStored());
    }

    @Test
    void shouldAnswerRepeatedSendWhenFirstIsDurable()
    {
        final TestClient first = producer(0);
        final TestClient second = producer(~0);
        first.send(1, 0, "first");
        stepAllButFlusher();
        second.send(1, 0, "first");
        stepAllButFlusher();
        assertNull(second.take());
        assertEquals(0, second.offsetOfStored());
        assertEquals(1, send(1, "next"));
    }

    @Test
    void shouldAnswerRepeatedSendWhenTopicAcceptsNoMessages()
    {
        assertEquals(0, send(0, "first"));
        final TestClient operator = TestClient.connected(fixture, Lane.REQUEST);
        operator.alterBroker(Permission.READ);
        operator.reply();
        assertEquals(0, send(~0, "first"));
        final TestClient client = producer(~1);
        client.send(1, 0, "never arrived before");
        assertEquals(ErrorCode.BROKER_DRAINED, ErrorCode.of(client.ackStatus()));

        operator.deleteTopic("orders");
        operator.reply();
        assertEquals(0, send(~0, "first"));
    }

    @Test
    void shouldStoreSendAgainThatWasCutOff()
    {
        final TestClient client = producer(0);
        client.send(1, 0, "cut off");
        stepAllButFlusher();
        fixture.broker().endTerm();
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.of(client.ackStatus()));

        assertEquals(0, send(~0, "cut off"));
        assertEquals(0, send(~0, "cut off"));
        assertEquals(1, send(1, "next"));
    }

    @Test
    void shouldRefuseOlderEpoch()
    {
        final TestClient old = producer(0);
        old.send(1, 0, "old");
        assertEquals(0, old.offsetOfStored());
        final TestClient next = TestClient.connected(fixture, Lane.REQUEST).producer(PRODUCER_ID, 1, 0);
        next.send(1, 0, "new");
        assertEquals(1, next.offsetOfStored());

        old.producer(PRODUCER_ID, 0, 1).send(1, 0, "late");
        assertEquals(ErrorCode.PRODUCER_REPLACED, ErrorCode.of(old.ackStatus()));
        fixture.killAndStart();
        final TestClient late = producer(~0);
        late.send(1, 0, "old");
        assertEquals(ErrorCode.PRODUCER_REPLACED, ErrorCode.of(late.ackStatus()));
    }

    @Test
    void shouldKeepNoPartOfBatchWhenKilled()
    {
        interruptSecondBatch();
        fixture.killAndStart();
        assertEquals(MESSAGE_COUNT, send(0, "next"));
    }

    @Test
    void shouldKeepNoPartOfBatchWhenStopped()
    {
        interruptSecondBatch();
        fixture.stop();
        fixture.start();
        assertEquals(MESSAGE_COUNT, send(0, "next"));
    }

    @Test
    void shouldKeepNoPartOfBatchWhenTermEnds()
    {
        interruptSecondBatch();
        fixture.broker().endTerm();
        fixture.runUntilIdle();
        assertEquals(MESSAGE_COUNT, send(0, "next"));
    }

    private void interruptSecondBatch()
    {
        fixture.close();
        fixture = new BrokerFixture(FlushMode.ASYNC, (ctx) -> ctx.set(BrokerContext.MAX_MESSAGE_LENGTH, 32 * 1024)
            .journal().set(JournalContext.SEGMENT_LENGTH, 256 * 1024));
        final TestClient client = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < 2; i++)
        {
            // It is too long for a batch record.
            client.sendBatch(MESSAGE_COUNT, batch(MESSAGE_COUNT, LONG_BODY_LENGTH));
            fixture.stepFor(INGRESS_AGENT, TimeUnit.MILLISECONDS.toNanos(100));
        }
        final long before = fixture.positions().append().get();
        fixture.step(SEQUENCER_AGENT);
        // A part of the second batch is appended too, but must not be forced or read.
        assertEquals(MESSAGE_COUNT,
            (fixture.positions().append().get() - before) / RecordLayout.recordLength(LONG_BODY_LENGTH));
    }

    private long send(final long sequence, final String body)
    {
        final TestClient client = producer(sequence);
        client.send(1, 0, body);
        return client.offsetOfStored();
    }

    private TestClient producer(final long sequence)
    {
        return TestClient.connected(fixture, Lane.REQUEST).producer(PRODUCER_ID, 0, sequence);
    }

    private static byte[] batch(final int count)
    {
        return batch(count, 1);
    }

    private static byte[] batch(final int count, final int bodyLength)
    {
        final int entryLength = BatchEntry.entryLength(bodyLength);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[count * entryLength]);
        for (int i = 0; i < count; i++)
        {
            BatchEntry.putHeader(payload, i * entryLength, 0, 0, bodyLength, 0, 0);
        }
        return payload.byteArray();
    }

    private void stepAllButFlusher()
    {
        for (int i = 0; i < 20 * fixture.broker().agentCount(); i++)
        {
            if (FLUSHER_AGENT != i % fixture.broker().agentCount())
            {
                fixture.step(i % fixture.broker().agentCount());
            }
        }
    }
}
