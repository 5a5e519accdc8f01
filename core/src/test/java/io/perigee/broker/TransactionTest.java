package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TransactionTest
{
    private static final int TOPIC = 1;
    private static final int GIVEN_UP_TOPIC = 2;
    private static final int MAX_OPEN = 8;

    private final List<String> notices = new ArrayList<>();
    private int maxChecks;
    private long maxWaitingLength;
    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) ->
    {
        ctx.journal().set(JournalContext.RETENTION_LENGTH, 3L * BrokerFixture.SEGMENT_LENGTH)
            .set(JournalContext.RETENTION_INTERVAL, MILLISECONDS.toNanos(5));
        ctx.set(BrokerContext.CHECKPOINT_INTERVAL, MILLISECONDS.toNanos(20))
            .set(BrokerContext.MAX_TRANSACTIONS, MAX_OPEN).set(BrokerContext.MAX_WAITING_LENGTH, maxWaitingLength)
            .noticeHandler(notices::add);
        if (maxChecks > 0)
        {
            ctx.set(BrokerContext.TRANSACTION_MAX_CHECKS, maxChecks);
        }
    });
    private final TestTransactions shop = new TestTransactions(fixture, "shop");
    private final TestTransactions bank = new TestTransactions(fixture, "bank");

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
        assertEquals(List.of(), fixture.terminations);
    }

    @Test
    void shouldDeliverOnlyCommittedMessagesInTheOrderOfTheirCommits()
    {
        final long first = shop.open("first");
        final long dropped = shop.open("dropped");
        final long second = shop.open("second");
        assertEquals(List.of(), read(TOPIC));
        assertEquals(List.of(first, dropped, second), shop.list());

        assertEquals(ErrorCode.OK, shop.commit(second));
        assertEquals(ErrorCode.OK, shop.rollBack(dropped));
        final TestClient plain = TestClient.connected(fixture, Lane.REQUEST);
        plain.send(TOPIC, 0, "plain");
        assertEquals(1, plain.offsetOfStored());
        assertEquals(ErrorCode.OK, shop.commit(first));

        assertEquals(List.of("second", "plain", "first"), read(TOPIC));
        assertEquals(List.of(), shop.list());
        assertEquals(2, fixture.counter(BrokerCounters.TYPE_TRANSACTIONS_COMMITTED));
        assertEquals(1, fixture.counter(BrokerCounters.TYPE_TRANSACTIONS_ROLLED_BACK));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepOutcomesAndOpenTransactionsOverARestart(final boolean isFromSnapshot)
    {
        final long committed = shop.open("committed");
        final long dropped = shop.open("dropped");
        final long open = shop.open("open");
        shop.commit(committed);
        shop.rollBack(dropped);
        if (isFromSnapshot)
        {
            fixture.stop();
        }
        fixture.killAndStart();
        assertEquals(isFromSnapshot, fixture.counter(BrokerCounters.TYPE_SNAPSHOT) > shop.position);

        assertEquals(List.of(open), shop.list());
        assertEquals(ErrorCode.OK, shop.commit(committed));
        assertEquals(ErrorCode.OK, shop.rollBack(dropped));
        assertEquals(ErrorCode.TRANSACTION_ENDED, shop.rollBack(committed));
        assertEquals(ErrorCode.TRANSACTION_ENDED, shop.commit(dropped));
        shop.producerSequence--;
        assertEquals(open, shop.open("open"));
        assertEquals(ErrorCode.OK, shop.commit(open));
        assertEquals(List.of("committed", "open"), read(TOPIC));
    }

    @Test
    void shouldKeepAnUndecidedTransactionOpenWithRarerChecks()
    {
        final long id = shop.open("unsure");
        final List<Integer> checkedAt = new ArrayList<>();
        for (int interval = 0; interval < 100; interval++)
        {
            fixture.pause(MILLISECONDS.toNanos(30_010));
            if (List.of(id).equals(shop.takeChecks()))
            {
                checkedAt.add(interval);
            }
        }
        assertEquals(List.of(13, 14, 15, 17, 20, 24, 29, 35, 42, 50, 59, 69, 79, 89, 99),
            checkedAt.subList(13, checkedAt.size()));
        assertEquals(4, notices.stream().filter((it) -> it.matches("PG-2130.*commit --group shop'.*")).count());

        assertEquals(ErrorCode.OK, shop.commit(id));
        assertEquals(List.of("unsure"), read(TOPIC));
    }

    @Test
    void shouldLeaveOtherGroupsRoomForTheirMessages()
    {
        maxWaitingLength = 5_000;
        fixture.killAndStart();
        final String body = "x".repeat(1_000);
        for (int i = 0; i < 3; i++)
        {
            shop.open(body);
        }

        assertEquals(ErrorCode.TOO_MANY_TRANSACTIONS, shop.prepare(body, null));
        assertEquals(ErrorCode.OK, bank.prepare(body, null));
    }

    @Test
    void shouldCheckAfterSixSecondsAndGiveUpAtTheOperatorsLimit()
    {
        maxChecks = 15;
        fixture.killAndStart();
        final long id = shop.open("unsure");
        fixture.pause(MILLISECONDS.toNanos(5_900));
        assertEquals(List.of(), shop.takeChecks());
        for (int i = 0; i < 15; i++)
        {
            fixture.pause(MILLISECONDS.toNanos(200));
            assertEquals(List.of(), bank.takeChecks());
            assertEquals(List.of(id), shop.takeChecks());
            fixture.pause(MILLISECONDS.toNanos(29_900));
            assertEquals(List.of(), shop.takeChecks());
        }
        assertEquals(List.of(id), shop.list());
        fixture.pass(MILLISECONDS.toNanos(300));

        assertEquals(List.of(), shop.takeChecks());
        assertEquals(ErrorCode.TRANSACTION_GIVEN_UP, shop.commit(id));
        assertEquals(List.of(), read(TOPIC));
        assertEquals(List.of("unsure of orders"), read(GIVEN_UP_TOPIC));
        assertEquals(1, fixture.counter(BrokerCounters.TYPE_TRANSACTIONS_GIVEN_UP));
        assertTrue(fixture.errors.remove(0).getMessage().contains(String.format("%016x of the producer group", id)));
    }

    @Test
    void shouldCountNoChecksWithoutAProducer()
    {
        final long id = shop.open("waits");
        for (int i = 0; i < 100; i++)
        {
            fixture.pause(SECONDS.toNanos(60));
        }

        assertEquals(List.of(id), shop.takeChecks());
        assertEquals(ErrorCode.OK, shop.commit(id));
    }

    @Test
    void shouldKeepTheImmunityTimeOverARestart()
    {
        assertEquals(ErrorCode.OK, shop.prepare("slow", "100"));
        fixture.pause(SECONDS.toNanos(60));
        fixture.stop();
        fixture.killAndStart();
        fixture.pause(SECONDS.toNanos(39));
        assertEquals(List.of(), shop.takeChecks());
        fixture.pause(SECONDS.toNanos(2));

        assertEquals(List.of(shop.id), shop.takeChecks());
    }

    @Test
    void shouldKeepHalfMessagesWhileSegmentsAreDeleted()
    {
        final long id = shop.open("old");
        for (int i = 0; i < 10; i++)
        {
            fill(100);
            if (5 == i)
            {
                fixture.killAndStart();
            }
        }
        assertTrue(fixture.counter(BrokerCounters.TYPE_SEGMENTS_REMOVED) >= 3);
        fixture.killAndStart();

        assertEquals(ErrorCode.OK, shop.commit(id));
        assertEquals(List.of("old"), read(TOPIC));
    }

    @Test
    void shouldNotReadTheDiskInTheSequencer()
    {
        final long id = shop.open("cold");
        fill(100);

        assertEquals(ErrorCode.TRANSACTION_LOADING, shop.end(id, TransactionOutcome.COMMITTED));
        assertEquals(ErrorCode.OK, shop.end(id, TransactionOutcome.COMMITTED));
    }

    @Test
    void shouldKeepADamagedHalfMessageUntilItIsGivenUp()
    {
        final long id = shop.open("rots");
        fill(100);
        fixture.storage.flipBit(Path.of("/data/commitlog/00000000000000000000"), shop.position + 100, 0);

        assertEquals(ErrorCode.RECORD_AWAITED, shop.commit(id));
        assertEquals(1, shop.list().size());
        LogAccess.of(fixture.broker()).repairs().giveUp();
        for (int i = 0; i < 3; i++)
        {
            fixture.pause(SECONDS.toNanos(1));
        }

        assertEquals(List.of(), shop.list());
        assertTrue(fixture.errors.get(0).getMessage().contains("of the producer group shop is lost"));
        assertEquals(ErrorCode.CORRUPT, shop.commit(id));
        assertEquals(List.of(), read(TOPIC));
        fixture.errors.clear();
    }

    @Test
    void shouldForgetTransactionsOfADeletedTopic()
    {
        final long id = shop.open("gone");
        final TestClient admin = TestClient.connected(fixture, Lane.REQUEST);
        admin.deleteTopic(BrokerFixture.TOPIC);
        admin.reply();

        assertEquals(List.of(), shop.list());
        assertEquals(ErrorCode.TRANSACTION_NOT_FOUND, shop.commit(id));
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, shop.prepare("late", null));
    }

    @Test
    void shouldRefuseTheEndOfAnotherGroup()
    {
        final long id = shop.open("mine");

        assertEquals(ErrorCode.TRANSACTION_OF_OTHER_GROUP, bank.commit(id));
        assertEquals(ErrorCode.TRANSACTION_OF_OTHER_GROUP, bank.rollBack(id));
        assertEquals(List.of(id), shop.list());
        assertEquals(List.of(), bank.list());
    }

    @Test
    void shouldLeavePlacesToOtherGroups()
    {
        for (int i = 0; i < MAX_OPEN / 2; i++)
        {
            shop.open("taken");
        }
        final long last = shop.id;

        assertEquals(ErrorCode.TOO_MANY_TRANSACTIONS, shop.prepare("refused", null));
        assertEquals(ErrorCode.OK, bank.prepare("other", null));
        assertEquals(ErrorCode.OK, bank.rollBack(bank.id));
        assertEquals(ErrorCode.OK, shop.rollBack(last));
        assertNotEquals(last, shop.open("again"));
    }

    @Test
    void shouldRefuseInvalidRequests()
    {
        final long id = shop.open("valid");
        for (final String immunity : List.of("", "soon", "-2", "259201", "99999999999"))
        {
            assertEquals(ErrorCode.TRANSACTION_INVALID, shop.prepare("a", immunity), immunity);
        }
        for (final String group : List.of("", "a b", "x".repeat(121)))
        {
            assertEquals(ErrorCode.TRANSACTION_INVALID, new TestTransactions(fixture, group).prepare("a", null));
        }
        bank.producerId = 0;
        assertEquals(ErrorCode.TRANSACTION_INVALID, bank.prepare("a", null));
        assertEquals(ErrorCode.REQUEST_INVALID, shop.end(id, TransactionOutcome.GIVEN_UP));
        assertEquals(ErrorCode.REQUEST_INVALID, shop.read(id, -1));
        assertEquals(ErrorCode.REQUEST_INVALID, shop.read(id, 1000));
        assertEquals(ErrorCode.TRANSACTION_NOT_FOUND, shop.read(id + 1, 0));
        assertEquals(ErrorCode.TRANSACTION_NOT_FOUND, shop.commit(0));
        assertEquals(List.of(id), shop.list());
    }

    /** Send so many kilobytes to another queue. */
    private void fill(final int count)
    {
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < count; i++)
        {
            producer.send(TOPIC, 1, "x".repeat(1000));
            producer.offsetOfStored();
            fixture.cycle(MILLISECONDS.toNanos(2));
        }
    }

    private List<String> read(final int topicId)
    {
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        final List<String> bodies = new ArrayList<>();
        consumer.pullQueue(topicId, 0);
        for (MutableDirectBuffer frame = consumer.reply(); null != frame; frame = consumer.reply())
        {
            final DirectBuffer bytes = new UnsafeBuffer(new byte[0]);
            if (RecordsDecoder.TEMPLATE_ID == consumer.templateId(frame))
            {
                new RecordsDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader()).wrapRecords(bytes);
            }
            final RecordView view = new RecordView();
            for (int offset = 0; offset < bytes.capacity(); offset += view.length())
            {
                final String topic = view.wrap(bytes, offset).property("REAL_TOPIC");
                assertEquals(7, view.userFlag());
                bodies.add(bytes.getStringWithoutLengthAscii(view.bodyOffset(), view.bodyLength()) +
                    (null == topic ? "" : " of " + topic));
            }
        }

        return bodies;
    }
}
