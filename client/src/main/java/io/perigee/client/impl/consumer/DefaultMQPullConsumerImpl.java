package io.perigee.client.impl.consumer;

import io.perigee.client.annotation.Internal;
import io.perigee.client.hook.ConsumeMessageHook;

import java.util.function.Consumer;

/**
 * Mirrors RocketMQ's class of this name, as far as applications use it to register hooks.
 */
public final class DefaultMQPullConsumerImpl
{
    private final Consumer<ConsumeMessageHook> registration;

    /** Create an instance that passes each hook to the consumer. Only the consumer calls this constructor. */
    @Internal
    public DefaultMQPullConsumerImpl(final Consumer<ConsumeMessageHook> registration)
    {
        this.registration = registration;
    }

    /**
     * Register a hook that runs at each pull that returns messages. This method delegates to the consumer's method of
     * the same name.
     */
    public void registerConsumeMessageHook(final ConsumeMessageHook hook)
    {
        registration.accept(hook);
    }
}
