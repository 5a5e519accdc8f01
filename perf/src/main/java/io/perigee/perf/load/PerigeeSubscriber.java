package io.perigee.perf.load;

import io.perigee.client.DirectReadState;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayUtil;

import java.time.Duration;
import java.util.Arrays;

/**
 * The consumers of one subscription of the low-latency API, which are polled in turn.
 */
final class PerigeeSubscriber implements LoadSubscriber
{
    private static final Duration LAST_WAIT = Duration.ofMillis(1);

    private final boolean isDirect;

    private Subscriber[] subscribers = {};
    private MessageHandler[] handlers = {};
    private int connectedCount;
    private Deadline deadline = Deadline.after(LoadTarget.CONNECT_TIMEOUT);

    PerigeeSubscriber(final boolean isDirect)
    {
        this.isDirect = isDirect;
    }

    PerigeeSubscriber add(final Subscriber subscriber, final MessageHandler handler)
    {
        subscribers = ArrayUtil.add(subscribers, subscriber);
        handlers = ArrayUtil.add(handlers, handler);
        return this;
    }

    @Override
    public int poll(final int limit)
    {
        int count = 0;
        for (int i = 0; i < subscribers.length; i++)
        {
            count += subscribers[i].poll(handlers[i], limit);
        }
        return count;
    }

    @Override
    public boolean isConnected()
    {
        while (connectedCount < subscribers.length && isConnected(subscribers[connectedCount]))
        {
            connectedCount++;
            deadline = Deadline.after(LoadTarget.CONNECT_TIMEOUT);
        }
        if (connectedCount < subscribers.length && deadline.isOver())
        {
            // It throws the reason.
            subscribers[connectedCount].awaitConnected(LAST_WAIT);
        }
        return connectedCount == subscribers.length;
    }

    @Override
    public long directMessages()
    {
        return isDirect ? Arrays.stream(subscribers).mapToLong(Subscriber::directMessages).sum() : 0;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(subscribers);
    }

    private boolean isConnected(final Subscriber subscriber)
    {
        if (!subscriber.isConnected() || !isDirect)
        {
            return subscriber.isConnected();
        }
        final DirectReadState state = subscriber.directReadState();
        if (!state.isAvailable() && (DirectReadState.CONNECTING != state || deadline.isOver()))
        {
            throw new RunException("--direct is not possible: " + state.description());
        }
        return state.isAvailable();
    }
}
