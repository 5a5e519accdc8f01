package io.perigee.client.impl.producer;

import io.perigee.client.annotation.Internal;
import io.perigee.client.hook.EndTransactionHook;
import io.perigee.client.hook.SendMessageHook;

import java.util.function.Consumer;

/**
 * Mirrors RocketMQ's class of this name, as far as applications use it to register hooks.
 */
public final class DefaultMQProducerImpl
{
    private final Consumer<SendMessageHook> registration;
    private final Consumer<EndTransactionHook> endRegistration;

    /** Create an instance that passes each hook to the producer. Only the producer calls this constructor. */
    @Internal
    public DefaultMQProducerImpl(
        final Consumer<SendMessageHook> registration, final Consumer<EndTransactionHook> endRegistration)
    {
        this.registration = registration;
        this.endRegistration = endRegistration;
    }

    /**
     * Register a hook that runs before and after each send. This method delegates to the producer's method of the same
     * name.
     */
    public void registerSendMessageHook(final SendMessageHook hook)
    {
        registration.accept(hook);
    }

    /**
     * Register a hook that runs after each decision about a transaction. This method delegates to the producer's method
     * of the same name.
     */
    public void registerEndTransactionHook(final EndTransactionHook hook)
    {
        endRegistration.accept(hook);
    }
}
