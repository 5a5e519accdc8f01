package io.perigee.client.impl.consumer;

import io.perigee.client.annotation.Internal;
import io.perigee.client.hook.ConsumeMessageHook;

import java.util.function.Consumer;

/**
 * Mirrors RocketMQ's class of this name, as far as applications use it to register hooks.
 */
public final class DefaultMQPushConsumerImpl
{
    private final Consumer<ConsumeMessageHook> registration;

    /** Create an instance that passes each hook to the consumer. Only the consumer calls this constructor. */
    @Internal
    public DefaultMQPushConsumerImpl(final Consumer<ConsumeMessageHook> registration)
    {
        this.registration = registration;
    }

    /**
     * Register a hook that runs before and after each call of the message listener. This method delegates to the
     * consumer's method of the same name.
     */
    public void registerConsumeMessageHook(final ConsumeMessageHook hook)
    {
        registration.accept(hook);
    }
}
