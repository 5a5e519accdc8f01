package io.perigee.client;

import io.perigee.journal.record.RecordView;

/**
 * Receives messages, in the order of their queue. Called by {@link Subscriber#poll(MessageHandler, int)} only.
 */
@FunctionalInterface
public interface MessageHandler
{
    /**
     * A message arrived. If the handler throws, the message counts as not delivered: the poll rethrows the exception,
     * and the next poll delivers the message again.
     *
     * @param message in the transport's buffer; valid during the call only, and throws afterwards.
     */
    void onMessage(RecordView message);
}
