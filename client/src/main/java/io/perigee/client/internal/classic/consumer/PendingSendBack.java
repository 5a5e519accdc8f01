package io.perigee.client.internal.classic.consumer;

import io.perigee.protocol.ErrorCode;

/**
 * A message that is to be sent back to its broker.
 */
interface PendingSendBack
{
    /** Position of the message in the log of the broker. */
    long position();

    /** Level of its next delivery, as of {@link io.perigee.client.Subscriber#sendBack}. */
    int delayLevel();

    /** Whether it need not be sent any more. */
    boolean isCancelled();

    /**
     * Called once, by the I/O thread.
     *
     * @param code        of the broker; null if the request was cancelled.
     * @param explanation may be empty.
     */
    void onAnswer(ErrorCode code, String explanation);
}
