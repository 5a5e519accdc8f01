package io.perigee.broker;

import io.perigee.broker.search.SearchRequest;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageQueryReplyDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClockStepTest extends RetryFixture
{
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, -1_500, 1_500, 86_400_000})
    void shouldKeepTheDelayOfARetryAcrossAStep(final long stepMs)
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(FIRST_DELAY_NS / 2);
        fixture.stepWallClock(stepMs);

        assertDueAfter(FIRST_DELAY_NS / 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRetryAfterTheDelayWhenTheClockWasAheadBeforeAStart(final boolean hasSnapshot)
    {
        fixture.stepWallClock(DAY_MS);
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        if (hasSnapshot)
        {
            fixture.stop();
        }
        fixture.stepWallClock(-DAY_MS);
        fixture.killAndStart();

        assertDueAfter(FIRST_DELAY_NS);
        assertTrue(records(RETRY_TOPIC).get(0).storeTimestampMs() <= fixture.epochMs());
    }

    @Test
    void shouldCountTheTimeBeforeAStart()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(FIRST_DELAY_NS / 2);
        fixture.stop();
        fixture.start();

        assertDueAfter(FIRST_DELAY_NS / 2);
    }

    @Test
    void shouldHoldTheMicrosecondsOfStoreTimesAcrossAStart()
    {
        for (int i = 0; i < 4; i++)
        {
            fixture.pass(TimeUnit.MICROSECONDS.toNanos(1_500_321));
            send("before");
            fixture.stepWallClock(-1_000);
            fixture.killAndStart();
            member = new TestMember(fixture, 1);
            send("after");
        }

        final List<Long> times = records(TOPIC).stream().map(RecordView::storeTimestampNs).toList();
        assertEquals(times.stream().sorted().toList(), times);
        assertTrue(times.stream().anyMatch((timeNs) -> 0 != timeNs % 1_000_000), times::toString);
    }

    @Test
    void shouldHoldStoreTimesAfterASmallStepBackAndFollowALargeOne()
    {
        final long startMs = fixture.epochMs();
        send("before");
        fixture.stepWallClock(-1_000);
        send("held");
        fixture.stepWallClock(DAY_MS);
        send("ahead");
        fixture.stepWallClock(2_000 - DAY_MS);
        send("after");

        assertEquals(List.of(0L, 0L, DAY_MS / 1_000 - 1, 1L),
            records(TOPIC).stream().map((view) -> Math.round((view.storeTimestampMs() - startMs) / 1e3)).toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, 86_400_000})
    void shouldFindMessagesByTimeOnBothSidesOfAWrongClock(final long stepMs)
    {
        final long[] timesMs = new long[30];
        for (int i = 0; i < timesMs.length; i++)
        {
            fixture.stepWallClock(3 == i ? stepMs : 25 == i ? -stepMs : 0);
            fixture.cycle(SECOND_NS / 10);
            timesMs[i] = fixture.epochMs();
            send("message");
        }

        for (final int offset : new int[] {0, 1, 2, 26, 27, 28, 29})
        {
            member.search(SearchRequest.KIND_TIME, 0, "", timesMs[offset], 0);
            assertEquals(offset, new MessageQueryReplyDecoder()
                .wrapAndApplyHeader(member.frame(MessageQueryReplyDecoder.TEMPLATE_ID), 0, member.replyHeader())
                .messages().next().queueOffset());
        }
    }

    private void assertDueAfter(final long durationNs)
    {
        fixture.pass(durationNs - 2 * LATE_NS);
        assertEquals(List.of(), read(RETRY_TOPIC));
        fixture.pass(4 * LATE_NS);
        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
    }
}
