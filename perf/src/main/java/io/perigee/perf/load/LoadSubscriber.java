package io.perigee.perf.load;

/**
 * The consumers of one subscription. Used by the thread of the subscribers.
 */
interface LoadSubscriber extends AutoCloseable
{
    /**
     * Pass messages to the handler.
     *
     * @param limit of messages for each consumer.
     * @return number of messages.
     */
    int poll(int limit);

    /** It is polled until it is connected. */
    default boolean isConnected()
    {
        return true;
    }

    /** Number of messages that it has read directly from the log of the broker. */
    default long directMessages()
    {
        return 0;
    }

    @Override
    void close();
}
