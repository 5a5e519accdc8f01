package io.perigee.broker;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.PullEncoder;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.SnapshotMarkDecoder;
import io.perigee.protocol.WatchEncoder;
import io.perigee.protocol.WatchMarkDecoder;
import io.perigee.protocol.WatchReplyDecoder;
import io.perigee.protocol.watch.WatchAction;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads queue 0 of the first topic with one watch list. It filters nothing, so a test sees all that travels. */
class WatchClient extends TestClient
{
    static final long MUCH_CREDIT = 1L << 40;

    private static final int LIST_ID = 1;
    private static final int PATTERNS_PER_PART = 64;

    /** Of the last change that was sent. */
    int number;
    int startedNumber = 1;
    int appliedNumber = 1;
    int completeNumber = 1;
    long nextOffset;
    long pullId;
    long receivedBytes;
    int listTopicId = 1;
    boolean takesValues = true;
    boolean conflates;
    boolean isInSnapshot;
    String explanation;

    private final BrokerFixture fixture;
    private final List<String> events = new ArrayList<>();
    private final UnsafeBuffer parts = new UnsafeBuffer(new byte[2 * BrokerFixture.MAX_MESSAGE_LENGTH]);
    private boolean hasTags;
    private long valuesOffset;
    private long snapshotOffset = -1;

    WatchClient(final BrokerFixture fixture)
    {
        super(fixture, Lane.DELIVERY);
        this.fixture = fixture;
        open(Lane.DELIVERY);
    }

    /** Send a change, in as many parts as it takes. */
    WatchClient change(final int action, final String... patterns)
    {
        number++;
        hasTags |= WatchAction.DEFINE_TAGS == action;
        for (int from = 0; 0 == from || from < patterns.length; from += PATTERNS_PER_PART)
        {
            final int to = Math.min(patterns.length, from + PATTERNS_PER_PART);
            part(action, patterns.length == to, Arrays.copyOfRange(patterns, from, to));
        }
        return this;
    }

    void part(final int action, final boolean isLast, final String... patterns)
    {
        final WatchEncoder watch = new WatchEncoder().wrapAndApplyHeader(buffer, 0, header)
            .sessionId(sessionId).sequence(nextSequence++).listId(LIST_ID).topicId(listTopicId).number(number)
            .action(action).isLast(isLast ? 1 : 0);
        final WatchEncoder.PatternsEncoder rows = watch.patternsCount(patterns.length);
        for (final String pattern : patterns)
        {
            rows.next().value(hasTags ? pattern.hashCode() : number).pattern(hasTags ? "" : pattern);
        }
        deliver(watch.encodedLength());
    }

    /** Open a pull where the last one was read to. Unread frames of that one are lost, as in a failover. */
    WatchClient resume(final long credit, final long... tagHashes)
    {
        stop(pullId++);
        receivedBytes = 0;
        pull(pullId, nextOffset, 0, credit, tagHashes);
        return this;
    }

    @Override
    void select(final PullEncoder pull)
    {
        super.select(pull);
        pull.snapshotOffset(snapshotOffset).resumeOffset(nextOffset).isInSnapshot(isInSnapshot ? 1 : 0)
            .conflates(conflates ? 1 : 0);
        if (number > 0)
        {
            pull.valuesOffset(valuesOffset).keyListId(hasTags ? 0 : LIST_ID).tagListId(hasTags ? LIST_ID : 0)
                .takesValues(takesValues ? 1 : 0).startedNumber(startedNumber).appliedNumber(appliedNumber)
                .completeNumber(completeNumber);
        }
    }

    /** Step the broker, and return the new messages, refusals, ends of pulls and complete changes. */
    List<String> events()
    {
        fixture.runUntilIdle();
        read(Integer.MAX_VALUE);
        final List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    void read(final int frameLimit)
    {
        UnsafeBuffer frame;
        for (int i = 0; i < frameLimit && null != (frame = take()); i++)
        {
            if (WatchReplyDecoder.TEMPLATE_ID == templateId(frame))
            {
                final WatchReplyDecoder reply = new WatchReplyDecoder().wrapAndApplyHeader(frame, 0, replyHeader());
                explanation = reply.explanation();
                onStatus(reply.status());
            }
            else if (KeepAliveDecoder.TEMPLATE_ID != templateId(frame) &&
                pullId == frame.getLong(header.encodedLength() + RecordsDecoder.pullIdEncodingOffset()))
            {
                onFrameOfPull(frame);
            }
        }
    }

    void onMessage(final String key, final String body)
    {
        events.add(key + "=" + body.strip());
    }

    void onComplete()
    {
        events.add("complete " + completeNumber);
    }

    private void onFrameOfPull(final UnsafeBuffer frame)
    {
        switch (templateId(frame))
        {
            case RecordsDecoder.TEMPLATE_ID ->
            {
                final RecordsDecoder records = new RecordsDecoder().wrapAndApplyHeader(frame, 0, replyHeader());
                onRecords(parts, records.getRecords(parts, 0, parts.capacity()), records.nextQueueOffset());
            }
            case RecordPartDecoder.TEMPLATE_ID ->
            {
                final RecordPartDecoder part = new RecordPartDecoder().wrapAndApplyHeader(frame, 0, replyHeader());
                final int length = part.recordOffset() + part.getSlice(parts, part.recordOffset(), part.sliceLength());
                if (length == part.recordLengthBytes())
                {
                    onRecords(parts, length, part.nextQueueOffset());
                }
            }
            case SnapshotMarkDecoder.TEMPLATE_ID ->
            {
                final SnapshotMarkDecoder mark = new SnapshotMarkDecoder().wrapAndApplyHeader(frame, 0, replyHeader());
                isInSnapshot = 0 == mark.isEnd();
                snapshotOffset = isInSnapshot ? mark.queueOffset() : snapshotOffset;
                nextOffset = isInSnapshot ? 0 : mark.queueOffset();
            }
            case WatchMarkDecoder.TEMPLATE_ID ->
                onMark(new WatchMarkDecoder().wrapAndApplyHeader(frame, 0, replyHeader()));
            default ->
            {
                final PullEndDecoder end = new PullEndDecoder().wrapAndApplyHeader(frame, 0, replyHeader());
                nextOffset = end.nextQueueOffset();
                onStatus(end.status());
            }
        }
    }

    private void onStatus(final int status)
    {
        if (ErrorCode.OK != ErrorCode.of(status))
        {
            events.add(ErrorCode.of(status).name());
        }
    }

    private void onMark(final WatchMarkDecoder mark)
    {
        nextOffset = mark.nextQueueOffset();
        startedNumber = mark.startedNumber();
        appliedNumber = mark.appliedNumber();
        valuesOffset = 0;
        if (completeNumber != mark.completeNumber())
        {
            completeNumber = mark.completeNumber();
            onComplete();
        }
    }

    private void onRecords(final DirectBuffer records, final int length, final long nextQueueOffset)
    {
        final RecordView record = new RecordView();
        for (int offset = 0; offset < length; offset += record.length())
        {
            record.wrap(records, offset);
            valuesOffset = record.queueOffset() + 1;
            onMessage(records.getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength()),
                records.getStringWithoutLengthUtf8(record.bodyOffset(), record.bodyLength()));
        }
        receivedBytes += length;
        nextOffset = nextQueueOffset;
    }
}
