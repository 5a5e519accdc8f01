package io.perigee.broker;

import io.perigee.broker.state.BrokerCounters;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RetryTest extends RetryFixture
{
    @Test
    void shouldDeliverAMessageAgainWhenItsDelayIsOver()
    {
        final long position = send("one");
        final int groupId = join();
        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(FIRST_DELAY_NS - LATE_NS);
        assertEquals(List.of(), read(RETRY_TOPIC));
        fixture.pass(2 * LATE_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
        assertEquals("%RETRY%desk", fixture.broker().topics().changedSince(0).get(1).name());
    }

    @Test
    void shouldNotConfirmARetryThatNoRequiredSlaveHas()
    {
        final long position = send("one");
        final int groupId = join();
        fixture.requireSlaves(1);

        assertEquals(ErrorCode.SLAVE_NOT_AVAILABLE, sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES));
        assertEquals(ErrorCode.SLAVE_NOT_AVAILABLE, sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.requireSlaves(0);
        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES));
    }

    @Test
    void shouldStoreAMessageAsDeadLetterAfterItsLastRetry()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, 1, 1));
        fixture.pass(TimeUnit.SECONDS.toNanos(2));
        final long retryPosition = positions(RETRY_TOPIC).get(0);
        assertEquals(ErrorCode.OK, sendBack(join(), RETRY_TOPIC, retryPosition, 1, 1));
        fixture.pass(LATE_NS);
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, DEAD_LETTER, RETRIES));
        fixture.pass(LATE_NS);

        assertEquals(List.of("one 2 orders", "one 1 orders"), read(RETRY_TOPIC + 1));
        assertEquals("%DLQ%desk", fixture.broker().topics().changedSince(0).get(2).name());
    }

    @Test
    void shouldDeliverAMessageOnceToEachGroupThatHasFailedOnIt()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join("desk"), TOPIC, position, 1, RETRIES));
        assertEquals(ErrorCode.OK, sendBack(join("risk"), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(TimeUnit.SECONDS.toNanos(2));
        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
        fixture.stop();
        fixture.start();
        assertEquals(ErrorCode.OK, sendBack(join("risk"), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(FIRST_DELAY_NS - TimeUnit.SECONDS.toNanos(1));
        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC + 1));
        fixture.pass(FIRST_DELAY_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC + 1));
        assertEquals("%RETRY%risk", fixture.broker().topics().changedSince(0).get(2).name());
    }

    @Test
    void shouldDeliverAMessageOnceWhenTheBrokerIsKilled()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.killAndStart();
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(FIRST_DELAY_NS + LATE_NS);
        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
        fixture.killAndStart();
        fixture.pass(FIRST_DELAY_NS + LATE_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
    }

    @Test
    void shouldRememberDelayedMessagesInSnapshots()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.stop();
        fixture.start();
        fixture.pass(FIRST_DELAY_NS + LATE_NS);
        fixture.stop();
        fixture.start();
        fixture.pass(FIRST_DELAY_NS + LATE_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
    }

    @Test
    void shouldDeliverAMessageOnceWhenTheTermEnds()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, 1, RETRIES));
        for (int i = 0; i < 300; i++)
        {
            fixture.cycle(TimeUnit.MILLISECONDS.toNanos(10));
            if (i >= 98 && i < 104)
            {
                fixture.broker().endTerm();
            }
        }

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
    }

    @Test
    void shouldKeepDelayedMessagesWhileSegmentsAreDeleted()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        final String body = "x".repeat(1000);
        for (int i = 0; i < 1000; i++)
        {
            producer.send(TOPIC, 1, body);
            producer.offsetOfStored();
            fixture.cycle(TimeUnit.MILLISECONDS.toNanos(2));
        }
        assertTrue(fixture.counter(BrokerCounters.TYPE_SEGMENTS_REMOVED) >= 8);
        fixture.killAndStart();
        fixture.pass(FIRST_DELAY_NS + LATE_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
    }

    @Test
    void shouldNotCopyManyDelayedMessagesAllTheTime()
    {
        final int groupId = join();
        for (int i = 0; i < 300; i++)
        {
            assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, send("x".repeat(1000)), 18, RETRIES));
        }
        final long before = fixture.counter(BrokerCounters.TYPE_APPEND);
        fixture.pass(TimeUnit.SECONDS.toNanos(1));

        assertTrue(fixture.counter(BrokerCounters.TYPE_APPEND) - before < BrokerFixture.SEGMENT_LENGTH);
    }

    @Test
    void shouldNotKeepTheDiskFullForADelayedMessage()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, 18, RETRIES));
        final String body = "x".repeat(1000);
        final TestClient producer = TestClient.connected(fixture, Lane.REQUEST);
        for (int i = 0; i < 150; i++)
        {
            producer.send(TOPIC, 1, body);
            producer.offsetOfStored();
        }
        fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(Path.of("/data")) * 100 / 91);
        fixture.pass(TimeUnit.SECONDS.toNanos(2));

        producer.send(TOPIC, 1, body);
        assertEquals(ErrorCode.OK.status(), producer.ackStatus());
    }

    @Test
    void shouldLeaveRoomForOffsetsOnADiskWithoutSpace()
    {
        final TestClient other = TestClient.connected(fixture, Lane.REQUEST);
        other.joinGroup("risk");
        final GroupReplyDecoder joined =
            new GroupReplyDecoder().wrapAndApplyHeader(other.reply(), 0, other.replyHeader());
        final int groupId = join();
        for (int i = 0; i < 250; i++)
        {
            assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, send("x".repeat(1000)), 1, RETRIES));
        }
        for (int i = 0; i < 2_000; i++)
        {
            // Another program takes what retention frees.
            fixture.storage.capacityBytes(fixture.storage.usedSpaceBytes(Path.of("/data")));
            fixture.cycle(TimeUnit.MILLISECONDS.toNanos(1));
        }

        for (int offset = 1; offset < 50; offset++)
        {
            other.commitOffset(joined.groupId(), joined.generation(), offset, true);
            assertEquals(ErrorCode.OK.status(),
                new OffsetReplyDecoder().wrapAndApplyHeader(other.reply(), 0, other.replyHeader()).status());
        }
        fixture.storage.capacityBytes(Long.MAX_VALUE);
        fixture.errors.clear();
    }

    @Test
    void shouldForgetDelayedMessagesOfADeletedTopic()
    {
        final long position = send("one");
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        member.deleteTopic("%RETRY%desk");
        fixture.pass(FIRST_DELAY_NS + LATE_NS);
        member = new TestMember(fixture, 1);
        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, 1, RETRIES));
        fixture.pass(FIRST_DELAY_NS + LATE_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC + 1));
    }

    @Test
    void shouldRefuseWhatItCannotDeliverAgain()
    {
        final long position = send("one");
        assertEquals(ErrorCode.NOT_A_MEMBER, sendBack(1, TOPIC, position, NEXT_LEVEL, RETRIES));
        final int groupId = join();
        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(groupId, TOPIC, position + 8, NEXT_LEVEL, RETRIES));
        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(groupId, TOPIC, -1, NEXT_LEVEL, RETRIES));
        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(groupId, TOPIC, Long.MAX_VALUE, NEXT_LEVEL, RETRIES));
        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(groupId, TOPIC, 0, NEXT_LEVEL, RETRIES));
        assertEquals(ErrorCode.MESSAGE_NOT_FOUND, sendBack(groupId, 9, position, NEXT_LEVEL, RETRIES));
        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, Integer.MAX_VALUE, RETRIES));
    }

    @Test
    void shouldRetryAfterTheClockWasSetBack()
    {
        final long position = send("one");
        fixture.stepWallClock(-TimeUnit.DAYS.toMillis(1));

        assertEquals(ErrorCode.OK, sendBack(join(), TOPIC, position, NEXT_LEVEL, RETRIES));
        fixture.pass(FIRST_DELAY_NS - LATE_NS);
        assertEquals(List.of(), read(RETRY_TOPIC));
        fixture.pass(2 * LATE_NS);

        assertEquals(List.of("one 1 orders"), read(RETRY_TOPIC));
    }

    @Test
    void shouldTakeBackAMessageBeforeTheDispatcherPublishesItsPosition()
    {
        final int groupId = join();
        final long position = send("one");
        fixture.positions().dispatch().reset(position);

        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES));
    }
}
