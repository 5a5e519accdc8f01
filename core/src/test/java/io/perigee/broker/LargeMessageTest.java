package io.perigee.broker;

import com.sun.management.ThreadMXBean;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.transport.Lane;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static io.perigee.broker.config.BrokerContext.LARGE_MESSAGES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Clients that share the memory for messages in parts. The fixture's pages have 4 KiB.
 */
class LargeMessageTest
{
    private static final int LONGEST = 128 * 1024;
    private static final int RING_CAPACITY = 8;
    private static final int PART_LENGTH = 1000;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final List<String> notices = new ArrayList<>();
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx
        .set(LARGE_MESSAGES, 4).set(BrokerContext.RING_CAPACITY, RING_CAPACITY)
        .set(BrokerContext.MAX_MESSAGE_LENGTH, LONGEST).noticeHandler(notices::add)
        .journal().set(JournalContext.SEGMENT_LENGTH, 1024 * 1024));
    private long lastProcessId = 100;

    @AfterEach
    void shouldHaveMetNoError()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldServeOthersBesideClientsThatOnlyAnnounceMessages()
    {
        final List<Sender> trickling = ofManyProcesses(1000);
        trickling.forEach((sender) -> sender.begin(LONGEST, 1));
        for (int second = 0; second < 11; second++)
        {
            assertStoredAtOnce(LONGEST);
            trickling.forEach((sender) -> sender.advance(1));
            fixture.pass(SECOND_NS);
        }

        trickling.forEach((sender) -> assertEquals(ErrorCode.MESSAGE_UNFINISHED.status(), sender.closeStatus()));
        assertEquals(1, notices.stream().filter((notice) -> notice.startsWith("PG-2010 the parts of")).count());
    }

    @Test
    void shouldLeaveRoomForTheLongestMessageOfAnotherProcess()
    {
        final List<Sender> slow = ofOneProcess(12);
        slow.forEach((sender) -> sender.begin(LONGEST / 2, LONGEST / 2 - 1));

        assertStoredAtOnce(LONGEST);
        assertAllStored(slow);
    }

    @Test
    void shouldNotLetTheBegunMessagesOfAProcessBlockEachOther()
    {
        final List<Sender> longest = ofOneProcess(8);
        longest.forEach((sender) -> sender.begin(LONGEST, LONGEST / 16));
        fixture.runUntilIdle();
        ofOneProcess(16).forEach((sender) -> sender.begin(LONGEST / 4, LONGEST / 4 - 1));
        fixture.runUntilIdle();

        assertAllStored(longest);
    }

    @Test
    void shouldLeaveRoomForShorterMessagesBesideManyProcesses()
    {
        final List<Sender> slow = ofManyProcesses(12);
        slow.forEach((sender) -> sender.begin(LONGEST, LONGEST - 1));

        assertStoredAtOnce(LONGEST / 4);
        assertAllStored(slow);
    }

    @Test
    void shouldNeverLetAMessageOfOnePageWait()
    {
        final List<Sender> slow = ofManyProcesses(200);
        slow.forEach((sender) -> sender.begin(8000, 7999));

        assertStoredAtOnce(4096);
        assertAllStored(slow);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldFinishInterleavedMessagesThatExceedTheBudget(final long seed)
    {
        final Random random = new Random(seed);
        final List<Sender> senders = new ArrayList<>(ofManyProcesses(20));
        senders.addAll(ofOneProcess(10));
        senders.forEach((sender) -> sender.begin(LONGEST - random.nextInt(LONGEST / 2), 1));
        for (int sent = 0; sent < LONGEST; sent += PART_LENGTH)
        {
            senders.forEach((sender) -> sender.advance(PART_LENGTH));
            fixture.runUntilIdle();
        }

        assertAllStored(senders);
    }

    @Test
    void shouldNotLetShorterMessagesStarveALongOne()
    {
        final List<Sender> busy = ofOneProcess(6);
        final Sender longest = new Sender(lastProcessId);
        busy.forEach((sender) -> sender.begin(LONGEST / 4, LONGEST / 4 - 1));
        fixture.runUntilIdle();
        longest.begin(LONGEST, LONGEST);
        assertFalse(longest.isStored());

        for (final Sender sender : busy)
        {
            sender.advance(1);
            sender.begin(LONGEST / 4, LONGEST / 4 - 1);
            fixture.runUntilIdle();
        }
        assertTrue(longest.isStored());
    }

    @Test
    void shouldStoreMessagesWhosePartsKeepArrivingWithLongPauses()
    {
        final List<Sender> slow = ofManyProcesses(8);
        slow.forEach((sender) -> sender.begin(9 * PART_LENGTH, PART_LENGTH));
        for (int i = 0; i < 8; i++)
        {
            fixture.pass(4 * SECOND_NS);
            slow.forEach((sender) -> sender.advance(PART_LENGTH));
        }

        assertAllStored(slow);
    }

    @Test
    void shouldAllowAPauseWithinALongSessionTimeout()
    {
        fixture.close();
        try (BrokerFixture patient =
            new BrokerFixture(FlushMode.SYNC, (ctx) -> ctx.set(BrokerContext.SESSION_TIMEOUT, 60 * SECOND_NS)))
        {
            final TestClient client = new TestClient(patient, Lane.REQUEST);
            client.sessionTimeoutMs = 60_000;
            client.open(Lane.REQUEST);
            client.sendInParts(new byte[2 * PART_LENGTH], PART_LENGTH, 1);
            patient.pass(30 * SECOND_NS);
            client.sendPart(PART_LENGTH, new byte[PART_LENGTH]);

            assertEquals(0, client.offsetOfStored());
        }
    }

    @Test
    void shouldEndOnlyCrawlingHoldersWhileAnotherMessageWaits()
    {
        final List<Sender> holders = ofManyProcesses(3);
        final Sender moving = holders.get(0);
        holders.forEach((sender) -> sender.begin(LONGEST, LONGEST * 7 / 8 + 1));
        fixture.runUntilIdle();
        final Sender waiting = new Sender(++lastProcessId);
        waiting.begin(LONGEST, LONGEST);
        assertFalse(waiting.isStored());
        for (int second = 0; second < 11; second++)
        {
            holders.forEach((sender) -> sender.advance(moving == sender ? PART_LENGTH : 300));
            fixture.pass(SECOND_NS);
        }

        assertTrue(waiting.isStored());
        assertAllStored(List.of(moving));
        assertEquals(ErrorCode.MESSAGE_UNFINISHED.status(), holders.get(1).closeStatus());
        assertEquals(1, notices.stream().filter((notice) -> notice.endsWith("raise " + LARGE_MESSAGES)).count());
    }

    @Test
    void shouldNotHurryOthersWhileAMessageWaitsOnlyForItsProcess()
    {
        final Sender crawling = new Sender(++lastProcessId);
        crawling.begin(LONGEST, LONGEST * 7 / 8);
        final List<Sender> senders = new ArrayList<>(ofOneProcess(2));
        senders.forEach((sender) -> sender.begin(LONGEST, LONGEST / 8));
        senders.add(crawling);
        for (int second = 0; second < 15; second++)
        {
            senders.forEach((sender) -> sender.advance(300));
            fixture.pass(SECOND_NS);
        }

        assertAllStored(senders);
        assertEquals(List.of(), notices.stream().filter((notice) -> notice.contains("parts")).toList());
    }

    @Test
    void shouldReturnTheMemoryOfEndedSessions()
    {
        for (int round = 0; round < 5; round++)
        {
            final List<Sender> lost = ofOneProcess(6);
            lost.forEach((sender) -> sender.begin(LONGEST, LONGEST - 1));
            fixture.runUntilIdle();
            lost.forEach((sender) -> sender.link().close());
            fixture.runUntilIdle();
        }

        assertStoredAtOnce(LONGEST);
    }

    @Test
    void shouldDropTheMessagesOfSessionsThatTheirClientHasReplaced()
    {
        final List<Sender> lost = ofOneProcess(2);
        lost.forEach((sender) -> sender.begin(LONGEST, LONGEST / 2));
        fixture.runUntilIdle();
        final List<Sender> renewed = lost.stream().map((it) -> new Sender(it.processId, it.sessionId)).toList();
        renewed.forEach((sender) -> sender.begin(LONGEST, LONGEST));

        assertAllStored(renewed);
        fixture.pass(SECOND_NS);
        assertEquals(1, notices.stream().filter((notice) -> notice.startsWith("PG-2010 the parts of")).count());
    }

    @Test
    void shouldNotBlameClientsWhileTheRingIsFull()
    {
        final Sender slow = new Sender(1);
        final Sender busy = new Sender(2);
        final int ingress = 0;
        slow.begin(8 * PART_LENGTH, 7 * PART_LENGTH);
        for (int i = 0; i < RING_CAPACITY; i++)
        {
            busy.send(1, 1, "fills the ring");
            fixture.step(ingress);
        }

        slow.advance(PART_LENGTH);
        fixture.stepFor(ingress, 20 * SECOND_NS);

        assertTrue(slow.isStored());
    }

    @Test
    void shouldNotBlameClientsForAPauseOfTheBroker()
    {
        final Sender slow = new Sender(1);
        slow.begin(8 * PART_LENGTH, 3 * PART_LENGTH);
        fixture.runUntilIdle();
        slow.keepAlive();
        fixture.pause(20 * SECOND_NS);

        assertAllStored(List.of(slow));
    }

    @ParameterizedTest
    @ValueSource(ints = {2048, LONGEST})
    void shouldCollectPartsWithoutAllocation(final int length)
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final int ingress = 0;
        final Sender sender = new Sender(1);
        long leastBytes = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++)
        {
            sender.begin(length, length);
            final long before = threads.getCurrentThreadAllocatedBytes();
            fixture.step(ingress);
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            assertTrue(sender.isStored());
        }

        assertEquals(0, leastBytes);
    }

    @Test
    void shouldDeliverTheLongRecordsOfASessionOneAfterTheOther()
    {
        assertStoredAtOnce(LONGEST);
        assertStoredAtOnce(LONGEST);
        final TestClient reader = TestClient.connected(fixture, Lane.DELIVERY);
        reader.pull(1, 0, 0, 4L * LONGEST);
        reader.pull(2, 0, 0, 4L * LONGEST);

        final List<Long> turns = new ArrayList<>();
        for (MutableDirectBuffer frame = reader.reply(); null != frame; frame = reader.reply())
        {
            final long pullId = new RecordPartDecoder().wrapAndApplyHeader(frame, 0, reader.replyHeader()).pullId();
            if (turns.isEmpty() || pullId != turns.get(turns.size() - 1))
            {
                turns.add(pullId);
            }
        }
        assertEquals(List.of(1L, 2L, 1L, 2L), turns);
    }

    @Test
    void shouldCheckEntriesWhoseHeadersSpanPages()
    {
        final int count = 300;
        final int entryLength = BatchEntry.entryLength(16);
        final UnsafeBuffer batch = new UnsafeBuffer(new byte[count * entryLength]);
        IntStream.range(0, count).forEach((i) -> BatchEntry.putHeader(batch, i * entryLength, 0, 0, 16, 0, 0));
        final List<Sender> senders = ofManyProcesses(3);
        senders.get(0).sendBatch(count, batch.byteArray());
        senders.get(1).sendBatch(count - 1, batch.byteArray());
        senders.get(2).sendBatch(count + 1, batch.byteArray());

        assertEquals(0, senders.get(0).offsetOfStored());
        assertEquals(ErrorCode.FRAME_INVALID.status(), senders.get(1).closeStatus());
        assertEquals(ErrorCode.FRAME_INVALID.status(), senders.get(2).closeStatus());
    }

    private void assertStoredAtOnce(final int length)
    {
        fixture.runUntilIdle();
        final Sender other = new Sender(++lastProcessId);
        other.begin(length, length);
        assertTrue(other.isStored());
    }

    private void assertAllStored(final List<Sender> senders)
    {
        senders.forEach((sender) -> sender.advance(LONGEST));
        senders.forEach((sender) -> assertTrue(sender.isStored()));
    }

    private List<Sender> ofManyProcesses(final int count)
    {
        return IntStream.range(0, count).mapToObj((i) -> new Sender(++lastProcessId)).toList();
    }

    private List<Sender> ofOneProcess(final int count)
    {
        lastProcessId++;
        return IntStream.range(0, count).mapToObj((i) -> new Sender(lastProcessId)).toList();
    }

    /** Sends one message at a time, at the pace of the test. */
    private final class Sender extends TestClient
    {
        private int length;
        private int sentLength;

        Sender(final long ofProcessId)
        {
            this(ofProcessId, 0);
        }

        Sender(final long ofProcessId, final long replacedId)
        {
            super(fixture, Lane.REQUEST);
            processId = ofProcessId;
            previousSessionId = replacedId;
            open(Lane.REQUEST);
        }

        void begin(final int messageLength, final int firstLength)
        {
            length = messageLength;
            sentLength = Math.min(firstLength, PART_LENGTH);
            sendClaiming(length, 0, 0, new byte[sentLength]);
            advance(firstLength - sentLength);
        }

        void advance(final int furtherLength)
        {
            final int end = Math.min(length, sentLength + furtherLength);
            while (sentLength < end)
            {
                final byte[] part = new byte[Math.min(PART_LENGTH, end - sentLength)];
                sendPart(sentLength, part);
                sentLength += part.length;
            }
        }

        boolean isStored()
        {
            final MutableDirectBuffer reply = awaitReply();
            return null != reply && SendAckDecoder.TEMPLATE_ID == templateId(reply) && ErrorCode.OK.status() ==
                new SendAckDecoder().wrapAndApplyHeader(reply, 0, replyHeader()).results().next().status();
        }
    }
}
