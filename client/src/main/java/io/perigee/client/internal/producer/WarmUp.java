package io.perigee.client.internal.producer;

import java.util.concurrent.TimeUnit;

/**
 * A short wait for the connections to the brokers of a route. Applications fetch the queues of a topic before their
 * first sends, which would otherwise all go to the broker that is connected first.
 */
final class WarmUp implements ProducerCommand
{
    /** From the first attempt to connect to a broker. */
    static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(1);

    private final TopicRoute route;
    private long startNs;

    WarmUp(final TopicRoute route)
    {
        this.route = route;
    }

    @Override
    public void execute(final ProducerAgent agent)
    {
        startNs = agent.nowNs();
        agent.onWarmUp(this);
    }

    @Override
    public void abandon(final long nowNs)
    {
        route.endWarmUp();
    }

    /** Returns true when it is over. Called by the I/O thread. */
    boolean poll(final long nowNs)
    {
        if (route.isConnecting() && nowNs - startNs < LIMIT_NS)
        {
            return false;
        }
        route.endWarmUp();
        return true;
    }
}
