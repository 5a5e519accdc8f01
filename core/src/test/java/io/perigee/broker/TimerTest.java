package io.perigee.broker;

import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalDefect;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SendAckDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TimerTest extends RetryFixture
{
    private static final Path DATA = Path.of("/data");
    private static final Path TIMERS = DATA.resolve(DirectoryLayout.TIMERS);
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

    @Test
    void shouldDeliverInTheMillisecondAfterTheDelay()
    {
        delay("one", 20);
        final long startNs = fixture.nowNs();
        final long end = fixture.positions().append().get();
        while (fixture.positions().append().get() <= end)
        {
            fixture.cycle(50_000);
        }

        assertEquals(20.5, (fixture.nowNs() - startNs) / 1e6, 0.8);
    }

    @Test
    void shouldDeliverAfterFortyDaysOfWhichTheBrokerWasStopped()
    {
        delay("first", 1);
        delay("last", Delay.MAX_MS);
        passMs(10);
        fixture.stop();
        fixture.passStopped(Delay.MAX_MS - 1_000);
        fixture.start();

        passMs(900);
        assertEquals(List.of("first"), bodies());
        passMs(200);
        fixture.killAndStart();
        passMs(200);
        assertEquals(List.of("first", "last"), bodies());
    }

    @Test
    void shouldDeliverMoreTimersThanItsQueueHoldsInTheirOrder()
    {
        final long startMs = fixture.epochMs();
        for (int i = 0; i < 400; i++)
        {
            member.sendDelayed(TOPIC, "" + i * 7 % 400, Delay.AT, startMs + 1_000 + i * 7 % 400);
            storedPosition();
        }

        passMs(2_000);

        assertEquals(400, deliveredCount());
        final List<String> bodies = bodies();
        assertEquals(IntStream.range(0, bodies.size()).mapToObj(Integer::toString).toList(), bodies);
    }

    @Test
    void shouldKeepSnapshotsSmallAndDeleteTheIndexWithTheTimers()
    {
        delayMany(3_000);
        assertEquals(3_000, fixture.broker().monitor().delayedMessages());
        fixture.stop();
        for (final String name : fixture.storage.list(DATA.resolve(DirectoryLayout.SNAPSHOTS)))
        {
            assertTrue(fixture.storage.lengthBytes(DATA.resolve(DirectoryLayout.SNAPSHOTS).resolve(name)) < 1024);
        }
        assertTrue(fixture.storage.list(TIMERS).size() > 10);

        startAfterAnHour(3_000);
        delay("next", 1);
        passMs(100);
        assertEquals(List.of(), fixture.storage.list(TIMERS));
    }

    @ParameterizedTest
    @CsvSource({"8, 0", "100, 1"})
    void shouldRebuildADamagedIndexFile(final int offset, final int reportCount)
    {
        delayMany(500);
        fixture.stop();
        final String name = fixture.storage.list(TIMERS).get(1);
        assertEquals(List.of(), damagedFiles());
        fixture.storage.flipBit(TIMERS.resolve(name), offset, 0);
        assertEquals(List.of("timers/" + name), damagedFiles());

        startAfterAnHour(500);

        assertEquals(reportCount, fixture.errors.size());
        fixture.errors.clear();
    }

    @Test
    void shouldLoseOnlyTheTimerThatIsDamaged()
    {
        final long position = delay("damaged", HOUR_MS);
        delayMany(700);
        fixture.stop();
        fixture.storage.flipBit(DATA.resolve("commitlog/" + PositionName.of(0)), position + 97, 0);
        fixture.storage.lose(TIMERS.resolve(fixture.storage.list(TIMERS).get(0)));

        fixture.passStopped(HOUR_MS);
        fixture.start();
        passMs(3_000);
        assertEquals(700, deliveredCount());
        assertEquals(0, fixture.errors.stream().filter((error) -> error.getMessage().contains("lost")).count());
        LogAccess.of(fixture.broker()).repairs().giveUp();
        passMs(3_000);

        assertEquals(700, deliveredCount());
        assertEquals(0, fixture.broker().monitor().delayedMessages());
        assertTrue(fixture.errors.toString().contains("a delayed message may be lost"));
        fixture.errors.clear();
    }

    @Test
    void shouldMoveTimersAndRecallsOnlyWhenRetentionWantsTheirSegment()
    {
        delay("kept", HOUR_MS);
        member.sendDelayed(TOPIC, "recalled", Delay.AFTER, HOUR_MS);
        final SendAckDecoder.ResultsDecoder ack = new SendAckDecoder()
            .wrapAndApplyHeader(member.frame(SendAckDecoder.TEMPLATE_ID), 0, member.replyHeader()).results().next();
        member.recall(0, ack.queueOffset(), ack.position());
        storedPosition();
        sendPlain(1_000);
        passMs(100);
        assertTrue(fixture.counter(BrokerCounters.TYPE_SEGMENTS_REMOVED) >= 12);
        assertEquals(1, fixture.broker().monitor().delayedMessages());

        final long end = fixture.positions().append().get();
        passMs(1_000);
        assertEquals(end, fixture.positions().append().get());
        fixture.stop();
        startAfterAnHour(1_001);
        assertEquals(List.of("kept"), bodies());
    }

    @Test
    void shouldCountARepeatedRecallOnce()
    {
        delay("kept", HOUR_MS);
        member.sendDelayed(TOPIC, "recalled", Delay.AFTER, 1_000);
        final SendAckDecoder.ResultsDecoder ack = ack();
        final long dueTime = ack.queueOffset();
        final long position = ack.position();

        assertEquals(ErrorCode.OK, recall(dueTime, position));
        assertEquals(ErrorCode.OK, recall(dueTime, position));
        assertEquals(1, fixture.broker().monitor().delayedMessages());
        passMs(2_000);
        assertEquals(1, fixture.broker().monitor().delayedMessages());
    }

    @Test
    void shouldDeliverATimerThatIsDamagedOnlyInTheTailWindow()
    {
        final long position = delay("kept", 3_000);
        sendPlain(8);
        passMs(1_000);
        fixture.storage.flipBit(DATA.resolve(DirectoryLayout.WINDOW_FILE), position + 97, 0);

        passMs(4_000);
        assertEquals(List.of("kept"), bodies());
    }

    /** The message leaves the tail window, or is also moved. */
    @ParameterizedTest
    @ValueSource(ints = {80, 600})
    void shouldCompareARecallWithAnOldMessage(final int laterCount)
    {
        delay("kept", HOUR_MS);
        member.sendDelayed(TOPIC, "recalled", Delay.AFTER, HOUR_MS);
        final SendAckDecoder.ResultsDecoder ack = ack();
        final long dueTime = ack.queueOffset();
        final long position = ack.position();
        sendPlain(laterCount);

        assertEquals(ErrorCode.RECALL_INVALID, recall(dueTime, position - 8));
        assertEquals(ErrorCode.RECALL_INVALID, recall(dueTime + 1, position));
        assertEquals(ErrorCode.OK, recall(dueTime, position));
        fixture.stop();
        startAfterAnHour(laterCount + 1);
        assertEquals(List.of("kept"), bodies());
    }

    @Test
    void shouldLeaveTheReadOfANearTimerOutsideTheWindowToAnotherAgent()
    {
        delay("near", 1_000);
        for (int i = 0; i < 100; i++)
        {
            member.send(TOPIC, 1, "x".repeat(1_000));
            // All agents up to the flusher.
            IntStream.range(0, 60).forEach((step) -> fixture.step(step % 6));
        }
        final long end = fixture.positions().append().get();
        assertTrue(fixture.broker().log().windowPosition() > 1_000);

        fixture.stepFor(1, TimeUnit.SECONDS.toNanos(2));
        assertEquals(end, fixture.positions().append().get());
        passMs(10);
        assertEquals(List.of("near"), bodies());
    }

    @Test
    void shouldNotCopyTimersThatFillTheLog()
    {
        delayMany(3_000);
        final long end = fixture.positions().append().get();

        passMs(1_000);

        assertEquals(end, fixture.positions().append().get());
    }

    @Test
    void shouldAnswerARepeatedSendWithItsDueTimeAfterARestart()
    {
        member.producer(7, 0, 0);
        final long position = delay("one", 1_000);
        fixture.killAndStart();
        member = new TestMember(fixture, 1);

        member.producer(7, 0, ~0L);
        assertEquals(position, delay("one", 1_000));
        passMs(2_000);
        assertEquals(List.of("one"), bodies());
    }

    @ParameterizedTest
    @CsvSource({"0, 1, a", "9, 1, a", "1, 0, a", "2, -1, a", "3, -1, a", "4, 1, a"})
    void shouldEndTheSessionOfAnInvalidFrame(final int kind, final long delay, final String body)
    {
        member.sendDelayed(TOPIC, body, kind, delay);

        assertEquals(ErrorCode.REQUEST_INVALID.status(), new CloseSessionDecoder()
            .wrapAndApplyHeader(member.frame(CloseSessionDecoder.TEMPLATE_ID), 0, member.replyHeader()).status());
    }

    private long delay(final String body, final long delayMs)
    {
        member.sendDelayed(TOPIC, body, Delay.AFTER, delayMs);
        return storedPosition();
    }

    private void delayMany(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            delay("many", HOUR_MS - i % 100);
        }
    }

    private void sendPlain(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            member.send(TOPIC, 1, "x".repeat(1_000));
            storedPosition();
            fixture.cycle(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    private ErrorCode recall(final long dueTime, final long position)
    {
        member.recall(0, dueTime, position);
        return ErrorCode.of(ack().status());
    }

    private SendAckDecoder.ResultsDecoder ack()
    {
        return new SendAckDecoder()
            .wrapAndApplyHeader(member.frame(SendAckDecoder.TEMPLATE_ID), 0, member.replyHeader()).results().next();
    }

    private void startAfterAnHour(final int expectedCount)
    {
        fixture.passStopped(HOUR_MS);
        fixture.start();
        passMs(2_000 + expectedCount);
        assertEquals(expectedCount, deliveredCount());
        assertEquals(0, fixture.broker().monitor().delayedMessages());
        member = new TestMember(fixture, 1);
    }

    private List<String> damagedFiles()
    {
        return new JournalInspector(fixture.storage, DATA).verify(false, InspectionListener.NONE).defects().stream()
            .map(JournalDefect::file).toList();
    }

    private long deliveredCount()
    {
        final long[] count = {0};
        fixture.broker().monitor().storedMessages((group, topic, queueId, value) -> count[0] += value);
        return count[0];
    }

    private void passMs(final long durationMs)
    {
        for (int i = 0; i < 4 * durationMs; i++)
        {
            fixture.cycle(250_000);
        }
    }

    private List<String> bodies()
    {
        return read(TOPIC).stream().map((line) -> line.split(" ")[0]).toList();
    }
}
