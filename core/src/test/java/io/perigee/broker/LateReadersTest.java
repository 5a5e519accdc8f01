package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Readers of old messages share verified records and a budget, and come after live readers. */
class LateReadersTest
{
    private static final int DELIVERY_AGENT = 3;
    private static final int PREFETCHER_AGENT = 7;
    private static final int RUN_LENGTH = 20;
    private static final int BODY_LENGTH = 100;
    private static final long MUCH_CREDIT = 1 << 30;

    private final BrokerFixture fixture =
        new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.set(BrokerContext.SLAB_LENGTH, 128 * 1024));
    private final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
    private int bodyLength = BODY_LENGTH;
    private int sentCount;

    @AfterEach
    void after()
    {
        fixture.close();
    }

    @Test
    void shouldServeVerifiedCopyOfRecordThatRotsBetweenTwoReaders()
    {
        sendRuns(3);
        restart();
        final Reader second = new Reader(1, 0, 1);
        final Reader first = new Reader(1, 0, MUCH_CREDIT);
        fixture.runUntilIdle();
        assertEquals(sentCount, first.take());

        damage(first.lastPosition);
        second.client.credit(1, MUCH_CREDIT);
        fixture.runUntilIdle();
        assertEquals(sentCount, second.take());

        fixture.cycle(TimeUnit.MILLISECONDS.toNanos(250));
        final Reader later = new Reader(1, 0, MUCH_CREDIT);
        fixture.runUntilIdle();
        assertTrue(later.take() < sentCount);
        assertEquals(ErrorCode.CORRUPT, later.endStatus);
    }

    @Test
    void shouldReportRotToFilterAlthoughDeliveryHasCopy()
    {
        sendRuns(3);
        restart();
        final TestClient client = TestClient.connected(fixture, Lane.DELIVERY);
        final byte[] filter = "a IS NULL".getBytes(StandardCharsets.UTF_8);
        client.deliver(new FilterPartEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence++).filterId(1).lengthBytes(filter.length)
            .putSlice(filter, 0, filter.length).encodedLength());
        client.reply();
        client.filterId = 1;
        final Reader filtered = new Reader(client, 1, 0, 0);
        final Reader first = new Reader(1, 0, MUCH_CREDIT);
        fixture.runUntilIdle();
        assertEquals(sentCount, first.take());

        damage(first.lastPosition);
        client.credit(1, MUCH_CREDIT);
        for (int i = 0; i < 100; i++)
        {
            fixture.cycle(1_000);
        }
        assertTrue(filtered.take() < sentCount);
        assertEquals(ErrorCode.CORRUPT, filtered.endStatus);
    }

    @Test
    void shouldServeReadersAtAllDistancesWhileCopiesAreReplaced()
    {
        sendRuns(150);
        restart();
        final int pulls = 6;
        final Reader reader = new Reader(pulls, 0, 1);
        final long[] credits = new long[pulls];
        final Random random = new Random(1);
        int count = 0;
        for (int i = 0; i < 1_000 && count < pulls * sentCount; i++)
        {
            final int pull = random.nextInt(pulls);
            credits[pull] += random.nextInt(60_000);
            reader.client.credit(pull + 1, credits[pull]);
            fixture.runUntilIdle();
            count += reader.take();
        }
        assertEquals(pulls * sentCount, count);
    }

    @Test
    void shouldPrefetchNextStretchBeforeTheLastIsSent()
    {
        sendRuns(40);
        restart();
        final Reader reader = new Reader(1, 0, 10 * BODY_LENGTH);
        fixture.runUntilIdle();
        assertTrue(reader.take() < 10);

        final long stretchLength = BrokerFixture.SEGMENT_LENGTH / 4;
        fixture.step(PREFETCHER_AGENT);
        assertEquals(2, fixture.counter(BrokerCounters.TYPE_PREFETCHED_BYTES) / stretchLength);
    }

    @Test
    void shouldGiveEachSessionTheSameShare()
    {
        sendRuns(20);
        final Reader wide = new Reader(100, 0, 1);
        final Reader narrow = new Reader(10, 0, 1);
        fixture.runUntilIdle();
        narrow.giveCredit();
        wide.giveCredit();
        for (int i = 0; i < 8; i++)
        {
            fixture.step(DELIVERY_AGENT);
        }

        final int narrowCount = narrow.take();
        assertTrue(narrowCount > 0);
        assertEquals(narrowCount, wide.take(), narrowCount / 3.0);
    }

    @Test
    void shouldSendLiveMessageBeforeBacklogs()
    {
        sendRuns(20);
        final Reader live = new Reader(1, sentCount, MUCH_CREDIT);
        final Reader late = new Reader(500, 0, 1);
        fixture.runUntilIdle();
        late.giveCredit();
        producer.send(1, 0, body(sentCount));
        for (int i = 0; i < 2 * PREFETCHER_AGENT; i++)
        {
            fixture.step(i % PREFETCHER_AGENT);
        }

        assertEquals(1, live.take());
        final int lateCount = late.take();
        assertTrue(lateCount > 0 && lateCount < 2 * sentCount, lateCount + " old messages in two cycles");
    }

    @Test
    void shouldShortenLateTurnsWhileMessagesFlow()
    {
        sendRuns(20);
        final Reader late = new Reader(100, 0, 1);
        fixture.cycle(TimeUnit.MILLISECONDS.toNanos(20));
        fixture.runUntilIdle();
        late.giveCredit();
        final int countAtRest = countOfTwoCycles(late);

        producer.send(1, 0, body(sentCount));
        for (int i = 0; i < 2 * PREFETCHER_AGENT; i++)
        {
            fixture.step(i % PREFETCHER_AGENT);
        }
        final int countInFlow = countOfTwoCycles(late);
        assertTrue(countInFlow > 0 && countInFlow < countAtRest / 4, countInFlow + " against " + countAtRest);
    }

    @Test
    void shouldNotSpendShortTurnOnLoadingItsRecord()
    {
        bodyLength = 700;
        sendRuns(3);
        restart();
        final Reader late = new Reader(1, 0, 10 * BODY_LENGTH);
        fixture.runUntilIdle();
        late.take();
        fixture.cycle(TimeUnit.MILLISECONDS.toNanos(250));
        final TestClient sender = TestClient.connected(fixture, Lane.REQUEST);
        final Reader dropsCopies = new Reader(1, sentCount, MUCH_CREDIT);
        sender.send(1, 0, body(sentCount));
        fixture.runUntilIdle();
        assertEquals(1, dropsCopies.take());

        late.client.credit(1, MUCH_CREDIT);
        fixture.step(DELIVERY_AGENT);
        final int count = late.take();
        assertTrue(count > 5 && count < 2 * RUN_LENGTH, count + " messages in one turn");
    }

    @Test
    void shouldMakeUpForTimeWithoutCore()
    {
        sendRuns(20);
        final Reader late = new Reader(100, 0, 1);
        fixture.runUntilIdle();
        late.giveCredit();
        final int usualCount = countOfTwoCycles(late);

        fixture.cycle(TimeUnit.MILLISECONDS.toNanos(4));
        final int count = late.take();
        assertTrue(usualCount > 0 && count > 4 * usualCount, count + " against " + usualCount);
    }

    private int countOfTwoCycles(final Reader reader)
    {
        reader.take();
        fixture.step(DELIVERY_AGENT);
        fixture.step(DELIVERY_AGENT);
        return reader.take();
    }

    private String body(final long queueOffset)
    {
        return String.format("%" + bodyLength + "s", queueOffset);
    }

    private void sendRuns(final int count)
    {
        for (int run = 0; run < count; run++)
        {
            for (int i = 0; i < RUN_LENGTH; i++)
            {
                producer.send(1, 0, body(sentCount++));
            }
            while (null != producer.awaitReply())
            {
                producer.keepAlive();
            }
        }
    }

    private void damage(final long position)
    {
        fixture.storage.flipBit(
            Path.of("/data", DirectoryLayout.COMMIT_LOG, PositionName.of(0)), position + BODY_LENGTH, 0);
    }

    private void restart()
    {
        fixture.stop();
        fixture.start();
    }

    /** A session whose pulls all read the same queue. It checks the order and the body of each message. */
    private final class Reader
    {
        private final TestClient client;
        private final long[] nextOffsets;
        private long lastPosition;
        private ErrorCode endStatus = ErrorCode.OK;

        Reader(final int pulls, final long queueOffset, final long credit)
        {
            this(TestClient.connected(fixture, Lane.DELIVERY), pulls, queueOffset, credit);
        }

        Reader(final TestClient client, final int pulls, final long queueOffset, final long credit)
        {
            this.client = client;
            nextOffsets = new long[pulls];
            for (int i = 0; i < pulls; i++)
            {
                nextOffsets[i] = queueOffset;
                client.pull(i + 1, queueOffset, 0, credit);
            }
        }

        void giveCredit()
        {
            assertEquals(nextOffsets.length, take());
            for (int i = 0; i < nextOffsets.length; i++)
            {
                client.credit(i + 1, MUCH_CREDIT);
            }
        }

        int take()
        {
            int count = 0;
            for (UnsafeBuffer frame = client.take(); null != frame; frame = client.take())
            {
                if (RecordsDecoder.TEMPLATE_ID == client.templateId(frame))
                {
                    count += check(new RecordsDecoder().wrapAndApplyHeader(frame, 0, client.replyHeader()));
                }
                else if (PullEndDecoder.TEMPLATE_ID == client.templateId(frame))
                {
                    endStatus =
                        ErrorCode.of(new PullEndDecoder().wrapAndApplyHeader(frame, 0, client.replyHeader()).status());
                }
            }
            return count;
        }

        private int check(final RecordsDecoder frame)
        {
            final UnsafeBuffer bytes = new UnsafeBuffer();
            final RecordView view = new RecordView();
            frame.wrapRecords(bytes);
            for (int offset = 0; offset < bytes.capacity(); offset += view.length())
            {
                lastPosition = view.wrap(bytes, offset).position();
                assertEquals(body(nextOffsets[(int)frame.pullId() - 1]++),
                    bytes.getStringWithoutLengthAscii(view.bodyOffset(), view.bodyLength()));
            }
            return frame.recordCount();
        }
    }
}
