package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

/**
 * Blocks of a consume queue that are damaged on the disk before anybody has read them.
 */
class DamagedQueueTest
{
    private static final int DELIVERY_AGENT = 3;
    private static final int PREFETCHER_AGENT = 7;
    private static final int MESSAGES = 450;
    private static final int BLOCK = 200;
    private static final long CREDIT = 1 << 30;
    private static final Path FILE = Path.of("/data/consumequeue/orders/0/00000000000000000000");

    private final List<String> notices = new ArrayList<>();
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.noticeHandler(notices::add));
    private TestClient consumer;

    @BeforeEach
    void setUp()
    {
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < MESSAGES; i++)
        {
            // A block with so many tags is not packed, so each entry has a known place.
            producer.send(1, 0, ("message " + i).getBytes(), i);
            producer.reply();
        }
        // Until the full blocks are written.
        fixture.pass(TimeUnit.MILLISECONDS.toNanos(30));
        consumer = TestClient.connected(fixture, Lane.DELIVERY);
    }

    @AfterEach
    void after()
    {
        fixture.close();
    }

    @Test
    void shouldHoldPullUntilQueueIsRepaired()
    {
        damage(33);
        damage(BLOCK + 55);
        consumer.pull(1, 0, 0, CREDIT);
        deliver();
        assertNull(consumer.take());

        assertEquals(MESSAGES, readFrom(0));
        fixture.pass(TimeUnit.SECONDS.toNanos(1));
        assertEquals(2, fixture.counter(BrokerCounters.TYPE_REPAIRED_BLOCKS));
        assertEquals(1, fixture.errors.size());
    }

    @Test
    void shouldReportNoDamageForQueuesThatACopyOfTheLogLacks()
    {
        fixture.stop();
        fixture.storage.files().stream().filter((file) -> file.startsWith(FILE.getParent()))
            .forEach(fixture.storage::delete);
        fixture.start();
        consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pull(1, 0, 0, CREDIT);

        assertEquals(MESSAGES, readFrom(0));
        fixture.pass(TimeUnit.SECONDS.toNanos(3));
        assertEquals(List.of(), fixture.errors);
        assertEquals(0, fixture.counter(BrokerCounters.TYPE_REPAIRED_BLOCKS));
        assertEquals(1, notices.size());
    }

    @Test
    void shouldServeOtherPullsDuringRepair()
    {
        damage(33);
        consumer.pull(1, 0, 0, CREDIT);
        consumer.pull(2, BLOCK, 0, CREDIT);
        deliver();
        final RecordsDecoder records = new RecordsDecoder();
        records.wrapAndApplyHeader(consumer.take(), 0, consumer.replyHeader());
        assertEquals(2, records.pullId());
    }

    @Test
    void shouldStartPullAfterQueueIsRepaired()
    {
        damage(33);
        consumer.pull(1, 100, 1, CREDIT);
        deliver();
        assertNull(consumer.take());
        assertEquals(MESSAGES, readFrom(100));
    }

    @Test
    void shouldFindLaterTermAfterQueueIsRepaired()
    {
        damage(33);
        consumer.pull(1, 100, 7, CREDIT);
        final PullEndDecoder end = new PullEndDecoder();
        end.wrapAndApplyHeader(consumer.reply(), 0, consumer.replyHeader());
        assertEquals(ErrorCode.OFFSET_MOVED.status(), end.status());
        assertEquals(100, end.nextQueueOffset());
    }

    private void damage(final int queueOffset)
    {
        fixture.storage.flipBit(FILE, (long)queueOffset * ConsumeQueueEntry.LENGTH, 3);
    }

    /** Read whatever comes; the offset behind the last message, all of which must follow one another. */
    private long readFrom(final long queueOffset)
    {
        long next = queueOffset;
        MutableDirectBuffer frame = consumer.reply();
        assertNotNull(frame);
        while (null != frame)
        {
            final RecordsDecoder records = new RecordsDecoder();
            records.wrapAndApplyHeader(frame, 0, consumer.replyHeader());
            int offset = records.limit() + RecordsDecoder.recordsHeaderLength();
            for (int i = 0; i < records.recordCount(); i++)
            {
                assertEquals(next, RecordLayout.queueOffset(frame, offset));
                offset += RecordLayout.length(frame, offset);
                next++;
            }
            assertEquals(next, records.nextQueueOffset());
            frame = consumer.reply();
        }
        return next;
    }

    /** Delivery and the prefetcher take turns; housekeeping, which would repair the queue, does nothing. */
    private void deliver()
    {
        for (int i = 0; i < 4; i++)
        {
            fixture.step(DELIVERY_AGENT);
            fixture.step(PREFETCHER_AGENT);
        }
    }
}
