package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.ErrorCode;

import java.util.function.ObjLongConsumer;

/**
 * Queries one kind of offset of many queues, a few at a time. A queue that the broker refuses is left out.
 */
public final class OffsetScan
{
    private static final int MAX_QUERIES = 64;
    private static final QueueSubscription[] NO_QUEUES = {};

    private final RequestProxy requests;
    private final int kind;
    private final ObjLongConsumer<QueueSubscription> results;
    private final BoundCalls<QueueSubscription> pending;
    private QueueSubscription[] queues = NO_QUEUES;
    private int next;

    /**
     * @param kind of {@link RequestProxy#offsetQuery}.
     */
    public OffsetScan(final Calls calls, final int kind, final ObjLongConsumer<QueueSubscription> results)
    {
        this.requests = calls.requests();
        this.pending = calls.bind(this::onAnswer);
        this.kind = kind;
        this.results = results;
    }

    /** Only when it is done, or in a new session. */
    public void begin(final QueueSubscription[] newQueues)
    {
        queues = newQueues;
        next = 0;
        pending.cancelAll();
    }

    public void onSessionOpen()
    {
        begin(NO_QUEUES);
    }

    public boolean isDone()
    {
        return next == queues.length && pending.isEmpty();
    }

    public void poll()
    {
        while (next < queues.length && pending.size() < MAX_QUERIES)
        {
            final QueueSubscription queue = queues[next];
            if (!pending.add(queue, requests.offsetQuery(queue.topic().topicId(), queue.queueId(), 0, kind)))
            {
                return;
            }
            next++;
        }
    }

    private void onAnswer(final QueueSubscription queue, final Answer answer)
    {
        if (ErrorCode.OK == answer.status())
        {
            results.accept(queue, answer.queueOffset());
        }
    }
}
