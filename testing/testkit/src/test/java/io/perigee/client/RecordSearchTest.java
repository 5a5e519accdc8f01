package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageQueryEncoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.RecordSearch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RecordSearchTest extends ClientFixture
{
    private static final long HOUR_MS = 3_600_000;

    private final Admin admin = broker.admin();
    private Publisher orders;
    private long dueTime;
    private long position;

    @BeforeEach
    void connect()
    {
        admin.createTopic("prices", 2);
        admin.keepLastValues("prices", 300, 60_000);
        orders = other.addPublisher("orders", 0).ackHandler((sequence, count, status, queueId, due, at, length) ->
        {
            assertEquals(ErrorCode.OK, ErrorCode.of(status));
            dueTime = due;
            position = at;
        });
        orders.awaitConnected(TIMEOUT);
    }

    @Test
    void shouldGetTheWholeValueOfAnyKeyAfterARestart()
    {
        final List<String> keys = List.of("a b", "eq.>", "fx.", "\u65e5\u7d4c", "k".repeat(1024));
        final String value = "v".repeat(50_001);
        keys.forEach((key) -> broker.store("prices", message(key, "old"), message(key, value).queueId(1)));
        broker.restart((ctx) -> {});

        final Admin restarted = broker.admin();
        keys.forEach((key) -> assertEquals(value, body(restarted.lastValue("prices", key).record())));
        assertNull(restarted.lastValue("prices", "a"));
    }

    @Test
    void shouldRefuseWithTheCauseAndFreeTheSearch()
    {
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> admin.lastValue("missing", "a"));
        assertCode(ErrorCode.REQUEST_INVALID, () -> admin.lastValue("prices", ""));
        assertCode(ErrorCode.REQUEST_INVALID, () -> admin.lastValue("prices", "k".repeat(1025)));
        assertCode(ErrorCode.REQUEST_INVALID, () -> admin.listLastValues("prices", "k".repeat(65)));
        edit(MessageQueryEncoder.TEMPLATE_ID, 1,
            (frame) -> new MessageQueryEncoder().wrap(frame, 0).kind(RecordSearch.LAST_VALUES));
        assertCode(ErrorCode.REQUEST_INVALID, () -> client().admin().lastValue("prices", "k".repeat(65)));

        admin.alterTopic("prices", 0, 0, Permission.WRITE);
        for (int i = 0; i < 20; i++)
        {
            assertCode(ErrorCode.LAST_VALUES_NOT_KEPT, () -> admin.lastValue("orders", "a"));
            assertCode(ErrorCode.TOPIC_NOT_READABLE, () -> admin.lastValue("prices", "a"));
        }
    }

    @Test
    void shouldListTheFirstMatchingKeysWithTheStartOfTheirValues()
    {
        broker.store("prices", IntStream.range(0, 250)
            .mapToObj((i) -> message("fx." + (100 + 7 * i % 250), "v".repeat(999))).toArray(OutgoingMessage[]::new));
        broker.store("prices", message("fx.100", ""));

        final RecordList all = admin.listLastValues("prices", "");
        assertEquals(249, all.matchCount());
        assertEquals(IntStream.rangeClosed(101, 200).mapToObj((i) -> "fx." + i).toList(), keys(all));
        assertEquals(999, all.rows().get(0).bodyLength());
        assertTrue(body(all.rows().get(0).message().record()).matches("v{240,270}"));
        assertEquals(List.of("fx.349"), keys(admin.listLastValues("prices", "X.349")));
    }

    @Test
    void shouldListOnlyTheMessagesThatStillWaitInTheTopic()
    {
        assertEquals(List.of(), keys(admin.listDelayed("orders", "", 0)));
        admin.createTopic("others", 1);
        broker.store("others", message("foreign", "m").delayMs(HOUR_MS));
        delay("late", 2 * HOUR_MS);
        delay("delivered", 10);
        delay("recalled", HOUR_MS);
        assertTrue(orders.recall(dueTime, position) > 0 && orders.awaitAnswers(TIMEOUT));
        delay("early", HOUR_MS);
        broker.restart((ctx) -> {});

        final RecordList all = broker.admin().listDelayed("orders", "", 0);
        assertEquals(List.of("early", "late"), keys(all));
        assertEquals(dueTime, all.rows().get(0).dueTimestampMs());
        assertEquals(RecordSearch.COMPLETE, all.nextDueTimestampMs());
        assertEquals(List.of("late"), keys(broker.admin().listDelayed("orders", "AT", 0)));
    }

    @Test
    void shouldListEachDelayedMessageWithItsOwnBody()
    {
        admin.createTopic("others", 1);
        broker.store("others", message("foreign".repeat(50), "m").delayMs(HOUR_MS / 2));
        broker.store("orders", message("short", "cancel order 4711").delayMs(HOUR_MS),
            message("long", "v".repeat(50_000)).delayMs(2 * HOUR_MS));

        final List<RecordList.Row> rows = admin.listDelayed("orders", "", 0).rows();
        assertEquals(List.of(17, 50_000), rows.stream().map(RecordList.Row::bodyLength).toList());
        assertEquals("cancel order 4711", body(rows.get(0).message().record()));
        assertTrue(body(rows.get(1).message().record()).matches("v{240,270}"));
    }

    @Test
    @Tag("long")
    void shouldStopAtItsLimitsAndContinueFromThere()
    {
        for (int i = 0; i < 17_000; i++)
        {
            assertTrue(orders.offer(message("k" + i, "m").delayMs(HOUR_MS + i)) > 0);
            assertTrue(99 != i % 100 || orders.awaitAnswers(TIMEOUT));
        }

        final RecordList page = admin.listDelayed("orders", "", 0);
        assertEquals(RecordSearch.MAX_ROWS, page.rows().size());
        assertEquals("k100", keys(admin.listDelayed("orders", "", page.nextDueTimestampMs())).get(0));
        final RecordList cut = admin.listDelayed("orders", "k16999", 0);
        assertEquals(List.of(), keys(cut));
        assertEquals(List.of("k16999"), keys(admin.listDelayed("orders", "k16999", cut.nextDueTimestampMs())));
    }

    private void delay(final String key, final long delayMs)
    {
        assertTrue(orders.offer(message(key, "m").delayMs(delayMs)) > 0 && orders.awaitAnswers(TIMEOUT));
    }

    private static OutgoingMessage message(final String key, final String body)
    {
        final UnsafeBuffer keys = new UnsafeBuffer(key.getBytes(UTF_8));
        return new OutgoingMessage().keys(keys, 0, keys.capacity()).body(bytes(body), 0, body.length());
    }

    private static List<String> keys(final RecordList list)
    {
        return list.rows().stream().map((row) -> row.message().keys()).toList();
    }
}
