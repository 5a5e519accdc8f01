package io.perigee.broker;

import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.transport.Lane;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.HOT_TAIL_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Catch-up readers are served from memory only and do not delay other readers.
 */
class PrefetcherTest
{
    private static final int DELIVERY_AGENT = 3;
    private static final int HOUSEKEEPING_AGENT = 6;
    private static final int PREFETCHER_AGENT = 7;
    private static final long PAGE_LENGTH = 4096;
    private static final int MESSAGES = 450;
    private static final String BODY = "x".repeat(500);
    private static final long RECORD_LENGTH = RecordLayout.recordLength(BODY.length());
    private static final long STRETCH_LENGTH = BrokerFixture.SEGMENT_LENGTH / 4;
    private static final long CREDIT = 1 << 30;
    private static final long OTHER_PULL = 1000;

    private long hotTailLength = 64 * 1024 * 1024;
    private final BrokerFixture fixture = new BrokerFixture(
        FlushMode.SYNC, (ctx) -> ctx.set(HOT_TAIL_LENGTH, hotTailLength));
    private final Long2LongHashMap recordsByPull = new Long2LongHashMap(0);
    private TestClient consumer;
    private long warmedBefore;

    @BeforeEach
    void before()
    {
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < MESSAGES; i++)
        {
            producer.send(1, 0, BODY);
            producer.reply();
        }
        restart();
    }

    @AfterEach
    void after()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldServeOnlyPrefetchedRecords()
    {
        consumer.pull(1, 0, 0, CREDIT);
        deliver();
        assertEquals(0, recordsByPull.get(1));

        long served = 0;
        while (served < MESSAGES)
        {
            final long warmed = prefetchedBytes();
            fixture.step(PREFETCHER_AGENT);
            final long stretch = prefetchedBytes() - warmed;
            assertTrue(stretch > 0 && stretch < STRETCH_LENGTH + 2 * PAGE_LENGTH, "a stretch of " + stretch);
            deliver();
            final long more = recordsByPull.get(1) - served;
            assertTrue(more > 0 && (more - 1) * RECORD_LENGTH < stretch, more + " messages of " + stretch + " bytes");
            served += more;
        }
        assertEquals(MESSAGES, served);
    }

    @Test
    void shouldPrefetchRecordsAfterOpeningQueue()
    {
        fixture.stop();
        fixture.start();
        consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pull(1, 0, 0, CREDIT);
        deliver();
        fixture.step(PREFETCHER_AGENT);
        deliver();
        for (int i = 0; i < 10; i++)
        {
            // Opens the file: the entries can be read, and the records have not been touched.
            fixture.step(HOUSEKEEPING_AGENT);
            deliver();
        }
        assertEquals(0, recordsByPull.get(1));

        fixture.step(PREFETCHER_AGENT);
        deliver();
        assertTrue(recordsByPull.get(1) > 0);
    }

    @Test
    void shouldPrefetchAgainAfterIdleTime()
    {
        consumer.pull(1, 0, 0, RECORD_LENGTH);
        deliver();
        fixture.step(PREFETCHER_AGENT);
        deliver();
        assertEquals(1, recordsByPull.get(1));

        assertGoesOnOnlyWhenWarmAgain();
    }

    @Test
    void shouldPrefetchIdleRecordAgainEvenIfItsEntryIsInMemory()
    {
        hotTailLength = BrokerFixture.SEGMENT_LENGTH;
        restart();
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < MESSAGES; i++)
        {
            producer.send(1, i < 3 ? 0 : 1, BODY);
            producer.reply();
        }
        consumer.pull(1, MESSAGES, 0, RECORD_LENGTH);
        deliver();
        assertEquals(0, recordsByPull.get(1));
        fixture.step(PREFETCHER_AGENT);
        deliver();
        assertEquals(1, recordsByPull.get(1));

        assertGoesOnOnlyWhenWarmAgain();
    }

    @Test
    void shouldServeNewMessagesWithoutPrefetcher()
    {
        consumer.pull(1, MESSAGES, 0, CREDIT);
        fixture.runUntilIdle();
        assertServesNewMessage(1);
    }

    @Test
    void shouldServeCaughtUpReaderWithoutPrefetcher()
    {
        consumer.pull(1, MESSAGES - 1, 0, CREDIT);
        fixture.runUntilIdle();
        assertServesNewMessage(2);
    }

    @Test
    void shouldGiveEachReaderItsTurn()
    {
        final int pulls = 200;
        for (int pullId = 1; pullId <= pulls; pullId++)
        {
            consumer.pull(pullId, 0, 0, CREDIT);
        }
        deliver();
        for (int i = 0; i < pulls; i++)
        {
            fixture.step(PREFETCHER_AGENT);
            deliver();
        }
        for (int pullId = 1; pullId <= pulls; pullId++)
        {
            assertTrue(recordsByPull.get(pullId) > 0, "pull " + pullId + " got no records: " + recordsByPull);
        }
        fixture.runUntilIdle();
        takeRecords();
        assertTrue(recordsByPull.values().stream().allMatch((count) -> MESSAGES == count), recordsByPull.toString());
    }

    @Test
    void shouldShareCatchUpFramesAmongReaders()
    {
        final int pulls = 40;
        for (int pullId = 1; pullId <= pulls; pullId++)
        {
            consumer.pull(pullId, 0, 0, CREDIT);
        }
        deliver();
        for (int i = 0; i < 2 * pulls; i++)
        {
            fixture.step(PREFETCHER_AGENT);
            fixture.step(DELIVERY_AGENT);
        }
        takeRecords();
        final long most = recordsByPull.values().stream().mapToLong(Long::longValue).max().orElse(0);
        for (int pullId = 1; pullId <= pulls; pullId++)
        {
            assertTrue(recordsByPull.get(pullId) > 0, "pull " + pullId + " of " + recordsByPull);
        }
        assertTrue(most < MESSAGES, recordsByPull.toString());
    }

    @Test
    void shouldEndPullThatWaitsForPrefetcher()
    {
        consumer.pull(1, 0, 0, CREDIT);
        deliver();
        consumer.stop(1);
        fixture.step(DELIVERY_AGENT);
        final PullEndDecoder end = new PullEndDecoder();
        end.wrapAndApplyHeader(consumer.take(), 0, consumer.replyHeader());
        assertEquals(ErrorCode.PULL_STOPPED.status(), end.status());
        assertEquals(0, end.nextQueueOffset());

        fixture.runUntilIdle();
        assertNull(consumer.take());
        consumer.pull(1, 0, 0, CREDIT);
        fixture.runUntilIdle();
        takeRecords();
        assertEquals(MESSAGES, recordsByPull.get(1));
    }

    @Test
    void shouldReturnRequestedOffsetOfPullStoppedBeforeStart()
    {
        consumer.pull(1, 100, fixture.broker().term() + 7, CREDIT);
        deliver();
        consumer.stop(1);
        fixture.step(DELIVERY_AGENT);
        final PullEndDecoder end = new PullEndDecoder();
        end.wrapAndApplyHeader(consumer.take(), 0, consumer.replyHeader());
        assertEquals(ErrorCode.PULL_STOPPED.status(), end.status());
        assertEquals(100, end.nextQueueOffset());
    }

    @Test
    void shouldSearchForLaterTermInPrefetchedRecords()
    {
        // It is of another term, so others are looked at: 50, 75, 88, 94, 97, 99.
        consumer.pull(1, 100, fixture.broker().term() + 7, CREDIT);
        deliver();
        assertEquals(0, prefetchedBytes());
        UnsafeBuffer frame = consumer.take();
        int trips = 0;
        while (null == frame)
        {
            final long warmed = prefetchedBytes();
            fixture.step(PREFETCHER_AGENT);
            assertTrue(prefetchedBytes() > warmed, "nothing was warmed in trip " + trips);
            fixture.step(DELIVERY_AGENT);
            frame = consumer.take();
            trips++;
        }
        assertEquals(7, trips);
        final PullEndDecoder end = new PullEndDecoder();
        end.wrapAndApplyHeader(frame, 0, consumer.replyHeader());
        assertEquals(ErrorCode.OFFSET_MOVED.status(), end.status());
        assertEquals(100, end.nextQueueOffset());
    }

    private void assertServesNewMessage(final long expected)
    {
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        final long warmed = prefetchedBytes();
        producer.send(1, 0, BODY);
        // As the force comes behind the others.
        for (int i = 0; i < 2 * PREFETCHER_AGENT; i++)
        {
            fixture.step(i % PREFETCHER_AGENT);
        }
        takeRecords();
        assertEquals(expected, recordsByPull.get(1));
        assertEquals(warmed, prefetchedBytes());
    }

    private void restart()
    {
        fixture.stop();
        fixture.start();
        consumer = TestClient.connected(fixture, Lane.DELIVERY);
        // So that the file of the queue is open.
        consumer.pull(OTHER_PULL, 0, 0, 1);
        fixture.runUntilIdle();
        consumer.stop(OTHER_PULL);
        fixture.runUntilIdle();
        takeRecords();
        recordsByPull.remove(OTHER_PULL);
        warmedBefore = fixture.counter(BrokerCounters.TYPE_PREFETCHED_BYTES);
    }

    private void assertGoesOnOnlyWhenWarmAgain()
    {
        for (int second = 0; second < 5; second++)
        {
            fixture.pass(TimeUnit.SECONDS.toNanos(1));
            consumer.keepAlive();
        }
        consumer.credit(1, CREDIT);
        deliver();
        assertEquals(1, recordsByPull.get(1));
        fixture.step(PREFETCHER_AGENT);
        deliver();
        assertTrue(recordsByPull.get(1) > 1);
    }

    private long prefetchedBytes()
    {
        return fixture.counter(BrokerCounters.TYPE_PREFETCHED_BYTES) - warmedBefore;
    }

    /** As often as it takes to send all that may be sent. */
    private void deliver()
    {
        for (int i = 0; i < 64; i++)
        {
            fixture.step(DELIVERY_AGENT);
        }
        takeRecords();
    }

    private void takeRecords()
    {
        final RecordsDecoder records = new RecordsDecoder();
        for (UnsafeBuffer frame = consumer.take(); null != frame; frame = consumer.take())
        {
            if (RecordsDecoder.TEMPLATE_ID == consumer.templateId(frame))
            {
                records.wrapAndApplyHeader(frame, 0, consumer.replyHeader());
                if (records.recordCount() > 0)
                {
                    recordsByPull.put(records.pullId(), recordsByPull.get(records.pullId()) + records.recordCount());
                }
            }
        }
    }
}
