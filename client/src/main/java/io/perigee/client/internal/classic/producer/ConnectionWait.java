package io.perigee.client.internal.classic.producer;

/**
 * A short wait for the connections to the brokers of a route. Applications fetch the queues of a topic before their
 * first sends, which would otherwise all go to the broker that is connected first.
 */
final class ConnectionWait implements ProducerCommand
{
    private final ProducerRoute route;
    private long startNs;

    ConnectionWait(final ProducerRoute route)
    {
        this.route = route;
    }

    void start(final long nowNs)
    {
        startNs = nowNs;
    }

    void abandon()
    {
        route.endWarmUp();
    }

    /** Returns true when it is over. Called by the I/O thread. */
    boolean poll(final long nowNs)
    {
        if (route.isConnecting() && nowNs - startNs < TargetBroker.CONNECT_NS)
        {
            return false;
        }
        route.endWarmUp();
        return true;
    }
}
