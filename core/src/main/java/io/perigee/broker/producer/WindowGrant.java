package io.perigee.broker.producer;

import io.perigee.broker.config.BrokerContext;

import java.util.function.IntSupplier;

/** How many sends of an idempotent producer may be unanswered. Any thread. */
public final class WindowGrant implements IntSupplier
{
    private final ProducerTable producers;

    public WindowGrant(final BrokerContext ctx, final ProducerTable producers)
    {
        this.producers = producers;
    }

    @Override
    public int getAsInt()
    {
        return producers.window();
    }
}
