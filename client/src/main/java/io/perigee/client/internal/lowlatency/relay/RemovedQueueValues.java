package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.RecordList;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.lowlatency.admin.CallSession;
import io.perigee.client.internal.lowlatency.admin.RecordCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.journal.record.RecordView;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Searches the source for the last values that a snapshot lacks. A removed queue keeps its values, but no subscriber
 * can read it.
 */
final class RemovedQueueValues implements AutoCloseable
{
    /** The start of the next search in each topic that is not finished. */
    private final ArrayDeque<Start> starts = new ArrayDeque<>();
    private final RelaySetup setup;
    private final long endPosition;
    private final Consumer<StoredMessage> handler;
    private final CallSession session;
    private PendingCall<List<RecordList.Row>> call;

    private record Start(String topic, int queueId, long queueOffset)
    {
    }

    /** @param endPosition the handler gets all values before it, and at least the oldest value of each queue. */
    RemovedQueueValues(final RelaySetup setup, final long endPosition, final Consumer<StoredMessage> handler)
    {
        this.setup = setup;
        this.endPosition = endPosition;
        this.handler = handler;
        session = new CallSession(setup.source(), setup.sourceBroker(), Connection.ANY_REPLICA, () -> {}, (it) -> {});
    }

    /** Search a queue of a topic, and all queues with higher ids. */
    void add(final String topic, final int firstQueueId)
    {
        starts.add(new Start(topic, firstQueueId, 0));
    }

    /**
     * Returns true once all topics are finished.
     *
     * @throws io.perigee.client.PerigeeException if a search fails.
     */
    boolean poll()
    {
        if (null == call && !starts.isEmpty())
        {
            call = session.connection().calls().start(() -> search(starts.element()), Retry.NEVER, 0, 0);
        }
        session.poll(setup.source().nanoClock().nanoTime());
        if (null != call && call.isDone())
        {
            onRows(call.result().get());
            call = null;
        }
        return starts.isEmpty();
    }

    RelayFault fault()
    {
        return RelayFault.atSource(setup, session.connection().fault(), session.connection().explanation());
    }

    @Override
    public void close()
    {
        session.connection().close();
    }

    private Call<List<RecordList.Row>> search(final Start start)
    {
        final Connection source = session.connection();
        return RecordCalls.queueValues(start.topic, start.queueId, start.queueOffset,
            (value) -> new StoredMessage(start.topic, source.broker(), value)).map(RecordList::rows).about(start.topic);
    }

    private void onRows(final List<RecordList.Row> rows)
    {
        final String topic = starts.remove().topic;
        rows.forEach((row) -> handler.accept(row.message()));
        if (!rows.isEmpty())
        {
            final RecordView last = rows.get(rows.size() - 1).message().record();
            starts.push(last.position() < endPosition ?
                new Start(topic, last.queueId(), last.queueOffset() + 1) : new Start(topic, last.queueId() + 1, 0));
        }
    }
}
