package io.perigee.example.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.perigee.client.ClientCounters;

import java.util.function.ToDoubleFunction;

/**
 * Binds the counters of a client to Micrometer: {@code new ClientMeters("risk", client.counters()).bindTo(registry)}.
 * The registry reads them in its own thread when it publishes, so the polling threads do no work for it.
 */
public final class ClientMeters implements MeterBinder
{
    private final Tags tags;
    private final ClientCounters counters;

    /**
     * Describe the meters of one client.
     *
     * @param name for the tag {@code client}.
     */
    public ClientMeters(final String name, final ClientCounters counters)
    {
        this.tags = Tags.of("client", name);
        this.counters = counters;
    }

    @Override
    public void bindTo(final MeterRegistry registry)
    {
        gauge(registry, "in.flight", ClientCounters::inFlight, "Sends that wait for the broker");
        gauge(registry, "lag", ClientCounters::lag, "Messages that subscribers have yet to handle");
        gauge(registry, "lag.bytes", ClientCounters::lagBytes, "Bytes that readers in log order have yet to pass");
        gauge(registry, "stale.subscribers", ClientCounters::staleSubscribers, "Subscribers that may lack messages");
        counter(registry, "back.pressured", ClientCounters::backPressured, "Offers that have met back-pressure");
        counter(registry, "refusals", ClientCounters::refusals, "Refused sends and sessions");
        counter(registry, "reconnects", ClientCounters::reconnects, "Sessions that have replaced a lost one");
    }

    private void gauge(
        final MeterRegistry into, final String name, final ToDoubleFunction<ClientCounters> value, final String help)
    {
        Gauge.builder("perigee.client." + name, counters, value).description(help).tags(tags).register(into);
    }

    private void counter(
        final MeterRegistry into, final String name, final ToDoubleFunction<ClientCounters> value, final String help)
    {
        FunctionCounter.builder("perigee.client." + name, counters, value).description(help).tags(tags)
            .register(into);
    }
}
