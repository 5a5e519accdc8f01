package io.perigee.broker;

import io.perigee.broker.config.BrokerCounters;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static io.perigee.broker.config.BrokerContext.MAX_DELAYED_MESSAGES;
import static io.perigee.journal.JournalContext.RETENTION_INTERVAL;
import static io.perigee.journal.JournalContext.RETENTION_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RetryTest
{
    private static final int RETRIES = 16;
    private static final int MAX_DELAYED = 300;
    private static final int NEXT_LEVEL = 0;
    private static final int DEAD_LETTER = -1;
    private static final int TOPIC = 1;
    private static final int RETRY_TOPIC = 2;
    private static final long FIRST_DELAY_NS = TimeUnit.SECONDS.toNanos(10);
    /** Until a message that is due was delivered. */
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) ->
    {
        ctx.journal().set(RETENTION_LENGTH, 3L * BrokerFixture.SEGMENT_LENGTH)
            .set(RETENTION_INTERVAL, TimeUnit.MILLISECONDS.toNanos(5));
        ctx.set(CHECKPOINT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20)).set(MAX_DELAYED_MESSAGES, 2 * MAX_DELAYED);
    });
    private TestMember member = new TestMember(fixture, 1);

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
        assertEquals(List.of(), fixture.terminations);
    }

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
        for (int i = 0; i < MAX_DELAYED; i++)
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
        for (int i = 1; i < MAX_DELAYED; i++)
        {
            assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, send("next"), NEXT_LEVEL, RETRIES));
        }
        assertEquals(ErrorCode.LIMIT_REACHED, sendBack(groupId, TOPIC, send("last"), NEXT_LEVEL, RETRIES));
    }

    @Test
    void shouldLeaveRoomForOtherGroupsAndDeadLetters()
    {
        final int groupId = join();
        long position = send("one");
        while (ErrorCode.OK == sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES))
        {
            position = send("next");
        }

        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, DEAD_LETTER, RETRIES));
        assertEquals(ErrorCode.OK, sendBack(join("risk"), TOPIC, position, NEXT_LEVEL, RETRIES));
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
        fixture.positions().dispatch().set(position);

        assertEquals(ErrorCode.OK, sendBack(groupId, TOPIC, position, NEXT_LEVEL, RETRIES));
    }

    private int join()
    {
        return join("desk");
    }

    private int join(final String group)
    {
        member = new TestMember(fixture, 1);
        member.joinGroup(group);
        return new GroupReplyDecoder()
            .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).groupId();
    }

    private long send(final String body)
    {
        member.send(TOPIC, 0, body);
        return new SendAckDecoder()
            .wrapAndApplyHeader(member.frame(SendAckDecoder.TEMPLATE_ID), 0, member.replyHeader())
            .results().next().position();
    }

    private ErrorCode sendBack(
        final int groupId, final int topicId, final long position, final int level, final int maxCount)
    {
        member.sendBack(groupId, topicId, position, level, maxCount);
        return ErrorCode.of(new OffsetReplyDecoder()
            .wrapAndApplyHeader(member.frame(OffsetReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).status());
    }

    /** Body, reconsume count and original topic of all messages in a topic. */
    private List<String> read(final int topicId)
    {
        return records(topicId).stream().map((view) ->
        {
            final Map<String, String> properties = new HashMap<>();
            PropertiesCodec.decode(view.buffer(), view.propertiesOffset(), view.propertiesLength(), properties);
            return view.buffer().getStringWithoutLengthAscii(view.bodyOffset(), view.bodyLength()) + ' ' +
                view.reconsumeCount() + ' ' + properties.get("RETRY_TOPIC");
        }).toList();
    }

    private List<Long> positions(final int topicId)
    {
        return records(topicId).stream().map(RecordView::position).toList();
    }

    private List<RecordView> records(final int topicId)
    {
        final TestClient consumer = TestClient.connected(fixture, Lane.DELIVERY);
        consumer.pullQueue(topicId, 0);
        final List<RecordView> records = new ArrayList<>();
        MutableDirectBuffer frame = consumer.reply();
        while (null != frame)
        {
            if (RecordsDecoder.TEMPLATE_ID == consumer.templateId(frame))
            {
                final DirectBuffer bytes = new UnsafeBuffer();
                new RecordsDecoder().wrapAndApplyHeader(frame, 0, consumer.replyHeader()).wrapRecords(bytes);
                int offset = 0;
                while (offset < bytes.capacity())
                {
                    records.add(new RecordView().wrap(bytes, offset));
                    offset += records.get(records.size() - 1).length();
                }
            }
            frame = consumer.reply();
        }

        return records;
    }
}
