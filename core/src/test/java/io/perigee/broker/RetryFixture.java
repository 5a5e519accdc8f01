package io.perigee.broker;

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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static io.perigee.journal.JournalContext.DISK_DELETE_PERCENT;
import static io.perigee.journal.JournalContext.RETENTION_INTERVAL;
import static io.perigee.journal.JournalContext.RETENTION_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A broker, and a member that sends its messages back. */
abstract class RetryFixture
{
    static final int RETRIES = 16;
    static final int NEXT_LEVEL = 0;
    static final int DEAD_LETTER = -1;
    static final int TOPIC = 1;
    static final int RETRY_TOPIC = 2;
    static final long FIRST_DELAY_NS = TimeUnit.SECONDS.toNanos(10);
    /** Until a message that is due was delivered. */
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    final BrokerFixture fixture = new BrokerFixture(FlushMode.SYNC, (ctx) ->
    {
        ctx.journal().set(RETENTION_LENGTH, 3L * BrokerFixture.SEGMENT_LENGTH).set(DISK_DELETE_PERCENT, 85)
            .set(RETENTION_INTERVAL, TimeUnit.MILLISECONDS.toNanos(5));
        ctx.set(CHECKPOINT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20));
    });
    TestMember member = new TestMember(fixture, 1);

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
        assertEquals(List.of(), fixture.terminations);
    }

    int join()
    {
        return join("desk");
    }

    int join(final String group)
    {
        member = new TestMember(fixture, 1);
        member.joinGroup(group);
        return new GroupReplyDecoder()
            .wrapAndApplyHeader(member.frame(GroupReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).groupId();
    }

    long send(final String body)
    {
        member.send(TOPIC, 0, body);

        return storedPosition();
    }

    long storedPosition()
    {
        return new SendAckDecoder()
            .wrapAndApplyHeader(member.frame(SendAckDecoder.TEMPLATE_ID), 0, member.replyHeader())
            .results().next().position();
    }

    ErrorCode sendBack(
        final int groupId, final int topicId, final long position, final int level, final int maxCount)
    {
        member.sendBack(groupId, topicId, position, level, maxCount);
        return ErrorCode.of(new OffsetReplyDecoder()
            .wrapAndApplyHeader(member.frame(OffsetReplyDecoder.TEMPLATE_ID), 0, member.replyHeader()).status());
    }

    /** Body, reconsume count and original topic of all messages in a topic. */
    List<String> read(final int topicId)
    {
        return records(topicId).stream().map((view) ->
        {
            final Map<String, String> properties = new HashMap<>();
            PropertiesCodec.decode(view.buffer(), view.propertiesOffset(), view.propertiesLength(), properties);
            return view.buffer().getStringWithoutLengthAscii(view.bodyOffset(), view.bodyLength()) + ' ' +
                view.reconsumeCount() + ' ' + properties.get("RETRY_TOPIC");
        }).toList();
    }

    List<Long> positions(final int topicId)
    {
        return records(topicId).stream().map(RecordView::position).toList();
    }

    List<RecordView> records(final int topicId)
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
