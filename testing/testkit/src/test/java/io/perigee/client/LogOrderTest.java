package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import io.perigee.protocol.PullEndEncoder;
import io.perigee.protocol.PullLogEncoder;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LogOrderTest extends SubscriberFixture
{
    private static final String LONGEST = "x".repeat(MAX_MESSAGE_LENGTH);

    private final Admin admin = broker.admin();
    private PerigeeClient client;

    LogOrderTest()
    {
        admin.createTopic("prices", 1);
        admin.createTopic("noise", 1);
    }

    @Test
    void shouldGiveTheSameSequenceLiveAndFromEachBookmark()
    {
        connect(both());
        final List<String> expected = sendMixedRuns();
        final List<Bookmark> bookmarks = new ArrayList<>();
        passMs(200, () -> subscriber.poll((message) ->
        {
            collect.onMessage(message);
            bookmarks.add(subscriber.bookmark());
        }, 3));
        assertEquals(expected, messages);
        assertEquals(0, subscriber.lagBytes());
        assertTrue(bookmarks.get(1).position() - bookmarks.get(0).position() < RecordLayout.HEADER_LENGTH, "no batch");

        broker.restart((ctx) -> ctx.set(BrokerContext.HOT_TAIL_LENGTH, 0L));
        assertEquals(expected, read(both()));
        for (int i = 0; i < bookmarks.size(); i++)
        {
            assertEquals(expected.subList(i + 1, expected.size()), read(both().from(bookmarks.get(i))));
        }
    }

    @Test
    void shouldDeliverLargeAndDelayedMessagesWhereTheyEnterTheirQueues()
    {
        broker.store("prices", message("late").delayMs(2_000));
        broker.store(1, "a", LONGEST, LONGEST, "b");
        passMs(2_500);
        broker.store(2, "c");

        connect(both().creditBytes(1));
        pollMs(500);
        assertEquals(List.of("1:a", "1:" + LONGEST, "1:" + LONGEST, "1:b", "0:late", "2:c"), messages);
    }

    @Test
    void shouldSelectQueuesAndTagsFromTheLatestMessage()
    {
        broker.store(1, "old");
        connect(new Subscription().topic("orders").queue(1).topic("prices").tags("fx").inLogOrder().fromLatest());
        broker.store(0, "other queue");
        broker.store("prices", message("other tag").tag("eq"), message("a").tag("fx"));
        broker.store(1, "b");
        pollMs(50);

        assertEquals(List.of("0:a", "1:b"), messages);
    }

    @Test
    void shouldRepeatAPullThatANewerBrokerRefusesWithAnUnknownCode()
    {
        broker.store(0, "a");
        edit(PullLogEncoder.TEMPLATE_ID, 1, (frame) -> new PullLogEncoder().wrap(frame, 0).position(-9));
        edit(PullEndEncoder.TEMPLATE_ID, 1, (frame) -> new PullEndEncoder().wrap(frame, 0).status(9999));
        connect(both());
        pollMs(50);

        assertEquals(List.of("0:a"), messages);
        assertEquals(2, sent(PullLogEncoder.TEMPLATE_ID).count());
    }

    @Test
    void shouldKeepTheBookmarkBeforeAMessageWhoseHandlerThrows()
    {
        final List<String> expected = sendMixedRuns();
        connect(both());
        assertEquals(2, subscriber.poll(collect, 2));
        final UnsafeBuffer before = new UnsafeBuffer(new byte[Bookmark.LENGTH]);
        assertTrue(subscriber.putBookmark(before, 0));

        assertThrows(IllegalStateException.class, () -> subscriber.poll((message) -> subscriber.close(), 9));
        assertEquals(Bookmark.decode(before, 0), subscriber.bookmark());
        assertEquals(1, subscriber.poll(collect, 1));
        reconnect();
        assertEquals(expected, messages);
    }

    @Test
    void shouldStopOnlyWhereRetentionHasRemovedAnUnreadMessage()
    {
        shortenRetention();
        broker.store(0, "a");
        read(both());
        final Bookmark beforeB = subscriber.bookmark();
        broker.store(3, "b");
        pollMs(50);
        final Bookmark afterB = subscriber.bookmark();
        flood();
        final Bookmark moved = subscriber.bookmark();
        broker.store(0, "c");
        assertEquals(List.of("0:c"), read(both().from(afterB)));
        assertStops(ErrorCode.BOOKMARK_EXPIRED, both().from(beforeB));

        shortenRetention();
        assertEquals(List.of("0:c"), read(both().from(moved)));
        assertStops(ErrorCode.BOOKMARK_EXPIRED, both().from(beforeB));
    }

    @Test
    void shouldKeepABookmarkAtTheStartOfTheLogWhileOtherTopicsExpire()
    {
        read(both());
        final Bookmark start = new Bookmark(subscriber.bookmark().logId(), 0, 0, 0);
        shortenRetention();
        flood();
        broker.store(0, "a");
        shortenRetention();
        assertEquals(List.of("0:a"), read(both().from(start)));
    }

    @Test
    void shouldNotAcceptALostBookmarkOnceRetentionHasPassedIt()
    {
        shortenRetention();
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store(0, "lost");
        read(both());
        final Bookmark lost = subscriber.bookmark();
        broker.restartFrom(backup);
        read(both());
        flood();
        assertStops(ErrorCode.BOOKMARK_EXPIRED, both().from(lost));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void shouldStopAfterALostTail(final int newCount)
    {
        broker.store(0, "a");
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store(0, "b", "c", "d", "e");
        read(both());
        broker.restartFrom(backup);
        broker.store(0, Collections.nCopies(newCount, "a longer one").toArray(String[]::new));

        assertStops(ErrorCode.BOOKMARK_LOST);
        assertEquals(5, messages.size());
    }

    @Test
    void shouldContinueIfOnlyOtherTopicsHaveLostTheirTail()
    {
        broker.store(0, "a");
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store("noise", message("x".repeat(999)), message("y"));
        read(both());
        pollMs(200);
        broker.restartFrom(backup);
        broker.store(0, "b");
        reconnect();

        assertEquals(List.of("0:a", "0:b"), messages);
    }

    @Test
    void shouldStopAtDamageAfterTheMessagesBeforeIt()
    {
        broker.store(0, "a", "damaged", "b", "c");
        final long intactPosition = broker.stored("orders").get(2).record().position();
        final long intactTerm = broker.stored("orders").get(2).record().term();
        final long position = broker.stored("orders").get(1).record().position();
        broker.restart((ctx) -> ctx.errorHandler((ex) -> {}));
        broker.disk.files().stream().filter((file) -> file.endsWith(DirectoryLayout.WINDOW_FILE) ||
            file.endsWith(DirectoryLayout.COMMIT_LOG + "/00000000000000000000"))
            .forEach((file) -> broker.disk.flipBit(file, position + RecordLayout.TOPIC_ID_OFFSET, 4));

        assertStops(ErrorCode.LOG_DAMAGED, both());
        assertEquals(List.of("0:a"), messages);
        assertTrue(subscriber.faultDetail().contains("position " + position + " in commitlog/"));

        connect(both().from(new Bookmark(subscriber.bookmark().logId(), intactTerm, intactPosition, 0)));
        pollMs(200);
        assertEquals(List.of("0:a", "0:c"), messages);
    }

    @Test
    void shouldStopAtADeletedOrRecreatedTopic()
    {
        connect(both());
        final Bookmark start = subscriber.bookmark();
        broker.store("prices", message("old"));
        admin.deleteTopic("prices");
        assertStops(ErrorCode.TOPIC_DELETED);
        assertStops(ErrorCode.TOPIC_DELETED, both().from(start));

        admin.createTopic("prices", 1);
        broker.store("prices", message("new"));
        assertStops(ErrorCode.TOPIC_DELETED, both().from(start));
        assertEquals(List.of("0:new"), read(both().from(start.forAnyTopics())));
    }

    @Test
    void shouldReadNothingUntilAllTopicsExist()
    {
        broker.store(0, "a");
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> connect(both().topic("late")));
        pollMs(500);
        assertEquals(List.of(), messages);

        admin.createTopic("late", 1);
        pollMs(1_500);
        assertEquals(List.of("0:a"), messages);
    }

    @Test
    void shouldRefuseForeignBookmarksAndSeveralBrokers()
    {
        connect(both());
        final Bookmark own = subscriber.bookmark();
        assertStops(ErrorCode.BOOKMARK_INVALID, both().from(new Bookmark(own.logId(), 0, 8, 0)));
        assertStops(ErrorCode.BOOKMARK_LOST, both().from(new Bookmark(own.logId(), 1, Long.MAX_VALUE, 0)));

        new Server(1).admin().createTopic("prices", 1);
        assertStops(ErrorCode.BROKER_NOT_NAMED, both());
        assertStops(ErrorCode.BOOKMARK_OF_OTHER_LOG, both().broker("b1").from(own));
        connect(both().broker("b0").from(own));
    }

    @Test
    void shouldStopAtAMessageAboveTheLimitOfTheClient()
    {
        context.maxMessageLengthBytes(1024);
        broker.store(0, "a", LONGEST, "b");
        assertStops(ErrorCode.MESSAGE_TOO_LARGE, both());
        assertEquals(List.of("0:a"), messages);
    }

    @Test
    void shouldRefuseOptionsOfSingleQueues()
    {
        final Subscription tooMany = both();
        IntStream.range(1, FilterLimits.MAX_LOG_ORDER_TOPICS).forEach((i) -> tooMany.topic("t" + i));
        for (final Subscription refused : List.of(both().group("g"), both().conflate(), both().sql("a = 1"),
            both().returnsCredit(true), tooMany))
        {
            assertCode(ErrorCode.CONFIGURATION_INVALID, () -> subscribe(refused));
        }
    }

    @Test
    void shouldRefuseToWatchKeys()
    {
        subscribe(both());

        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> subscriber.watch("a", "key"));
        assertCode(ErrorCode.CONFIGURATION_INVALID, () -> subscriber.unwatch("a", "key"));
    }

    @Test
    void shouldReportReadersAndTheirLag()
    {
        connect(both().creditBytes(1));
        broker.store(0, "a", LONGEST);
        passMs(100);
        assertEquals(1, admin.describeReplica().storage().logOrderReaders());
        assertTrue(admin.describeReplica().storage().logOrderLagBytes() > MAX_MESSAGE_LENGTH);

        subscriber.close();
        passMs(200);
        assertEquals(0, admin.describeReplica().storage().logOrderReaders());
        assertEquals(0, admin.describeReplica().storage().logOrderLagBytes());
    }

    @Test
    void shouldCountEachSentMessageOnceForItsTopic()
    {
        final List<String> expected = new ArrayList<>(sendMixedRuns());
        broker.store(1, LONGEST);
        expected.add("1:" + LONGEST);
        connect(both());
        pollMs(500);

        assertEquals(expected, messages);
        final Map<String, Long> counts = new HashMap<>();
        broker.broker().monitor().sentMessages((group, topic, queueId, count) -> counts.merge(topic, count, Long::sum));
        assertEquals(List.of(17L, 7L, 0L), Stream.of("orders", "prices", "noise").map(counts::get).toList());
    }

    @Test
    void shouldMoveTheBookmarkPastABatchRecordOfOtherTopics()
    {
        broker.store(0, "a");
        connect(both());
        try (Publisher publisher = other.addPublisher("noise", 0))
        {
            passMs(100, publisher::poll);
            IntStream.range(0, 5).forEach((i) -> assertTrue(publisher.offer(message("n" + i)) > 0));
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
        pollMs(200);
        final Bookmark moved = subscriber.bookmark();
        assertTrue(moved.position() >= broker.stored("noise").getLast().record().position());

        broker.store(0, "b");
        assertEquals(List.of("0:b"), read(both().from(moved)));
        assertEquals(List.of("0:b"), read(both().topic("noise").from(moved.forAnyTopics())));
    }

    @Test
    void shouldNotSkipTheMessagesOfABlockThatIsNotValid()
    {
        edit(BlockPartEncoder.TEMPLATE_ID, 1, (frame) -> frame.putLong(
            BlockPartEncoder.BLOCK_LENGTH + BlockPartEncoder.sliceHeaderLength() + BlockLayout.START_OFFSET, -1));
        connect(both());
        broker.store(0, "a");
        pollMs(10);
        assertEquals(List.of(), messages);
        broker.store(0, "b");
        pollMs(3_000);

        assertEquals(List.of("0:a", "0:b"), messages);
    }

    @Override
    void connect(final Subscription subscription)
    {
        subscribe(subscription);
        subscriber.awaitConnected(TIMEOUT);
        passMs(10);
    }

    private void shortenRetention()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, MILLISECONDS.toNanos(50)).journal()
            .set(JournalContext.RETENTION_LENGTH, 4L * MAX_MESSAGE_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, MILLISECONDS.toNanos(10)));
    }

    private void flood()
    {
        for (int i = 0; i < 8; i++)
        {
            broker.store("noise", message(LONGEST));
            pollMs(200);
        }
    }

    private void subscribe(final Subscription subscription)
    {
        client = null == client ? client() : client;
        subscriber = client.addSubscriber(subscription);
    }

    /** Batch records of one queue, then with several topics and queues. Returns the wanted messages. */
    private List<String> sendMixedRuns()
    {
        final List<String> wanted = new ArrayList<>();
        try (Publisher publisher = other.addPublisher("orders", 0))
        {
            final List<PublishedTopic> topics =
                List.of(publisher.topic(), publisher.addTopic("prices"), publisher.addTopic("noise"));
            passMs(100, publisher::poll);
            for (int i = 0; i < 30; i++)
            {
                final int topic = i < 10 ? 0 : i % 3;
                final int queueId = 0 == topic ? i / 10 : 0;
                assertTrue(publisher.offer(message("m" + i).topic(topics.get(topic)).queueId(queueId)) > 0);
                wanted.addAll(2 == topic ? List.of() : List.of(queueId + ":m" + i));
                assertTrue(14 != i % 15 || publisher.awaitAnswers(TIMEOUT));
            }
        }
        return wanted;
    }

    private List<String> read(final Subscription subscription)
    {
        CloseHelper.close(subscriber);
        messages.clear();
        connect(subscription);
        pollMs(50);
        return messages;
    }

    private void assertStops(final ErrorCode code, final Subscription subscription)
    {
        subscribe(subscription);
        assertStops(code);
    }

    private void assertStops(final ErrorCode code)
    {
        assertCode(code, () -> pollMs(3_000));
        assertCode(code, () -> subscriber.poll(collect, 1));
        assertCode(code, () -> subscriber.awaitConnected(TIMEOUT));
        assertEquals(code, subscriber.fault());
    }

    private static Subscription both()
    {
        return new Subscription().topic("orders").topic("prices").inLogOrder();
    }

    private static OutgoingMessage message(final String body)
    {
        return new OutgoingMessage().queueId(0).body(bytes(body), 0, body.length());
    }
}
