package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.PerigeeException;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.concurrent.TimeUnit;

/**
 * Queues that cannot be read for now. Each is reported once for each reason, and pauses while the others go on.
 */
public final class QueueRefusals
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final SubscriberTopics topics;
    private final SubscriptionListener listener;
    private final Namespace namespace;
    /** One of the refused queues; null if there is none. */
    private QueueSubscription refused;
    private QueueSubscription blocked;
    private PerigeeException blockage;
    private boolean isPausing;
    private long nowNs;
    private long retryNs;

    public QueueRefusals(final SubscriberTopics topics, final SubscriptionListener listener, final Namespace namespace)
    {
        this.topics = topics;
        this.listener = listener;
        this.namespace = namespace;
    }

    /** Report a queue, and pause it until the next retry. */
    public void refuse(final QueueSubscription queue, final ErrorCode code, final String explanation)
    {
        retryNs = isPausing ? retryNs : nowNs + RETRY_NS;
        isPausing = true;
        queue.isPaused(true);
        report(queue, code, explanation);
    }

    /** Pause a queue until the application seeks, or the session ends: a retry would meet the same message. */
    public void block(final QueueSubscription queue, final ErrorCode code, final String explanation)
    {
        blocked = queue;
        blockage = new PerigeeException(code, explanation);
        refuse(queue, code, explanation);
    }

    /** Report a queue whose request is repeated elsewhere. */
    public void report(final QueueSubscription queue, final ErrorCode code, final String explanation)
    {
        refused = queue;
        if (code != queue.refusal())
        {
            final String detail = ErrorCode.ACCESS_DENIED == code ? denial(queue.topic()) : explanation;
            queue.refusal(code, detail);
            listener.onQueueRefused(queue.topic().name(), queue.queueId(), code, detail);
        }
    }

    /** Returns whether paused queues are to be tried again. */
    public boolean poll(final long newNowNs)
    {
        nowNs = newNowNs;
        if (!isPausing || nowNs - retryNs < 0)
        {
            return false;
        }

        isPausing = false;
        retryNs = nowNs + RETRY_NS;
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.isDenied())
            {
                // The broker does not answer an allowed pull until it has a message.
                isPausing |= queue.isPaused();
                if (!queue.isPaused() && QueueSubscription.State.PULLING == queue.state())
                {
                    queue.clearRefusal();
                }
            }
            queue.isPaused(queue.isPaused() && queue == blocked);
        }
        return true;
    }

    /** Throw why a queue is blocked, if one is. */
    public void throwBlockage()
    {
        if (null != blocked)
        {
            if (blocked.isPaused())
            {
                throw blockage;
            }
            blocked = null;
        }
    }

    public void onSessionEnded()
    {
        blocked = null;
    }

    /** Why one of the queues or topics is refused; OK if none is. */
    public ErrorCode fault()
    {
        if (null != refused && (ErrorCode.OK == refused.refusal() || !topics.contains(refused)))
        {
            refused = null;
            for (final QueueSubscription queue : topics.queues())
            {
                refused = ErrorCode.OK == queue.refusal() ? refused : queue;
            }
        }

        return null != refused ? refused.refusal() : null == topics.hidden() ? ErrorCode.OK : ErrorCode.ACCESS_DENIED;
    }

    /** The detail for a topic that the policy denies. */
    public String denial(final TopicSubscription topic)
    {
        return AccessRefusals.needs(Right.READ, namespace.qualify(topic.name()));
    }

    public String faultDetail()
    {
        if (ErrorCode.ACCESS_DENIED == fault())
        {
            return denial(null == refused ? topics.hidden() : refused.topic());
        }
        return ErrorCode.OK == fault() ? "" : "queue " + refused.queueId() + " of '" + refused.topic().name() + "'" +
            (refused.refusalDetail().isEmpty() ? "" : ": " + refused.refusalDetail());
    }
}
