package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.GroupJoinEncoder;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.RecordsEncoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SubscriberFilterTest extends SubscriberFixture
{
    @Test
    void shouldFilterBatchRecordsLongMessagesAndNewMessages()
    {
        storeRun(3_000);
        broker.store("orders", numbered(7, "y".repeat(5_000)), numbered(8, "z".repeat(5_000)), numbered(7, "a"));
        connect(queue0().sql("n % 1000 = 7"));
        pollMs(50);
        broker.store("orders", numbered(1, "b"), numbered(7, "c"));
        pollMs(20);

        assertEquals(List.of("0:7", "0:1007", "0:2007", "0:" + "y".repeat(5_000), "0:a", "0:c"), messages);
    }

    @Test
    void shouldPassEachMatchOfManyTurnsOnce()
    {
        storeRun(5_000);
        connect(queue0().sql("n <> 17"));
        pollMs(1_000);

        assertEquals(IntStream.range(0, 5_000).filter((n) -> 17 != n).mapToObj((n) -> "0:" + n).toList(), messages);
    }

    @Test
    void shouldApplyTagsAndAFilterOfManyFramesToTheirTopicOnly()
    {
        broker.admin().createTopic("other", 1);
        broker.store("other", numbered(1, "plain"));
        broker.store("orders", tagged("A", 1), tagged("B", 2), tagged("A", 2), tagged("A", 3));
        final String even = IntStream.range(0, 2_000).mapToObj((i) -> "'" + 2 * i + "'")
            .collect(Collectors.joining(","));

        connect(new Subscription().topic("other").topic("orders").tags("A").sql("n IN (" + even + ")"));
        pollMs(20);

        assertEquals(List.of("0:A2", "0:plain"), messages.stream().sorted().toList());
    }

    @Test
    void shouldKeepToTheCredit()
    {
        storeRun(1_000);
        connect(queue0().sql("n % 2 = 0").returnsCredit(true).creditBytes(4096));
        pollMs(500);
        final int count = messages.size();
        assertTrue(count > 0 && count < 100, count + " messages");

        passMs(6_000, () -> subscriber.poll(collect, 100));
        subscriber.returnCredit(TOPIC, 0, 4096);
        pollMs(20);

        assertTrue(messages.size() > count);
        assertEquals(IntStream.range(0, messages.size()).mapToObj((i) -> "0:" + 2 * i).toList(), messages);
    }

    @Test
    void shouldMoveTheGroupOnWithFewFramesIfNothingPasses()
    {
        final AtomicInteger frames = new AtomicInteger();
        edit(RecordsEncoder.TEMPLATE_ID, ALWAYS, (frame) -> frames.incrementAndGet());
        connect(queue0().group("g").commitsDelivered(true).sql("n < 0"));
        for (int i = 0; i < 50; i++)
        {
            broker.store("orders", numbered(i, "x"));
            pollMs(10);
        }
        pollMs(500);

        assertEquals(50, subscriber.nextOffset(TOPIC, 0));
        assertTrue(subscriber.awaitCommits(TIMEOUT));
        assertEquals(50, broker.admin().committedOffset("g", "orders", 0));
        assertTrue(messages.isEmpty() && frames.get() < 20, frames + " frames");
    }

    @Test
    void shouldNotCommitPastMessagesThatHaveReplacedThoseLeftOut()
    {
        connect(queue0().group("g").commitsDelivered(true).sql("n = 1"));
        broker.store("orders", numbered(1, "a"));
        pollMs(20);
        assertTrue(subscriber.awaitCommits(TIMEOUT));
        final SimulatedStorageIo backup = broker.disk.copy();
        broker.store("orders", numbered(0, "x"), numbered(0, "x"));
        pollMs(500);
        assertEquals(3, subscriber.nextOffset(TOPIC, 0));

        broker.restartFrom(backup);
        broker.store("orders", numbered(1, "b"), numbered(1, "c"), numbered(1, "d"));
        passMs(2_000, () -> subscriber.poll(collect, 0));

        assertTrue(subscriber.awaitCommits(TIMEOUT));
        assertEquals(1, broker.admin().committedOffset("g", "orders", 0));
        pollMs(20);
        assertEquals(List.of("0:a", "0:b", "0:c", "0:d"), messages);
    }

    @Test
    void shouldServeOtherQueuesDuringALongScan()
    {
        storeRun(20_000);
        broker.store("orders", numbered(-1, "last"), numbered(-1, "other").queueId(1));

        connect(queue0().queue(1).sql("n < 0"));
        pollMs(100);

        assertEquals(List.of("1:other", "0:last"), messages);
    }

    @Test
    void shouldReportADamagedMessageThatItCannotExamine()
    {
        broker.store("orders", numbered(1, "a"), numbered(0, "x"), numbered(0, "damaged"), numbered(1, "b"));
        final long position = broker.stored("orders").get(2).record().position();
        broker.restart((ctx) -> ctx.set(BrokerContext.HOT_TAIL_LENGTH, 0L).errorHandler((ex) -> {}));
        for (final Path file : broker.disk.files())
        {
            if (file.toString().contains(DirectoryLayout.COMMIT_LOG + "/00000000000000000000") ||
                file.endsWith(DirectoryLayout.WINDOW_FILE))
            {
                broker.disk.flipBit(file, position + 70, 0);
            }
        }

        connect(queue0().sql("n = 1"));
        pollMs(50);

        assertEquals(List.of("0:a", "0:b"), messages);
        assertTrue(events.stream().anyMatch((event) -> event.startsWith("damaged orders/0 2 ")), events::toString);
    }

    @Test
    void shouldNotJoinItsGroupWithAnInvalidFilter()
    {
        final PerigeeException refusal =
            assertCode(ErrorCode.FILTER_INVALID, () -> connect(queue0().group("g").sql("n == 1")));

        assertEquals("the SQL filter is not valid: syntax error at column 4, near \"= 1\" (topic 'orders')",
            refusal.getMessage());
        assertEquals(0, sent(GroupJoinEncoder.TEMPLATE_ID, PullEncoder.TEMPLATE_ID).count());
    }

    @Test
    void shouldKeepAMemberWithAnotherFilterOutOfTheGroup()
    {
        other.addSubscriber(queue0().group("g").sql("n = 1")).awaitConnected(TIMEOUT);

        assertCode(ErrorCode.SUBSCRIPTION_DIFFERS, () -> connect(queue0().group("g").sql("n = 2")));
    }

    @Test
    void shouldRefuseAPullWithAnUnknownFilter()
    {
        broker.store("orders", numbered(0, "x"));
        edit(PullEncoder.TEMPLATE_ID, ALWAYS, (frame) -> new PullEncoder().wrap(frame, 0).filterId(7));

        connect(queue0().sql("n = 1"));
        pollMs(20);

        assertEquals(ErrorCode.REQUEST_INVALID, subscriber.fault());
        assertEquals(List.of(), messages);
    }

    @ParameterizedTest
    @CsvSource({"1, 1048576, FILTER_TOO_COMPLEX", "1, -1, REQUEST_INVALID", "1, 2, REQUEST_INVALID",
        "0, 5, REQUEST_INVALID"})
    void shouldEndASessionWithABadPart(final int filterId, final int lengthBytes, final ErrorCode code)
    {
        edit(FilterPartEncoder.TEMPLATE_ID, ALWAYS,
            (frame) -> new FilterPartEncoder().wrap(frame, 0).filterId(filterId).lengthBytes(lengthBytes));

        assertCode(code, () -> connect(queue0().sql("n = 1")));
    }

    @Test
    void shouldBoundTheFiltersOfABrokerAndFreeThoseOfEndedSessions()
    {
        broker.restart((ctx) -> ctx.set(BrokerContext.MAX_FILTERS_LENGTH, 256));
        final Subscriber first = other.addSubscriber(queue0().sql("n = 1"));
        first.awaitConnected(TIMEOUT);

        assertCode(ErrorCode.TOO_MANY_FILTERS, () -> connect(queue0().sql("n = 2")));
        first.close();

        subscriber.awaitConnected(TIMEOUT);
    }

    @Test
    void shouldReadOtherTopicsUntilAFilterFindsRoomAgain()
    {
        final String condition = "n IS NULL" + " ".repeat(3_991);
        broker.restart((ctx) -> ctx.set(BrokerContext.MAX_FILTERS_LENGTH, 4_000));
        broker.admin().createTopic("plain", 1);
        connect(queue0().sql(condition).topic("plain"));
        cutAll();
        passMs(100);
        final Subscriber rival = other.addSubscriber(queue0().sql(condition));
        rival.awaitConnected(TIMEOUT);
        broker.store(0, "a");
        broker.store("plain", new OutgoingMessage().body(bytes("b"), 0, 1));

        pollMs(3_000);
        assertEquals(List.of("0:b"), messages);
        assertEquals(ErrorCode.TOO_MANY_FILTERS, subscriber.fault());

        events.clear();
        rival.close();
        pollMs(3_000);
        assertEquals(List.of("0:b", "0:a"), messages);
        assertEquals(List.of(), events);
    }

    /** The messages are sent without a pause, so they share batch records. */
    private void storeRun(final int count)
    {
        try (Publisher publisher = other.addPublisher("orders", 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int n = 0; n < count; n++)
            {
                while (publisher.offer(numbered(n, Integer.toString(n))) < 0)
                {
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                }
            }
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
    }

    private static OutgoingMessage numbered(final int n, final String body)
    {
        return new OutgoingMessage().property("n", Integer.toString(n)).body(bytes(body), 0, body.length());
    }

    private static OutgoingMessage tagged(final String tag, final int n)
    {
        return numbered(n, tag + n).tagHash(tag.hashCode()).property("TAGS", tag);
    }
}
