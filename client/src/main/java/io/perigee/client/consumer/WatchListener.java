package io.perigee.client.consumer;

import io.perigee.client.exception.MQClientException;

/**
 * Receives the result for each pattern that a consumer adds to a {@linkplain MessageSelector#byKeys watch list}. One
 * thread of the consumer calls it, concurrently with the threads of the message listener.
 */
public interface WatchListener
{
    /**
     * Called when a key pattern has taken effect at all brokers of its topic. If the subscription starts with the
     * newest stored message of each key, those of the matching keys have been consumed by then.
     */
    void onWatching(String topic, String pattern);

    /**
     * Called when a broker has refused a key pattern. The pattern is removed from the consumer's watch list, and the
     * reason is logged.
     */
    default void onWatchRefused(final String topic, final String pattern, final MQClientException reason)
    {
    }
}
