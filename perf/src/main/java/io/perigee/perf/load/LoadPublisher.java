package io.perigee.perf.load;

import org.agrona.DirectBuffer;

/**
 * One producer. Used by the thread of its {@link PublisherLoop}.
 */
interface LoadPublisher extends AutoCloseable
{
    /**
     * Send one message, if there is room.
     *
     * @param buffer with the message, free again after the call.
     * @param offset of the message.
     * @param length of the message in bytes.
     * @return false if it must be offered again.
     */
    boolean offer(DirectBuffer buffer, int offset, int length);

    /**
     * Pass acknowledgements to the listener.
     *
     * @return amount of work.
     */
    int poll();

    /** Whether it calls {@link AckListener#onStored}, because its acknowledgements can overtake each other. */
    default boolean timesAcks()
    {
        return false;
    }

    @Override
    void close();
}
