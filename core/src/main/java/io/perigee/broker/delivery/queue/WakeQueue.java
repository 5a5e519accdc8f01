package io.perigee.broker.delivery.queue;

import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.lang.invoke.VarHandle;

/**
 * Carries queues with new messages from the dispatcher to the delivery agent, if pulls wait for them. Each side sets
 * its flag, then reads the other's: with a full fence in between, at least one of them sees the other, and no wake-up
 * is lost (Dekker's rule).
 */
public final class WakeQueue
{
    private final int maxQueues;
    private final TopicTable topics;
    /** Created for the first waiter: by then the log was replayed, and all queues of a higher limit are known. */
    private OneToOneConcurrentArrayQueue<TopicQueue> queues;

    /**
     * An empty queue.
     *
     * @param maxQueues how many queues the broker may have, unless it has more already.
     * @param topics    that it has.
     */
    public WakeQueue(final int maxQueues, final TopicTable topics)
    {
        this.maxQueues = maxQueues;
        this.topics = topics;
    }

    /**
     * Make the end of the queues that were passed visible before their flags are read. The dispatcher only, once for a
     * batch, before {@link #wake(TopicQueue)}.
     */
    public void beforeWake()
    {
        VarHandle.fullFence();
    }

    /**
     * A queue has new messages. The dispatcher only.
     *
     * @param queue that was passed.
     */
    public void wake(final TopicQueue queue)
    {
        if (queue.hasWaiters() && !queue.isWakePending())
        {
            queue.isWakePending(true);
            if (!queues.offer(queue))
            {
                throw new IllegalStateException("more queues than the broker may have wait to be served");
            }
        }
    }

    /**
     * The next queue that has a message for its long polls. Called by the delivery agent only.
     *
     * @return null if there is none.
     */
    TopicQueue poll()
    {
        final TopicQueue queue = null == queues ? null : queues.poll();
        if (null != queue)
        {
            queue.isWakePending(false);
            VarHandle.fullFence();
        }

        return queue;
    }

    /**
     * Announce a waiting pull; afterwards the end of the queue must be read once more. Delivery only.
     *
     * @param queue that it waits for.
     */
    public void announceWaiter(final TopicQueue queue)
    {
        if (null == queues)
        {
            // Queues of deleted topics may still be among them.
            queues = new OneToOneConcurrentArrayQueue<>(Math.max(2, 2 * Math.max(maxQueues, topics.queueCount())));
        }
        queue.hasWaiters(true);
        VarHandle.fullFence();
    }
}
