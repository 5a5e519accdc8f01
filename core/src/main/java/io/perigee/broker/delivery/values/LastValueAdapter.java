package io.perigee.broker.delivery.values;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.queue.QueuePulls;
import io.perigee.broker.delivery.queue.QueueSource;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PullLastValuesDecoder;

import java.util.IdentityHashMap;
import java.util.Map;

/** Receives the frame that makes the next pull of a session one of last values. Part of delivery. */
public final class LastValueAdapter
{
    record Request(long pullId, boolean conflates, boolean isInSnapshot, long snapshotOffset, long resumeOffset)
    {
    }

    private final Map<DeliverySession, Request> requests = new IdentityHashMap<>();
    private final LastValueReader reader;

    public LastValueAdapter(final LastValueFeed feed, final RecordPublisher records)
    {
        reader = new LastValueReader(feed, new LastValuePublisher(records), records.budget());
    }

    public void onRequest(final DeliverySession session, final PullLastValuesDecoder frame)
    {
        requests.put(session, new Request(frame.pullId(), 1 == frame.conflates(), 1 == frame.isInSnapshot(),
            frame.snapshotOffset(), frame.resumeOffset()));
    }

    /** Let a new pull read last values if that was requested for its id. It ends if it has another source already. */
    public void open(final QueueCursor cursor, final QueuePulls pulls)
    {
        final PullSession pull = cursor.pull;
        final Request request = requests.remove(pull.session());
        if (null == request || pull.id() != request.pullId || pull.isOver())
        {
            return;
        }

        if (pull.source() instanceof final QueueSource messages)
        {
            pull.turnTo(new LastValueSource(messages, pulls, reader, request));
        }
        else
        {
            pull.end(ErrorCode.REQUEST_INVALID);
        }
    }

    /** A session is over. */
    public void remove(final DeliverySession session)
    {
        requests.remove(session);
    }
}
