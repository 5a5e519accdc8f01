package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.PerigeeException;
import io.perigee.client.RecordList;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordSearch;
import io.perigee.protocol.RecordsReplyDecoder;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/** The calls of a {@link RecordSearch}. An instance joins the frames of one answer. */
public final class RecordCalls
{
    private final ExpandableArrayBuffer rows = new ExpandableArrayBuffer();
    private final Function<RecordView, StoredMessage> copier;
    private int length;

    private RecordCalls(final Function<RecordView, StoredMessage> copier)
    {
        this.copier = copier;
    }

    public static Call<RecordList> search(
        final int kind,
        final String topic,
        final String key,
        final long fromTimestampMs,
        final long fromPosition,
        final Function<RecordView, StoredMessage> copier)
    {
        if (RecordSearch.LAST_VALUE == kind)
        {
            QueueCalls.checkKey(key);
        }
        else if (key.getBytes(UTF_8).length > RecordSearch.MAX_TEXT_LENGTH)
        {
            throw new PerigeeException(ErrorCode.REQUEST_INVALID,
                "a text to search for can have at most " + RecordSearch.MAX_TEXT_LENGTH + " bytes");
        }

        return TopicCalls.describe(topic).then((info) -> Call.reading(
            (out) -> out.search(kind, info.topicId(), 0, key, fromTimestampMs, 0, fromPosition, 0),
            (answer) -> new RecordCalls(copier).collect(answer)));
    }

    /** The first rows of a search of the kind {@link RecordSearch#QUEUE_VALUES}; none if no value is left. */
    public static Call<RecordList> queueValues(
        final String topic, final int queueId, final long queueOffset, final Function<RecordView, StoredMessage> copier)
    {
        return TopicCalls.describe(topic).then((info) -> Call.reading(
            (out) -> out.search(RecordSearch.QUEUE_VALUES, info.topicId(), queueId, "", 0, 0, queueOffset, 0),
            (answer) -> new RecordCalls(copier).collect(answer)));
    }

    private Call<RecordList> collect(final Answer answer)
    {
        if (ErrorCode.OK != answer.status())
        {
            return Call.done(answer.result(null));
        }

        final RecordsReplyDecoder reply = answer.as(new RecordsReplyDecoder()::wrapAndApplyHeader);
        final byte[] part = new byte[reply.partLength()];
        reply.getPart(part, 0, part.length);
        rows.putBytes(length, part);
        length += part.length;

        return reply.remaining() > 0 ? Call.nextFrame(this::collect) : decode(reply);
    }

    private Call<RecordList> decode(final RecordsReplyDecoder reply)
    {
        final List<RecordList.Row> found = new ArrayList<>();
        int row = 0;
        while (row < length)
        {
            final int start = row + RecordSearch.RECORD_OFFSET;
            final int recordLength = RecordView.check(rows, start, length - start);
            if (recordLength <= 0)
            {
                return Call.failed(ErrorCode.FRAME_INVALID, "a search has returned an invalid record");
            }
            found.add(new RecordList.Row(copier.apply(new RecordView().wrap(rows, start)),
                rows.getInt(row + RecordSearch.BODY_LENGTH_OFFSET, LITTLE_ENDIAN), rows.getLong(row, LITTLE_ENDIAN)));
            row = start + recordLength;
        }

        return Call.value(new RecordList(found, reply.matchCount(), reply.nextDueTimestampMs()));
    }
}
