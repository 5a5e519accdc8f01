package io.perigee.perf.load;

/**
 * Receives messages. Used by the thread of the subscriber.
 */
interface LoadSubscriber extends AutoCloseable
{
    /**
     * Pass messages to the handler.
     *
     * @param handler for each message.
     * @param limit   of messages.
     * @return number of messages.
     */
    int poll(LoadHandler handler, int limit);

    /** Number of messages that it has read directly from the log of the broker. */
    default long directMessages()
    {
        return 0;
    }

    @Override
    void close();
}
