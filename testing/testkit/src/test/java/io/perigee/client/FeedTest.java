package io.perigee.client;

import io.perigee.broker.request.Server;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedState;
import io.perigee.protocol.Permission;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Feeds at single brokers. {@link FeedFailoverTest} has replicas, and instances that are killed or paused. */
class FeedTest extends ClientFixture
{
    private static final String NAME = "xnas";

    private final PerigeeClient client = PerigeeClient.connect(context.maxInFlight(32));
    private final OutgoingMessage message = new OutgoingMessage();

    @Test
    void shouldContinueAfterTheLastStoredPosition()
    {
        try (Feed feed = start(0))
        {
            offer(feed, 1, 2, 3, 7, 8, Long.MAX_VALUE - 3);
            assertEquals(Long.MAX_VALUE - 3, feed.awaitPosition(TIMEOUT));
        }

        try (Feed feed = start(Long.MAX_VALUE - 3))
        {
            offer(feed, Long.MAX_VALUE - 2, Long.MAX_VALUE - 1, Long.MAX_VALUE);
        }

        start(Long.MAX_VALUE).close();
        assertStored(1, 2, 3, 7, 8, Long.MAX_VALUE - 3, Long.MAX_VALUE - 2, Long.MAX_VALUE - 1, Long.MAX_VALUE);
    }

    @Test
    void shouldStoreSendsWithGapsInOneRecord()
    {
        try (Feed feed = start(0))
        {
            offer(feed, 10, 20, 21, 22, 1_000_000);
        }

        final List<StoredMessage> stored = broker.stored("orders");
        assertTrue(stored.getLast().record().position() - stored.getFirst().record().position() < 100);
        broker.restart((_) -> {});
        start(1_000_000).close();
    }

    @Test
    void shouldLeaveOutRepeats()
    {
        try (Feed feed = start(0))
        {
            offer(feed, 1, 2, 2, 3);
        }

        try (Feed feed = start(3))
        {
            offer(feed, 1, 2, 3, 4, 4, 5);
        }

        assertStored(1, 2, 3, 4, 5);
    }

    @Test
    void shouldRefuseAPositionThatGoesBack()
    {
        try (Feed feed = start(0))
        {
            assertCode(ErrorCode.FEED_POSITION_INVALID, () -> offer(feed, 0));
            offer(feed, 10);
            assertTrue(assertCode(ErrorCode.FEED_POSITION_INVALID, () -> offer(feed, 9)).getMessage()
                .endsWith("feed 'xnas' was offered 9 after 10"));
            offer(feed, 11);
        }

        assertStored(10, 11);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 9_000})
    void shouldGiveABatchOnePosition(final int length)
    {
        final MessageBatch batch = new MessageBatch(32 * 1024);
        IntStream.range(0, 3).forEach((_) -> batch.add(message.body(new UnsafeBuffer(new byte[length]), 0, length)));
        try (Feed feed = start(0))
        {
            feed.offerBatch(5, feed.topic(), 1, batch);
            offer(feed, 6);
            feed.offerBatch(7, feed.topic(), 1, batch);
        }

        broker.restart((_) -> {});
        start(7).close();
        assertEquals(7, broker.stored("orders").size());
    }

    @Test
    void shouldWaitInAnOfferInsteadOfLeavingItOut()
    {
        final long[] positions = LongStream.rangeClosed(1, 200).toArray();
        try (Feed feed = client.addFeed(NAME, "orders"))
        {
            offer(feed, positions);
        }

        assertStored(positions);
    }

    @Test
    void shouldLetNoMessageOvertakeARefusedOne()
    {
        try (Admin admin = broker.admin(); Feed feed = start(0))
        {
            admin.createTopic("trades", 1);
            final PublishedTopic trades = feed.addTopic("trades");
            admin.alterTopic("trades", 1, 1, Permission.READ);
            feed.awaitPosition(TIMEOUT);
            passMs(20, feed::poll);

            offer(feed, 1);
            feed.offer(2, new OutgoingMessage().topic(trades).body(bytes("2"), 0, 1));
            offer(feed, 3, 4);
            assertCode(ErrorCode.TOPIC_NOT_WRITABLE, () -> feed.awaitPosition(Duration.ofSeconds(1)));
            assertEquals(1, feed.position());
            assertStored(1);

            admin.alterTopic("trades", 1, 1, Permission.READ_WRITE);
            assertEquals(4, feed.awaitPosition(TIMEOUT));
            assertEquals(ErrorCode.OK, feed.fault());
        }

        assertStored(1, 3, 4);
        assertEquals(1, broker.stored("trades").size());
        assertEquals(List.of("open 1 0", "closed 1 4"), statuses());
    }

    @Test
    void shouldStopAtAMessageThatIsRefusedForGood()
    {
        try (Admin admin = broker.admin(); Feed feed = start(0))
        {
            admin.keepLastValues("orders", 10, 100);
            feed.offer(1, new OutgoingMessage().keys(bytes("k"), 0, 1).body(bytes("1"), 0, 1));
            offer(feed, 2);
            feed.offer(3, new OutgoingMessage().keys(bytes("k"), 0, 1).body(bytes("3"), 0, 1));

            assertTrue(assertCode(ErrorCode.KEY_MISSING, () -> feed.awaitPosition(TIMEOUT)).getMessage()
                .endsWith("a message after position 1 of feed 'xnas'"));
            assertCode(ErrorCode.KEY_MISSING, () -> offer(feed, 4));
        }

        assertStored(1);
        passMs(5_500);
        assertEquals(List.of("open 1 0", "lost 1 1"), statuses());
        start(1).close();
    }

    @Test
    void shouldReportAtTheCloseWhatWasNotStored()
    {
        final Feed feed = start(0);
        try (Admin admin = broker.admin())
        {
            admin.drainBroker();
        }
        offer(feed, 1);

        assertCode(ErrorCode.OUTCOME_UNKNOWN, feed::close);
        assertEquals(0, feed.position());
    }

    @Test
    void shouldFenceTheFormerInstance()
    {
        final Feed former = start(0);
        offer(former, 1);
        former.awaitPosition(TIMEOUT);

        try (Feed successor = start(1))
        {
            former.tryOffer(2, message.body(bytes("99"), 0, 2));
            assertCode(ErrorCode.PRODUCER_REPLACED, () -> former.awaitPosition(TIMEOUT));
            assertEquals(ErrorCode.PRODUCER_REPLACED, former.fault());
            offer(successor, 2);
        }

        assertStored(1, 2);
        assertEquals(List.of("open 1 0", "lost 1 1", "open 2 1", "closed 2 2"), statuses());
    }

    @Test
    void shouldTellAnIdleInstanceThatItIsFenced()
    {
        final Feed former = start(0);
        start(0).close();

        assertCode(ErrorCode.PRODUCER_REPLACED, () -> passMs(500, former::poll));
    }

    @Test
    void shouldNotFenceForAMissingTopicOrAnInvalidName()
    {
        try (Feed running = start(0))
        {
            assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> client.addFeed(NAME, "odrers", "b0").awaitPosition(TIMEOUT));
            assertCode(ErrorCode.FEED_NAME_INVALID, () -> client.addFeed("a b", "orders").awaitPosition(TIMEOUT));
            assertCode(ErrorCode.FEED_NAME_INVALID, () -> client.addFeed("", "orders"));
            offer(running, 1);
        }

        assertStored(1);
    }

    @Test
    void shouldRepeatItsSendsAfterALostSessionWithoutAStatus()
    {
        try (Feed feed = start(0))
        {
            offer(feed, 1, 2);
            passMs(50);
            cutAll();
            offer(feed, 3);
            assertEquals(3, feed.awaitPosition(TIMEOUT));
            passMs(12_000, feed::poll);
        }

        assertStored(1, 2, 3);
        assertEquals(List.of("open 1 0", "closed 1 3"), statuses());
    }

    @Test
    void shouldBeLostAfterTheSessionTimeoutAndOpenAgainWhenItPolls()
    {
        try (Feed feed = start(0))
        {
            passMs(4_500);
            assertEquals(List.of("open 1 0"), statuses());
            passMs(1_000);
            assertEquals(List.of("open 1 0", "lost 1 0"), statuses());
            offer(feed, 1);
        }

        assertEquals(List.of("open 1 0", "lost 1 0", "open 1 0", "closed 1 1"), statuses());
    }

    @Test
    void shouldLoseAFeedThatDoesNotReturnAfterARestart()
    {
        start(0);
        broker.restart((_) -> {});
        passMs(10_000);

        assertEquals(List.of("open 1 0", "lost 1 0"), statuses());
    }

    @Test
    void shouldGiveAReaderThatStartsFirstTheStatusesBetweenTheMessages()
    {
        final List<String> events = new ArrayList<>();
        try (Subscriber reader =
            other.addSubscriber(new Subscription().topic("orders").topic(FeedStatus.TOPIC).inLogOrder()))
        {
            reader.awaitConnected(TIMEOUT);
            broker.store(0, "plain");
            try (Feed feed = start(0))
            {
                offer(feed, 1, 2);
            }
            passMs(100, () -> reader.poll((record) -> events.add(null == FeedStatus.of(record) ?
                body(record) + " of " + FeedStatus.epochOf(record) : text(FeedStatus.of(record))), 9));
        }

        assertEquals(List.of("plain of 0", "open 1 0", "1 of 1", "2 of 1", "closed 1 2"), events);
    }

    @Test
    void shouldGiveALateReaderThePresentState()
    {
        start(0).close();
        client.addFeed("xlon", "orders").awaitPosition(TIMEOUT);
        final Map<String, FeedState> states = new TreeMap<>();
        try (Subscriber reader = other.addSubscriber(new Subscription().topic(FeedStatus.TOPIC).fromLastValues()))
        {
            passMs(200, () -> reader.poll(
                (record) -> assertNull(states.put(FeedStatus.of(record).name(), FeedStatus.of(record).state())), 9));
        }

        assertEquals(Map.of("xlon", FeedState.OPEN, NAME, FeedState.CLOSED), states);
    }

    @Test
    void shouldStopAfterARestoreToBeforeItsLastMessage()
    {
        final Feed feed = start(0);
        offer(feed, 1);
        feed.awaitPosition(TIMEOUT);
        final SimulatedStorageIo backup = broker.disk.copy();
        offer(feed, 2);
        feed.awaitPosition(TIMEOUT);
        broker.restartFrom(backup);

        assertCode(ErrorCode.FEED_POSITION_LOST, () -> offer(feed, LongStream.range(3, 100_000).toArray()));
        start(1).close();
        assertStored(1);
    }

    @Test
    void shouldStopIfATopicOfItsUnansweredSendsIsRecreated()
    {
        final Feed feed = start(0);
        try (Admin admin = broker.admin())
        {
            admin.deleteTopic("orders");
            admin.createTopic("orders", 1);
        }
        feed.tryOffer(1, message.body(bytes("1"), 0, 1));

        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> passMs(500, feed::poll));
        start(0).close();
    }

    @Test
    void shouldNeedTheNameOfItsBrokerIfThereAreSeveral()
    {
        final Server second = new Server(1);
        assertCode(ErrorCode.FEED_BROKER_NOT_NAMED, () -> client.addFeed(NAME, "orders").awaitPosition(TIMEOUT));

        try (Feed atFirst = client.addFeed(NAME, "orders", "b0"); Feed atSecond = client.addFeed(NAME, "orders", "b1"))
        {
            offer(atFirst, 1, 2);
            offer(atSecond, 1);
            assertEquals(2, atFirst.awaitPosition(TIMEOUT));
            assertEquals(1, atSecond.awaitPosition(TIMEOUT));
        }
        assertEquals(1, second.stored("orders").size());
    }

    @Test
    void shouldDeleteANameThatIsNotOpen()
    {
        try (Admin admin = broker.admin())
        {
            try (Feed feed = start(0))
            {
                offer(feed, 5);
                assertCode(ErrorCode.FEED_IN_USE, () -> admin.deleteFeed(NAME));
            }
            passMs(10);
            assertEquals(List.of("closed 1 5"), admin.listFeeds().stream().map(FeedTest::text).toList());
            admin.deleteFeed(NAME);

            assertEquals(List.of(), admin.listFeeds());
            assertNull(admin.lastValue(FeedStatus.TOPIC, NAME));
            assertCode(ErrorCode.FEED_NOT_FOUND, () -> admin.deleteFeed(NAME));
        }

        start(0).close();
        assertEquals(List.of("open 1 0", "closed 1 5", "deleted 1 5", "open 2 0", "closed 2 0"), statuses());
    }

    @Test
    void shouldLetOnlyTheBrokerWriteTheStatuses()
    {
        try (Admin admin = broker.admin(); Publisher forger = client.addPublisher(FeedStatus.TOPIC, 0))
        {
            forger.awaitConnected(TIMEOUT);
            forger.offer(message.keys(bytes(NAME), 0, NAME.length()).body(bytes("open"), 0, 4));
            assertFalse(forger.awaitAnswers(TIMEOUT));
            assertEquals(ErrorCode.FEED_TOPIC_RESERVED, forger.fault());
            assertCode(ErrorCode.FEED_TOPIC_RESERVED, () -> admin.deleteTopic(FeedStatus.TOPIC));
            assertCode(ErrorCode.FEED_TOPIC_RESERVED, () -> admin.alterTopic(FeedStatus.TOPIC, 2, 2, -1));
            assertCode(ErrorCode.FEED_TOPIC_RESERVED, () -> admin.keepLastValues(FeedStatus.TOPIC, 0, 0));
        }
    }

    @Test
    void shouldRefuseADelayedMessage()
    {
        try (Feed feed = start(0))
        {
            assertThrows(IllegalArgumentException.class, () -> feed.offer(1, message.delayMs(1)));
        }
    }

    private Feed start(final long expectedPosition)
    {
        final Feed feed = client.addFeed(NAME, "orders");
        assertEquals(expectedPosition, feed.awaitPosition(TIMEOUT));
        return feed;
    }

    private static void offer(final Feed feed, final long... positions)
    {
        for (final long position : positions)
        {
            final UnsafeBuffer body = bytes(Long.toString(position));
            feed.offer(position, body, 0, body.capacity());
        }
    }

    private void assertStored(final long... positions)
    {
        assertEquals(LongStream.of(positions).mapToObj(Long::toString).toList(),
            broker.stored("orders").stream().map((stored) -> body(stored.record())).toList());
    }

    private List<String> statuses()
    {
        return broker.stored(FeedStatus.TOPIC).stream().map((stored) -> text(FeedStatus.of(stored.record()))).toList();
    }

    private static String text(final FeedStatus status)
    {
        return status.state().label() + " " + status.epoch() + " " + status.position();
    }
}
