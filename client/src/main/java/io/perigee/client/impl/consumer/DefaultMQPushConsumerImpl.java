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

    /** Run a hook around each call of the listener, as the consumer's method of this name does. */
    public void registerConsumeMessageHook(final ConsumeMessageHook hook)
    {
        registration.accept(hook);
    }
}
