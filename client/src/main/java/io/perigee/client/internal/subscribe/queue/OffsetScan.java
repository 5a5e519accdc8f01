package io.perigee.client.internal.subscribe.queue;

import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.function.ObjLongConsumer;

/**
 * Queries one kind of offset of many queues, a few at a time. A queue that the broker refuses is left out.
 */
public final class OffsetScan
{
    private static final int MAX_QUERIES = 64;
    private static final QueueSubscription[] NO_QUEUES = {};

    private final SubscriberProxy requests;
    private final int kind;
    private final ObjLongConsumer<QueueSubscription> results;
    private final Long2ObjectHashMap<QueueSubscription> pending = new Long2ObjectHashMap<>();
    private QueueSubscription[] queues = NO_QUEUES;
    private int next;

    /**
     * @param kind of {@link SubscriberProxy#offsetQuery}.
     */
    public OffsetScan(final SubscriberProxy requests, final int kind, final ObjLongConsumer<QueueSubscription> results)
    {
        this.requests = requests;
        this.kind = kind;
        this.results = results;
    }

    /** Only when it is done, or in a new session. */
    public void begin(final QueueSubscription[] newQueues)
    {
        queues = newQueues;
        next = 0;
        pending.clear();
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
            final long sequence = requests.offsetQuery(queue.topic().topicId(), queue.queueId(), 0, kind);
            if (sequence < 0)
            {
                return;
            }
            pending.put(sequence, queue);
            next++;
        }
    }

    /** Returns false if this did not ask. */
    public boolean onReply(final long requestSequence, final ErrorCode status, final long queueOffset)
    {
        final QueueSubscription queue = pending.remove(requestSequence);
        if (null != queue && ErrorCode.OK == status)
        {
            results.accept(queue, queueOffset);
        }

        return null != queue;
    }
}
