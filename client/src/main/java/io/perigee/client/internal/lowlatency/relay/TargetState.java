package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.RecordList;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.lowlatency.admin.QueueCalls;
import io.perigee.client.internal.lowlatency.admin.RecordCalls;
import io.perigee.client.internal.lowlatency.admin.TopicCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordSearch;
import io.perigee.protocol.access.Right;
import io.perigee.transport.session.SessionHandshake;

import java.util.List;
import java.util.function.Function;

/**
 * The bookmark of a relay, as the target's master or leader has reported it in one term.
 *
 * @param logId       of the target.
 * @param ancestorIds of that log, the newest last.
 * @param term        of the target.
 * @param end         the queue offset after the bookmark; 0 if there is none.
 * @param queueEnd    of the bookmark's queue; higher if that has a later message which is no bookmark.
 * @param storeTimeMs of the bookmark, at the target.
 * @param bookmark    null if there is none, or if it cannot be read.
 */
record TargetState(
    long logId, List<Long> ancestorIds, long term, long end, long queueEnd, long storeTimeMs, BookmarkMessage bookmark)
{
    /** A call starts again in each session, so all its answers belong to the term of the handshake. */
    static Call<TargetState> read(final RelaySetup setup, final Connection target)
    {
        final String topic = setup.bookmarkTopic();
        final Function<RecordView, StoredMessage> copier = (it) -> new StoredMessage(topic, target.broker(), it);
        final Call<RecordList> value =
            RecordCalls.search(RecordSearch.LAST_VALUE, topic, BookmarkMessage.KEY, 0, copier)
            .recover(ErrorCode.LAST_VALUES_NOT_KEPT, new RecordList(List.of(), 0, 0));
        return TopicCalls.describe(topic).then((info) -> QueueCalls.range(topic, info.topicId(), 0))
            .then((range) -> value.map((found) -> of(target.session().handshake(), range.maxOffset(), found.rows())))
            .handle((result) -> ErrorCode.TOPIC_NOT_FOUND == result.status() ?
            Call.value(of(target.session().handshake(), 0, List.of())) :
            Call.done(result.ifDenied(target.needs(Right.READ, topic)).about(topic)));
    }

    private static TargetState of(final SessionHandshake broker, final long queueEnd, final List<RecordList.Row> rows)
    {
        if (rows.isEmpty())
        {
            return new TargetState(broker.logId(), broker.ancestorIds(), broker.term(), 0, queueEnd, 0, null);
        }
        final RecordView record = rows.get(0).message().record();
        final long end = record.queueOffset() + 1;
        return new TargetState(broker.logId(), broker.ancestorIds(), broker.term(), end, Math.max(end, queueEnd),
            record.storeTimestampMs(), BookmarkMessage.decode(record));
    }
}
