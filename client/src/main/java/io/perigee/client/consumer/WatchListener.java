package io.perigee.client.consumer;

import io.perigee.client.exception.MQClientException;

/**
 * Receives the result for each pattern that a consumer adds to a {@linkplain MessageSelector#byKeys watch list}. One
 * thread of the consumer calls it, beside those of the message listener.
 */
public interface WatchListener
{
    /**
     * A pattern applies at all brokers of its topic. With last values, those of its keys are consumed.
     */
    void onWatching(String topic, String pattern);

    /**
     * A broker has refused a pattern, which is no longer on the list. The consumer also logs the reason.
     */
    default void onWatchRefused(final String topic, final String pattern, final MQClientException reason)
    {
    }
}
