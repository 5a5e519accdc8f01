package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.GuardedHandler;
import io.perigee.protocol.ErrorCode;

/**
 * Guards the polls and the close of a subscriber against its own handler, other threads, and the close of its client.
 */
public abstract class PolledSubscriber implements Subscriber
{
    final CallGuard guard;
    boolean isClosed;

    private final GuardedHandler handler;
    private boolean isPolling;

    PolledSubscriber(final ClientContext context, final Subscription subscription)
    {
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
                closeSessions();
            }
        }
        finally
        {
            guard.close();
            guard.leave(outer);
        }
    }

    /** A handler calls this to make its message the last one of the poll, as if the limit were reached. */
    public abstract void stopPoll();

    abstract int pollSessions(MessageHandler messageHandler, int limit);

    abstract void closeSessions();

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
            return pollSessions(handler.wrap(messageHandler), limit);
        }
        finally
        {
            isPolling = false;
        }
    }
}
