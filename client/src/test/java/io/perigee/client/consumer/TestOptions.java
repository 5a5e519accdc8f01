package io.perigee.client.consumer;

import io.perigee.client.MQAdmin;
import io.perigee.client.internal.classic.consumer.ConsumerOptions;

/**
 * Gives tests of the machinery the options of a consumer.
 */
public final class TestOptions
{
    public static ConsumerOptions of(final MQAdmin consumer)
    {
        return ((ConsumerSettings)consumer).options();
    }
}
