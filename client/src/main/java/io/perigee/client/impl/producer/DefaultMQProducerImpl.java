package io.perigee.client.impl.producer;

import io.perigee.client.annotation.Internal;
import io.perigee.client.hook.SendMessageHook;

import java.util.function.Consumer;

/**
 * The part of RocketMQ's class that applications use to register hooks.
 */
public final class DefaultMQProducerImpl
{
    private final Consumer<SendMessageHook> registration;

    /** Called by the producer. */
    @Internal
    public DefaultMQProducerImpl(final Consumer<SendMessageHook> registration)
    {
        this.registration = registration;
    }

    /** The same as the producer's method of this name. */
    public void registerSendMessageHook(final SendMessageHook hook)
    {
        registration.accept(hook);
    }
}
