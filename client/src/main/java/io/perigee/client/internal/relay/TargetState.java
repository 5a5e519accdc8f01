package io.perigee.client.internal.relay;

import io.perigee.client.RecordList;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.admin.RecordCalls;
import io.perigee.client.internal.session.Call;
import io.perigee.client.internal.session.Connection;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordSearch;
import io.perigee.protocol.access.Right;
import io.perigee.transport.session.SessionHandshake;

import java.util.List;

/**
 * The bookmark of a relay, as the target's master or leader has reported it in one term.
 *
 * @param logId       of the target.
 * @param term        of the target.
 * @param end         the queue offset after the bookmark; 0 if there is none.
 * @param storeTimeMs of the bookmark, at the target.
 * @param bookmark    null if there is none, or if it cannot be read.
 */
record TargetState(long logId, long term, long end, long storeTimeMs, BookmarkMessage bookmark)
{
    /** A call starts again in each session, so all its answers belong to the term of the handshake. */
    static Call<TargetState> read(final RelaySetup setup, final Connection target)
    {
        final String topic = setup.bookmarkTopic();
        final RecordList none = new RecordList(List.of(), 0, 0);
        return RecordCalls.search(RecordSearch.LAST_VALUE, topic, BookmarkMessage.KEY, 0,
            (record) -> new StoredMessage(topic, target.broker(), record))
            .recover(ErrorCode.TOPIC_NOT_FOUND, none)
            .recover(ErrorCode.LAST_VALUES_NOT_KEPT, none)
            .handle((result) -> Call.done(result.ifDenied(target.needs(Right.READ, topic)).about(topic)))
            .map((found) -> of(target.session().handshake(), found.rows()));
    }

    private static TargetState of(final SessionHandshake broker, final List<RecordList.Row> rows)
    {
        if (rows.isEmpty())
        {
            return new TargetState(broker.logId(), broker.term(), 0, 0, null);
        }
        final RecordView record = rows.get(0).message().record();
        return new TargetState(broker.logId(), broker.term(), record.queueOffset() + 1, record.storeTimestampMs(),
            BookmarkMessage.decode(record));
    }
}
