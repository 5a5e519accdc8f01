package io.perigee.perf.load;

import org.agrona.DirectBuffer;

/**
 * Sends messages. Used by the thread of the publisher.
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

    /** The same while no message is due; it may sleep until one is. */
    default int pollBefore(final long dueNs)
    {
        return poll();
    }

    @Override
    void close();
}
