package io.perigee.client.impl.consumer;

import io.perigee.client.annotation.Internal;
import io.perigee.client.hook.ConsumeMessageHook;

import java.util.function.Consumer;

/**
 * The part of RocketMQ's class that applications use to register hooks.
 */
public final class DefaultMQPullConsumerImpl
{
    private final Consumer<ConsumeMessageHook> registration;

    /** Called by the consumer. */
    @Internal
    public DefaultMQPullConsumerImpl(final Consumer<ConsumeMessageHook> registration)
    {
        this.registration = registration;
    }

    /** Run a hook at each pull with messages, as the consumer's method of this name does. */
    public void registerConsumeMessageHook(final ConsumeMessageHook hook)
    {
        registration.accept(hook);
    }
}
