package io.perigee.client.internal.shared;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;

import java.util.function.IntFunction;

/**
 * Calls the application's handler: names each message to the {@link CallGuard}, and restores a compressed body or warns
 * of it. Consecutive messages of one queue can share {@link #beginRun} and {@link #endRun}.
 */
public final class GuardedHandler implements MessageHandler
{
    private final CallGuard guard;
    private final IntFunction<String> topics;
    private final boolean decompresses;
    /** Whether a compressed body would surprise the application. */
    private boolean warnsOfCompression;
    private MessageHandler handler;

    /** @param topics the name of a topic id. */
    public GuardedHandler(
        final ClientContext context,
        final Subscription subscription,
        final CallGuard guard,
        final IntFunction<String> topics)
    {
        this.guard = guard;
        this.topics = topics;
        decompresses = subscription.decompressesOr(false);
        warnsOfCompression =
            !decompresses && subscription.decompressesOr(true) && context.get(ClientContext.LOGS_FAULTS);
    }

    public GuardedHandler wrap(final MessageHandler messageHandler)
    {
        handler = messageHandler;
        return this;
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
        handler.onMessage(0 == message.propertiesLength() ? message : restoreOrWarn(message));
    }

    public void endRun()
    {
        guard.endCallback();
    }

    private RecordView restoreOrWarn(final RecordView message)
    {
        if (warnsOfCompression && CompressedRecords.isCompressed(message))
        {
            warnsOfCompression = false;
            guard.reporter().warn("offset " + message.queueOffset() + " of queue " + message.queueId() + " of '" +
                topics.apply(message.topicId()) + "' is compressed, and the handler gets it as stored. Call " +
                "decompress(true) on the subscription for the original body, or decompress(false) to keep it so.");
        }
        return decompresses ? CompressedRecords.restoreOrKeep(message, guard, true) : message;
    }
}
