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
    /**
     * A call starts again in each session, so all its answers belong to the term of the handshake. The short bookmark
     * is read first, so the full one is either newer or the one that it continues.
     */
    static Call<TargetState> read(final RelaySetup setup, final Connection target)
    {
        final String topic = setup.bookmarkTopic();
        return TopicCalls.describe(topic).then((info) -> QueueCalls.range(topic, info.topicId(), 0))
            .then((range) -> value(topic, BookmarkMessage.SHORT_KEY, target)
            .then((later) -> value(topic, BookmarkMessage.KEY, target)
            .map((full) -> of(target.session().handshake(), range.maxOffset(), full, later))))
            .handle((result) -> ErrorCode.TOPIC_NOT_FOUND == result.status() ?
            Call.value(of(target.session().handshake(), 0, null, null)) :
            Call.done(result.ifDenied(target.needs(Right.READ, topic)).about(topic)));
    }

    /** The result is null if the key has no value. */
    private static Call<RecordView> value(final String topic, final String key, final Connection target)
    {
        final Function<RecordView, StoredMessage> copier = (it) -> new StoredMessage(topic, target.broker(), it);
        return RecordCalls.search(RecordSearch.LAST_VALUE, topic, key, 0, 0, copier)
            .recover(ErrorCode.LAST_VALUES_NOT_KEPT, new RecordList(List.of(), 0, 0))
            .map((found) -> found.rows().isEmpty() ? null : found.rows().get(0).message().record());
    }

    private static TargetState of(
        final SessionHandshake broker, final long queueEnd, final RecordView full, final RecordView later)
    {
        if (null == full)
        {
            return new TargetState(broker.logId(), broker.ancestorIds(), broker.term(), 0, queueEnd, 0, null);
        }
        final BookmarkMessage bookmark = BookmarkMessage.decodeFull(full);
        final RecordView newest =
            null != bookmark && null != later && bookmark.advance(full.queueOffset(), later) ? later : full;
        final long end = newest.queueOffset() + 1;
        return new TargetState(broker.logId(), broker.ancestorIds(), broker.term(), end, Math.max(end, queueEnd),
            newest.storeTimestampMs(), bookmark);
    }
}
