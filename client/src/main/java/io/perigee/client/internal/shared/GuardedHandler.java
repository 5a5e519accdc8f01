package io.perigee.client.internal.shared;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.ViewLender;
import io.perigee.protocol.ErrorCode;

/**
 * Calls the application's handler: names each message to the {@link CallGuard}, restores a compressed body, and lends
 * the view for the call only. Consecutive messages of one queue can share {@link #beginRun} and {@link #endRun}.
 */
public final class GuardedHandler implements MessageHandler
{
    private final ViewLender views = new ViewLender();
    private final CallGuard guard;
    private final boolean decompresses;
    /** The handler must return the credit of the stored length, so it cannot get a restored body. */
    private final boolean returnsCredit;
    private MessageHandler handler;

    public GuardedHandler(final Subscription subscription, final CallGuard guard)
    {
        this.guard = guard;
        decompresses = subscription.decompressesOr(true);
        returnsCredit = subscription.returnsCredit();
    }

    public GuardedHandler wrap(final MessageHandler messageHandler)
    {
        handler = messageHandler;
        return this;
    }

    /** Run an action directly before the next call of the handler, unless another handler is wrapped first. */
    public void precede(final Runnable action)
    {
        final MessageHandler next = handler;
        handler = (message) ->
        {
            handler = next;
            action.run();
            next.onMessage(message);
        };
    }

    @Override
    public void onMessage(final RecordView message)
    {
        beginRun(message);
        onMessageOfRun(message, message.queueOffset());
        endRun();
    }

    public void beginRun(final RecordView first)
    {
        guard.beginCallback("the handler", first.topicId(), first.queueId(), first.queueOffset());
    }

    public void onMessageOfRun(final RecordView message, final long queueOffset)
    {
        guard.onInput(queueOffset);
        final RecordView view =
            views.lend(0 == message.propertiesLength() || !decompresses ? message : restore(message));
        try
        {
            handler.onMessage(view);
        }
        finally
        {
            views.expire();
        }
    }

    public void endRun()
    {
        guard.endCallback();
    }

    private RecordView restore(final RecordView message)
    {
        if (returnsCredit && CompressedRecords.isCompressed(message))
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "offset " + message.queueOffset() +
                " of queue " + message.queueId() + " is compressed, and credit counts stored bytes: remove " +
                "returnsCredit(true), or call decompress(false) to get bodies as they are stored");
        }
        return CompressedRecords.restoreOrKeep(message, guard, true);
    }
}
