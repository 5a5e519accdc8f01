package io.perigee.broker.everything.check;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Each case continues a history in which two messages are in one queue, and one of them is acknowledged and read. */
class CheckerTest
{
    private static final Place QUEUE = new Place("b0", "orders", 0);

    private final Checker checker = new Checker(() -> 0, (text) -> {});
    private final Sends sends = checker.sends;
    private final BrokerLog log = checker.log(QUEUE.broker());
    private final Reading reading = checker.group("group", QUEUE.topic(), (sent) -> !sent.key.isEmpty());
    private final ReaderCursor cursor = new ReaderCursor(reading, "reader", ReaderCursor.Order.ONCE);
    private final Sent first = create((sent) -> {});
    private final Sent second = create((sent) -> {});
    private final Sent third = create((sent) -> {});

    CheckerTest()
    {
        log.onTopic(1, QUEUE.topic(), 0);
        log.onLastValues(1, 0);
        store(first, 0);
        store(second, 1);
        sends.onAcknowledged(first, 0);
        read(first, 0);
    }

    @ParameterizedTest
    @EnumSource(Verdict.class)
    void shouldGiveEachVerdict(final Verdict verdict)
    {
        assertVerdict(verdict, switch (verdict)
        {
            case LOST -> () -> sends.onAcknowledged(third, 2);
            case SKIPPED -> () -> read(store(third, 2), 2);
            case DOUBLED -> () -> store(first, 2);
            case REORDERED -> this::acknowledgeInReverse;
            case INVENTED -> () -> read(third, 2);
            case MISPLACED -> () -> sends.onAcknowledged(second, 5);
            case TORN -> () -> store(create((sent) -> sent.previous = third), 2);
            case UNWANTED -> () -> store(create((sent) -> sent.isTransactional = true), 2);
            case UNSELECTED -> () -> read(store(create((sent) -> sent.key = ""), 2), 2);
            case EARLY -> () -> store(create((sent) -> sent.delayMs = 10), 2);
            case OVERLAPPED -> () -> List.of(QUEUE, QUEUE).forEach((each) -> cursor.onOrderlyCall(each, () -> true));
            case STALE -> () -> settle(Stream.of(), new ValueView(checker, "view", QUEUE.topic()).debts());
            case PARTIAL -> () -> checker.onListed(List.of("b0"), List.of("b0", "b1"));
            case REFUSED -> () -> sends.onFailed(third, ErrorCode.STORAGE_FULL);
            case UNREAD -> this::settle;
            case LATE -> () -> sample("a", "a", "a");
            case SILENT -> () -> settleWithObstacle("offset 17 of orders");
            case BLOCKED -> () -> settleWithObstacle("offset 7 of orders");
            case STUCK -> () -> settle(Stream.of("a sender"), Stream.of());
        });
    }

    @Test
    void shouldJudgeEachDebtFromItsOwnStart()
    {
        sample("a", "a", "b", "b", "a", "a");

        assertNull(checker.violation());
    }

    @Test
    void shouldExcuseARemovedMessageWithAReport()
    {
        log.onRemoved(position(2));
        cursor.onGapReported(QUEUE);
        read(store(third, 2), 2);
        settle();
    }

    @Test
    void shouldNotExcuseARemovedMessageWithoutAReport()
    {
        log.onRemoved(position(2));
        assertVerdict(Verdict.SKIPPED, () -> read(store(third, 2), 2));
    }

    @Test
    void shouldNotExcuseAReportedGapPastTheRemovedMessages()
    {
        log.onRemoved(position(1));
        cursor.onGapReported(QUEUE);
        assertVerdict(Verdict.SKIPPED, () -> read(store(third, 2), 2));
    }

    @Test
    void shouldNotLetRetentionExcuseAWaitingMessage()
    {
        log.onRecord(third, 1, 0, Stored.WAITING, position(2));
        log.onRemoved(position(3));
        assertVerdict(Verdict.LOST, this::settle);
    }

    @Test
    void shouldLetARestoreTakeOnlyTheMessagesAfterItsBackup()
    {
        sends.onAcknowledged(second, 1);
        log.onTakenBack(position(1), position(1));
        settle();
        assertVerdict(Verdict.LOST, () -> log.onTakenBack(position(0), position(1)));
    }

    @Test
    void shouldLetADeletionExcuseOnlyTheMessagesOfTheFormerTopic()
    {
        log.onTopicDeleted(1, position(2));
        log.onTopic(2, QUEUE.topic(), position(3));
        settle();
        log.onRecord(third, 2, 0, 0, position(4));
        assertVerdict(Verdict.UNREAD, this::settle);
    }

    @Test
    void shouldDemandMessagesAgainAfterAReset()
    {
        read(second, 1);
        settle();
        reading.onReset(log, 1, 1).run();
        assertVerdict(Verdict.UNREAD, this::settle);
    }

    /** One open debt in each sample. A debt may last for two samples. */
    private void sample(final String... debts)
    {
        final Deadlines deadlines = new Deadlines(checker);
        for (int i = 0; i < debts.length; i++)
        {
            deadlines.add(debts[i], 2);
            deadlines.endSample(i);
        }
    }

    private void acknowledgeInReverse()
    {
        sends.onAcknowledged(store(create((sent) -> {}), 2), 2);
        sends.onAcknowledged(store(third, 3), 3);
    }

    private Sent create(final Consumer<Sent> change)
    {
        final Sent sent = sends.create("sender", QUEUE.topic(), Long.BYTES);
        sent.place = QUEUE;
        change.accept(sent);
        return sent;
    }

    private Sent store(final Sent sent, final long offset)
    {
        log.onRecord(sent, 1, 0, offset, position(offset));
        return sent;
    }

    private void read(final Sent sent, final long offset)
    {
        cursor.onMessage(sent, QUEUE, offset);
        reading.onConsumed(sent);
    }

    private void settleWithObstacle(final String report)
    {
        final Obstacle obstacle = new Obstacle("an input", Obstacle.naming("orders", 7), Predicate.not(QUEUE::equals));
        settle(Stream.of(), obstacle.debt(List.of(report), reading::debts).stream());
    }

    private void settle()
    {
        settle(Stream.of(), reading.debts());
    }

    private void settle(final Stream<String> waiting, final Stream<Violation> debts)
    {
        checker.debt(waiting, debts).ifPresent((debt) -> checker.require(false, debt.verdict(), debt::detail));
    }

    private void assertVerdict(final Verdict verdict, final Executable event)
    {
        assertThrows(AssertionError.class, event);
        assertEquals(verdict, checker.violation().verdict());
    }

    private static long position(final long offset)
    {
        return 100 * (offset + 1);
    }
}
