package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import static io.perigee.broker.BrokerFixture.SEGMENT_LENGTH;
import static io.perigee.broker.config.BrokerContext.ADMIN_TOKEN;
import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The log follower and the key index read each record before it leaves the tail window. */
class BackgroundReadersTest
{
    private static final int FLUSHER = 5;
    private static final int HOUSEKEEPING = 6;
    private static final int NONE = -1;
    private static final int RECORD_LENGTH = 1024;
    private static final int WINDOW_RECORDS = SEGMENT_LENGTH / RECORD_LENGTH;
    private static final String BODY = "x".repeat(RECORD_LENGTH - 65);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.ASYNC, (ctx) ->
        ctx.set(CHECKPOINT_INTERVAL, INTERVAL_NS).set(ADMIN_TOKEN, "secret")
        .journal().set(JournalContext.RETENTION_LENGTH, (long)SEGMENT_LENGTH));
    private final TestClient client = TestClient.connected(fixture, Lane.REQUEST);

    BackgroundReadersTest()
    {
        fixture.pass(2 * INTERVAL_NS);
    }

    @AfterEach
    void shouldHaveMetNoError()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldWaitForReadersAtTheStartOfTheWindow()
    {
        assertTrue(send(WINDOW_RECORDS + 8, "k", HOUSEKEEPING) <= WINDOW_RECORDS);
        assertTrue(send(8, "k", NONE) >= 16);
    }

    @Test
    void shouldStoreTheLastOffsetsAtAStopDuringAWait()
    {
        client.joinGroup("desk");
        final GroupReplyDecoder joined =
            new GroupReplyDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader());
        // The first commit is written at once, and the second waits for the interval.
        for (int i = 0; i < 2; i++)
        {
            client.send(1, 0, "consumed");
            client.commitOffset(joined.groupId(), joined.generation(), client.offsetOfStored() + 1, false);
            client.reply();
        }
        long position = -1;
        for (int i = 0; i < 1000 && position != fixture.positions().append().get(); i++)
        {
            position = fixture.positions().append().get();
            send(1, "k", "x", HOUSEKEEPING);
        }
        assertEquals(position, fixture.positions().append().get());

        fixture.stop();

        assertTrue(fixture.positions().durable().get() > position);
    }

    @Test
    void shouldOvertakeStuckReaders()
    {
        assertTrue(send(3 * WINDOW_RECORDS, "k", HOUSEKEEPING) >= 3 * WINDOW_RECORDS - 8);
    }

    @Test
    void shouldNotWaitWithPlainMessages()
    {
        assertTrue(send(WINDOW_RECORDS + 8, "", HOUSEKEEPING) >= WINDOW_RECORDS + 8);
    }

    @Test
    void shouldReadAheadOfASlowDiskAcrossSegments()
    {
        send(WINDOW_RECORDS - 8, "k", NONE);
        fixture.pass(2 * INTERVAL_NS);
        send(WINDOW_RECORDS - 8, "k", FLUSHER);

        assertTrue(send(WINDOW_RECORDS / 2, "k", HOUSEKEEPING) >= WINDOW_RECORDS / 2);
    }

    @Test
    void shouldCheckpointOnlyDurableRecords()
    {
        send(WINDOW_RECORDS / 2, "k", FLUSHER);
        fixture.stepFor(HOUSEKEEPING, 10 * INTERVAL_NS);

        assertTrue(fixture.counter(BrokerCounters.TYPE_CHECKPOINT) <= fixture.positions().durable().get());
        fixture.pass(10 * INTERVAL_NS);
        assertEquals(fixture.positions().append().get(), fixture.counter(BrokerCounters.TYPE_CHECKPOINT));
    }

    @Test
    void shouldKeepTheFilesOfATopicUntilItsDeletionIsDurable()
    {
        final Path files = Path.of("/data/consumequeue/deleted");
        client.createTopic("deleted", 1);
        fixture.pass(INTERVAL_NS);
        client.send(2, 0, "message");
        fixture.pass(5 * INTERVAL_NS);

        TestClient.connected(fixture, Lane.REQUEST).deleteTopic("deleted");
        send(WINDOW_RECORDS / 2, "k", FLUSHER);
        fixture.stepFor(HOUSEKEEPING, INTERVAL_NS);

        assertTrue(fixture.storage.exists(files));
        fixture.pass(INTERVAL_NS);
        assertFalse(fixture.storage.exists(files));
    }

    @Test
    void shouldKeepHalfMessagesUntilTheirEndsAreDurable()
    {
        final TestTransactions shop = new TestTransactions(fixture, "shop");
        // So many are not worth moving to the end of the log yet.
        final long[] ids = LongStream.generate(() -> shop.open(BODY)).limit(40).toArray();
        for (int i = 0; i < 4; i++)
        {
            send(10, "k", NONE);
            fixture.pass(5 * INTERVAL_NS);
        }
        // A force starts the flusher's interval.
        send(1, "k", NONE);

        LongStream.of(ids).forEach((id) -> assertEquals(ErrorCode.OK, shop.rollBack(id)));
        assertTrue(fixture.positions().durable().get() < fixture.positions().append().get());
        send(WINDOW_RECORDS / 2, "k", FLUSHER);
        fixture.stepFor(HOUSEKEEPING, 5 * INTERVAL_NS);

        assertEquals(0, fixture.broker().log().minPosition());
        fixture.pass(5 * INTERVAL_NS);
        assertTrue(fixture.broker().log().minPosition() > 0);
    }

    /** Returns the growth of the log in records. */
    private long send(final int count, final String key, final int stuckAgent)
    {
        return send(count, key, BODY, stuckAgent);
    }

    private long send(final int count, final String key, final String body, final int stuckAgent)
    {
        final long startPosition = fixture.positions().append().get();
        for (int i = 0; i < count; i++)
        {
            client.sendKeyed(0, key, null, body);
            for (int step = 0; step < 3 * fixture.broker().agentCount(); step++)
            {
                final int agent = step % fixture.broker().agentCount();
                if (stuckAgent != agent)
                {
                    fixture.step(agent);
                }
            }
            client.take();
        }
        return (fixture.positions().append().get() - startPosition) / RECORD_LENGTH;
    }
}
