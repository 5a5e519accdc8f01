package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.GuardedHandler;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;

/**
 * The calls that all subscribers have in common. It guards polls and the close against the subscriber's own handler,
 * other threads, and the close of its client.
 */
public abstract class PolledSubscriber implements Subscriber
{
    static final MessageHandler NO_HANDLER = (message) -> {};

    final ClientContext context;
    final SubscriberTopics topics;
    final Connection connection;
    final CallGuard guard;
    boolean isClosed;
    private final SessionPair pair;

    private final GuardedHandler handler;
    private boolean isPolling;

    PolledSubscriber(final ClientContext context, final Subscription subscription, final SessionPair pair)
    {
        this.context = context;
        this.pair = pair;
        topics = pair.topics;
        connection = pair.connection;
        guard = new CallGuard(context.monitor());
        guard.topics(this::topic);
        handler = new GuardedHandler(subscription, guard);
    }

    public final CallGuard guard()
    {
        return guard;
    }

    @Override
    public int poll(final MessageHandler messageHandler, final int limit)
    {
        final long outer = guard.enter();
        try
        {
            if (isPolling)
            {
                throw guard.misuse(outer, "a message handler must not poll its subscriber");
            }
            if (!isClosed && guard.isClientClosed())
            {
                guard.reporter().log(ErrorCode.CLIENT_CLOSED, "polls deliver no more messages");
                closeNow();
            }
            return isClosed ? 0 : pollOpen(messageHandler, limit);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public boolean isClosed()
    {
        return isClosed || guard.isClientClosed();
    }

    @Override
    public void closeNow()
    {
        checkNotPolling();
        final long outer = guard.enter();
        try
        {
            if (!isClosed)
            {
                isClosed = true;
                pair.close();
            }
        }
        finally
        {
            guard.close();
            guard.leave(outer);
        }
    }

    @Override
    public final boolean isConnected()
    {
        return pair.isConnected() && !isClosed();
    }

    @Override
    public final ErrorCode lastSessionEnd()
    {
        return connection.lastSessionEnd();
    }

    @Override
    public final BrokerInfo broker()
    {
        return connection.broker();
    }

    @Override
    public final int topicId(final String topic)
    {
        final TopicSubscription known = topics.topic(topic);
        return null == known ? 0 : known.topicId();
    }

    @Override
    public final String topic(final int topicId)
    {
        final TopicSubscription known = topics.topic(topicId);
        return null == known ? null : known.name();
    }

    @Override
    public final int queueCount(final String topic)
    {
        final TopicSubscription known = topics.topic(topic);
        return null == known ? 0 : known.queueCount();
    }

    @Override
    public final long nextOffset(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? QueuePosition.UNKNOWN : queue.position().nextOffset();
    }

    @Override
    public final long missedMessages(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? 0 : queue.missedMessages();
    }

    @Override
    public final long maxOffset(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? QueuePosition.UNKNOWN : queue.maxOffset();
    }

    @Override
    public final long minOffset(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? QueuePosition.UNKNOWN : queue.minOffset();
    }

    @Override
    public final void awaitConnected(final Duration timeout)
    {
        if (isClosed())
        {
            throw new IllegalStateException("the subscriber is closed");
        }
        final Deadline deadline = new Deadline(context, timeout);
        connection.clearFault();
        while (!isConnected())
        {
            poll(NO_HANDLER, 0);
            if (!isConnected())
            {
                connection.check(deadline);
                deadline.idle(0);
            }
            else if (topics.areAllDenied())
            {
                throw new PerigeeException(ErrorCode.ACCESS_DENIED, faultDetail());
            }
        }
    }

    @Override
    public final ErrorCode fault()
    {
        return guard.isClientClosed() ? ErrorCode.CLIENT_CLOSED : pair.fault();
    }

    @Override
    public final String faultDetail()
    {
        return pair.faultDetail();
    }

    /** A handler calls this to make its message the last one of the poll, as if the limit were reached. */
    public final void stopPoll()
    {
        pair.delivery().stopPoll();
    }

    final QueueSubscription queue(final int topicId, final int queueId)
    {
        final TopicSubscription topic = topics.topic(topicId);
        return null == topic ? null : topic.queue(queueId);
    }

    final void checkNotPolling()
    {
        final long outer = guard.enter();
        final boolean isInHandler = isPolling;
        guard.leave(outer);
        if (isInHandler)
        {
            throw guard.misuse(outer, "a message handler must not close its subscriber");
        }
    }

    private int pollOpen(final MessageHandler messageHandler, final int limit)
    {
        guard.reporter().poll();
        isPolling = true;
        try
        {
            return pair.poll(handler.wrap(messageHandler), limit);
        }
        finally
        {
            isPolling = false;
        }
    }
}
