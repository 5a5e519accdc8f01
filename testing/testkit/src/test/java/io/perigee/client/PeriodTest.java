package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Subscriptions with a start and an end. The parameter of a test says whether they are read in log order. */
class PeriodTest extends SubscriberFixture
{
    private final PerigeeClient client = client();

    PeriodTest()
    {
        broker.admin().createTopic("prices", 1);
        broker.admin().createTopic("noise", 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadEachPeriodOfBatchRecordsAndSingleOnes(final boolean isInLogOrder)
    {
        final List<Instant> times = new ArrayList<>(List.of(now()));
        try (Publisher publisher = other.addPublisher("orders", 0))
        {
            final PublishedTopic prices = publisher.addTopic("prices");
            passMs(100, publisher::poll);
            for (int run = 0; run < 4; run++)
            {
                for (int i = 0; i < 1 + 4 * (run % 2); i++)
                {
                    publisher.offer(message(run + "" + i).topic(3 == i ? prices : null).queueId(i / 4));
                }
                assertTrue(publisher.awaitAnswers(TIMEOUT));
                times.add(now());
            }
        }
        final List<String> all =
            List.of("0:00", "0:10", "0:11", "0:12", "0:13", "1:14", "0:20", "0:30", "0:31", "0:32", "0:33", "1:34");

        for (int from = 0; from < times.size(); from++)
        {
            for (int to = from; to < times.size(); to++)
            {
                final String runs = "0123".substring(from, to);
                final List<String> expected = all.stream().filter((it) -> runs.indexOf(it.charAt(2)) >= 0).toList();
                assertRead(expected, both(isInLogOrder).fromTime(times.get(from)).untilTime(times.get(to)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldIncludeTheMicrosecondOfTheStartAndNotThatOfTheEnd(final boolean isInLogOrder)
    {
        List.of("a", "b", "c").forEach((body) -> storeLater(0, body));
        final List<Instant> times = broker.stored("orders").stream()
            .map((it) -> Instant.EPOCH.plusNanos(it.record().storeTimestampNs())).toList();

        assertRead(List.of("0:b"), both(isInLogOrder).fromTime(times.get(1)).untilTime(times.get(2)));
        assertRead(List.of("0:c"),
            both(isInLogOrder).fromTime(times.get(1).plusNanos(1)).untilTime(times.get(2).plusNanos(1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForAPeriodInTheFuture(final boolean isInLogOrder)
    {
        final Instant start = now().plusSeconds(1);
        open(both(isInLogOrder).fromTime(start).untilTime(start.plusSeconds(2)));
        broker.store(0, "early");
        pollMs(1_500);
        broker.store(0, "a");
        reconnect();
        broker.store(1, "b");
        pollMs(100);
        assertFalse(subscriber.isAtEnd());

        passMs(1_500);
        broker.store(0, "late");
        pollMs(1_100);
        assertEquals(List.of("0:a", "1:b"), messages);
        assertTrue(subscriber.isAtEnd());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndInSilenceWithAWatchList(final boolean isInLogOrder)
    {
        final Subscription subscription = new Subscription().topic("prices").keys("fx.*.USD");
        open((isInLogOrder ? subscription.inLogOrder() : subscription).untilTime(now().plusSeconds(1)));
        broker.store("prices", keyed("fx.EUR.USD"), keyed("fx.EUR.JPY"));
        pollMs(1_200);

        assertEquals(List.of("0:fx.EUR.USD"), messages);
        assertTrue(subscriber.isAtEnd());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadBetweenOffsetsAndWaitForAShortQueue(final boolean isInLogOrder)
    {
        broker.store(0, "a", "b", "c", "d");
        broker.store(1, "e", "f");
        final Subscription subscription = new Subscription().topic("orders").queue(0).queue(1);
        open((isInLogOrder ? subscription.inLogOrder() : subscription).fromOffset(1).untilOffset(3));
        pollMs(200);
        assertFalse(subscriber.isAtEnd());

        broker.store(1, "g", "h");
        pollMs(200);
        assertEquals(List.of("0:b", "0:c", "1:f", "1:g"), messages.stream().sorted().toList());
        assertTrue(subscriber.isAtEnd());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheLatestEndOverSessions(final boolean isInLogOrder)
    {
        broker.store(0, "a", "b");
        open(both(isInLogOrder).untilLatest());
        broker.store(0, "later");
        broker.admin().alterTopic("orders", 8, 8, 6);
        passMs(1_000);
        broker.store(4, "later");
        cutAll();
        pollMs(2_000);

        assertEquals(List.of("0:a", "0:b"), messages);
        assertTrue(subscriber.isAtEnd());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopIfTheBrokerLosesTheEnd(final boolean isInLogOrder)
    {
        broker.store(0, "a");
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store(0, "x".repeat(5_000));
        open(both(isInLogOrder).untilLatest());
        broker.restartFrom(backup);

        assertCode(ErrorCode.PERIOD_INCOMPLETE, () -> pollMs(5_000));
    }

    @Test
    void shouldReadBetweenTheBookmarksOfAnotherSubscriber()
    {
        final List<Bookmark> bookmarks = new ArrayList<>();
        open(new Subscription().topic("noise").inLogOrder());
        for (final String body : List.of("a", "b", "c"))
        {
            pollMs(100);
            bookmarks.add(subscriber.bookmark().forAnyTopics());
            broker.store(0, body);
        }

        assertRead(List.of("0:a"), both(true).until(bookmarks.get(1)));
        assertRead(List.of("0:b"), both(true).from(bookmarks.get(1)).until(bookmarks.get(2)));
        assertRead(List.of("0:c"), both(true).from(subscriber.bookmark()).untilLatest());
        assertRead(List.of(), both(true).from(bookmarks.get(2)).until(bookmarks.get(2)));
        assertCode(ErrorCode.CONFIGURATION_INVALID,
            () -> client.addSubscriber(both(true).from(bookmarks.get(2)).until(bookmarks.get(1))));
        assertCode(ErrorCode.BOOKMARK_OF_OTHER_LOG, () -> open(both(true).until(new Bookmark(7, 1, 64, 0))));
    }

    @Test
    void shouldCommitNothingPastTheEndOfAGroup()
    {
        broker.store("prices", keyed("a"), keyed("b"));
        final Instant end = now();
        broker.store("prices", keyed("b"), keyed("a"));

        assertRead(List.of("0:a"), pricesOfGroup().untilTime(end));
        subscriber.close();
        assertEquals(2, broker.admin().committedOffset("g", "prices", 0));
        assertRead(List.of(), pricesOfGroup().untilTime(end));
        subscriber.close();
        assertRead(List.of("0:a"), pricesOfGroup().untilLatest());
    }

    @Test
    void shouldNotEndInAQueueThatAnotherMemberStillHolds()
    {
        broker.store(0, "a");
        broker.store(1, "b");
        final Subscription period = new Subscription().group("g").topic("orders").untilLatest();
        try (Subscriber holder = other.addSubscriber(period))
        {
            holder.awaitConnected(TIMEOUT);
            passMs(200, () -> holder.poll(collect, 0));
            open(period);
            pollMs(200);

            assertEquals(List.of(), messages);
            assertFalse(subscriber.isAtEnd());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopIfAQueueIsRemovedBeforeItsEnd(final boolean isRecreated)
    {
        open(new Subscription().topic("orders").skipGaps(true).untilOffset(1));
        if (isRecreated)
        {
            broker.admin().deleteTopic("orders");
            broker.admin().createTopic("orders", 2);
        }
        else
        {
            broker.admin().forceAlterTopic("orders", 1, 1, 6);
        }

        assertCode(ErrorCode.PERIOD_INCOMPLETE, () -> pollMs(20_000));
    }

    @Test
    void shouldReadAQueueThatIsAddedBeforeTheEnd()
    {
        open(new Subscription().topic("prices").untilTime(now().plusMillis(200)));
        broker.admin().forceAlterTopic("prices", 2, 2, 6);
        broker.store("prices", message("a").queueId(1));
        pollToEnd();

        assertEquals(List.of("1:a"), messages);
    }

    @Test
    void shouldCloseAMemberThatHasStoppedWithOpenCommits()
    {
        broker.store("prices", keyed("a"));
        open(new Subscription().group("g").topic("prices").topic("orders").untilTime(Instant.MAX));
        pollMs(100);
        broker.admin().deleteTopic("orders");
        assertCode(ErrorCode.PERIOD_INCOMPLETE, () -> passMs(20_000, () ->
        {
            subscriber.commit(0, clock.time() % 2);
            subscriber.poll(collect, 1);
        }));

        assertDoesNotThrow(subscriber::close);
    }

    @Test
    void shouldEndAfterTheLastValues()
    {
        broker.admin().keepLastValues("prices", 9, 99);
        broker.store("prices", keyed("a"), keyed("b"), keyed("a"));

        assertRead(List.of("0:a", "0:b"), new Subscription().topic("prices").conflate().untilLatest());
        broker.store("prices", keyed("c"));
        pollMs(100);
        assertEquals(2, messages.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRefuseOnlyAPeriodThatRetentionHasCut(final boolean isInLogOrder)
    {
        shortenRetention();
        final Instant first = now();
        storeLater(0, "removed");
        for (int i = 0; i < 8; i++)
        {
            broker.store("noise", message("x".repeat(MAX_MESSAGE_LENGTH)));
            passMs(200);
        }
        final Instant second = now();
        storeLater(0, "kept");

        for (int start = 0; start < 2; start++)
        {
            final String text = assertCode(ErrorCode.PERIOD_INCOMPLETE,
                () -> open(both(isInLogOrder).fromTime(first).untilLatest())).getMessage();
            assertRead(List.of("0:kept"), both(isInLogOrder).fromTime(second).untilLatest());
            assertRead(List.of("0:kept"), both(isInLogOrder).untilLatest()
                .fromTime(Instant.parse(text.substring(text.lastIndexOf(' ') + 1))));
            assertRead(List.of("0:kept"), both(isInLogOrder).untilLatest());
            shortenRetention();
        }
        assertCode(ErrorCode.PERIOD_INCOMPLETE,
            () -> assertRead(List.of(), queue0().group("g").fromTime(first).untilLatest()));
        assertRead(List.of("0:kept"), queue0().group("h").fromTime(second).untilLatest());
        open(queue0().fromTime(first).listener(new SubscriptionListener()
        {
            @Override
            public void onOffsetMoved(
                final String topic, final int queueId, final long from, final long to, final ErrorCode code)
            {
                events.add(from + " " + to + " " + code);
            }
        }));
        assertEquals(List.of("-1 1 OFFSET_TOO_SMALL"), events);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.5, 1, 1_000})
    void shouldKeepTheStoredSpacingAndItsSessionThroughALongPause(final double speed)
    {
        for (final int pauseMs : List.of(0, 40, 30_000, 7))
        {
            passMs(pauseMs);
            broker.store(0, "m");
        }
        open(both(true).speed(speed).untilLatest());
        final List<Double> offsetsNs = new ArrayList<>();
        final int linkCount = links.size();
        while (!subscriber.isAtEnd())
        {
            subscriber.poll((message) ->
                offsetsNs.add(simulation.nowNs() - (message.storeTimestampNs() % 1_000_000_000_000L) / speed), 9);
            passMs(Math.clamp(NANOSECONDS.toMillis(subscriber.dueInNs()), 1, 500));
        }

        assertEquals(linkCount, links.size());
        final double halfMsNs = MILLISECONDS.toNanos(1) / 2.0;
        IntStream.range(0, 4).forEach((i) -> assertEquals(halfMsNs, offsetsNs.get(i) - offsetsNs.get(0), halfMsNs + 1));
    }

    @Test
    void shouldRefuseEndsThatDoNotFitTheStart()
    {
        final Instant time = now();
        for (final Subscription refused : List.of(both(false).fromTime(time).untilTime(time.minusNanos(1)),
            queue0().fromOffset(3).untilOffset(2), both(false).untilOffset(2), queue0().untilOffset(2).untilLatest(),
            queue0().fromLastValues().untilTime(time), queue0().fromLatest().topic("a").fromTime(time).inLogOrder(),
            queue0().group("g").speed(1)))
        {
            assertCode(ErrorCode.CONFIGURATION_INVALID, () -> client.addSubscriber(refused));
        }
        List.of(0.0, -1.0, Double.NaN)
            .forEach((speed) -> assertCode(ErrorCode.CONFIGURATION_INVALID, () -> queue0().speed(speed)));
        broker.store(0, "a");
        open(both(true).fromTime(Instant.MIN).untilTime(Instant.MAX));
        pollMs(50);
        assertEquals(List.of("0:a"), messages);
        assertFalse(subscriber.isAtEnd());
    }

    private void assertRead(final List<String> expected, final Subscription period)
    {
        open(period);
        pollToEnd();
        pollMs(10);
        assertEquals(period.isInLogOrder() ? expected : expected.stream().sorted().toList(),
            period.isInLogOrder() ? messages : messages.stream().sorted().toList());
    }

    private void pollToEnd()
    {
        for (int i = 0; i < 500 && !subscriber.isAtEnd(); i++)
        {
            subscriber.poll(collect, 2);
            passMs(1);
        }
        assertTrue(subscriber.isAtEnd(), messages::toString);
    }

    private void open(final Subscription subscription)
    {
        if (null != subscriber)
        {
            subscriber.closeNow();
        }
        messages.clear();
        subscriber = client.addSubscriber(subscription);
        subscriber.awaitConnected(TIMEOUT);
    }

    /** A time between the messages that are stored before and after the call. */
    private Instant now()
    {
        passMs(3);
        final Instant time = Instant.ofEpochMilli(clock.time());
        passMs(3);

        return time;
    }

    private void storeLater(final int queueId, final String body)
    {
        passMs(3);
        broker.store(queueId, body);
    }

    private void shortenRetention()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.CHECKPOINT_INTERVAL, MILLISECONDS.toNanos(50)).journal()
            .set(JournalContext.RETENTION_LENGTH, 4L * MAX_MESSAGE_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, MILLISECONDS.toNanos(10)));
    }

    private static Subscription both(final boolean isInLogOrder)
    {
        final Subscription subscription = new Subscription().topic("orders").topic("prices");
        return isInLogOrder ? subscription.inLogOrder() : subscription;
    }

    private static Subscription pricesOfGroup()
    {
        return new Subscription().group("g").commitsDelivered(true).topic("prices").keys("a");
    }

    private static OutgoingMessage keyed(final String key)
    {
        return message(key).keys(bytes(key), 0, key.length());
    }

    private static OutgoingMessage message(final String body)
    {
        return new OutgoingMessage().queueId(0).body(bytes(body), 0, body.length());
    }
}
