package io.perigee.server.command.message;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.SoleBroker;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reports each broker that a topic gains while a command reads it. */
public final class GainedBrokers implements AutoCloseable
{
    private final SoleBroker route;
    private final Set<String> known;
    private final Consumer<String> listener;

    /** @param known the names of the brokers that the command reads already. */
    public GainedBrokers(
        final ClientContext context,
        final String topic,
        final Collection<String> known,
        final Consumer<String> listener)
    {
        this.route = new SoleBroker(context, List.of(topic));
        this.known = new HashSet<>(known);
        this.listener = listener;
    }

    /** Never waits. */
    public void poll()
    {
        route.poll(System.nanoTime());
        if (!known.containsAll(route.brokers()))
        {
            route.brokers().stream().filter(known::add).forEach(listener);
        }
    }

    @Override
    public void close()
    {
        route.close();
    }
}
