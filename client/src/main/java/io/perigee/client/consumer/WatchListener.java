package io.perigee.client.consumer;

import io.perigee.client.exception.MQClientException;

/**
 * Receives the result of each key pattern that a consumer adds to its
 * {@linkplain MessageSelector#byKeys key filter (watch list)}: the pattern takes effect, or is refused. One thread of
 * the consumer calls this listener, possibly while other threads run the message listener.
 */
public interface WatchListener
{
    /**
     * Called when a key pattern that the consumer has added to its key filter has taken effect at all brokers of the
     * topic. If the subscription starts with the newest stored message of each key, the consumer has by then consumed
     * that message for every key that matches the pattern.
     */
    void onWatching(String topic, String pattern);

    /**
     * Called when a broker has refused a key pattern that the consumer has added to its key filter. The pattern is
     * removed from the filter, and the reason is logged.
     */
    default void onWatchRefused(final String topic, final String pattern, final MQClientException reason)
    {
    }
}
