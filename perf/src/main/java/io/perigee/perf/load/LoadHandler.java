package io.perigee.perf.load;

import org.agrona.DirectBuffer;

/**
 * Receives the messages of one subscription, one at a time.
 */
@FunctionalInterface
interface LoadHandler
{
    /**
     * A message has arrived.
     *
     * @param stream within which messages keep their order, as in {@link MessageCheck#streamsPerTopic}.
     * @param buffer with its body, valid during the call.
     * @param offset of the body.
     * @param length of the body in bytes; 0 if the target has found the message changed.
     */
    void onMessage(int stream, DirectBuffer buffer, int offset, int length);
}
