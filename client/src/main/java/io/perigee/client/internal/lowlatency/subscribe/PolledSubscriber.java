package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/**
 * Guards the polls and the close of a subscriber against its own handler, other threads, and the close of its client.
 */
public abstract class PolledSubscriber implements Subscriber
{
    final CallGuard guard;
    boolean isClosed;

    private final MessageHandler onMessage = this::onMessage;
    private final boolean decompresses;
    /** Whether a compressed body would surprise the application. */
    private boolean warnsOfCompression;
    private MessageHandler handler;
    private boolean isPolling;

    PolledSubscriber(final ClientContext context, final Subscription subscription)
    {
        decompresses = subscription.decompressesOr(false);
        warnsOfCompression =
            !decompresses && subscription.decompressesOr(true) && context.get(ClientContext.LOGS_FAULTS);
        guard = new CallGuard(context.monitor());
        guard.topics(this::topic);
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
        handler = messageHandler;
        isPolling = true;
        try
        {
            return pollSessions(onMessage, limit);
        }
        finally
        {
            isPolling = false;
        }
    }

    private void onMessage(final RecordView message)
    {
        guard.beginCallback("the handler", message.topicId(), message.queueId(), message.queueOffset());
        if (warnsOfCompression && CompressedRecords.isCompressed(message))
        {
            warnOfCompression(message);
        }
        handler.onMessage(decompresses ? CompressedRecords.restoreOrKeep(message, guard, true) : message);
        guard.endCallback();
    }

    private void warnOfCompression(final RecordView message)
    {
        warnsOfCompression = false;
        guard.reporter().warn("offset " + message.queueOffset() + " of queue " + message.queueId() + " of '" +
            topic(message.topicId()) + "' is compressed, and the handler gets it as stored. Call decompress(true) " +
            "on the subscription for the original body, or decompress(false) to keep it so.");
    }
}
