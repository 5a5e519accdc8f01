package io.perigee.server.command;

import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.client.internal.lowlatency.session.SoleBroker;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Reports a further broker that gets a topic of a relay. A user who has named no source expects all messages of the
 * topics, and the relay reads only one broker.
 */
final class OtherSources implements AutoCloseable
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Null if the user has named the source. */
    private SoleBroker routes;
    private RelaySetup setup;
    private Set<String> known;
    private long pollNs = System.nanoTime();
    private volatile RelayFault fault;

    /** @param names of the brokers that may have the topics. */
    void watch(final PerigeeClient source, final RelaySetup relay, final Set<String> names)
    {
        routes = new SoleBroker(source.context(), relay.topics().stream().map(RelaySetup.Topic::source).toList());
        setup = relay;
        known = names;
    }

    /** Never waits. */
    void poll()
    {
        final long nowNs = System.nanoTime();
        if (null != routes && nowNs - pollNs >= INTERVAL_NS)
        {
            pollNs = nowNs;
            routes.poll(nowNs);
            fault = known.containsAll(routes.brokers()) ? null : faultOfOthers();
        }
    }

    /** Null while no other broker is known to have a topic. Any thread. */
    RelayFault fault()
    {
        return fault;
    }

    @Override
    public void close()
    {
        CloseHelper.close(routes);
    }

    private RelayFault faultOfOthers()
    {
        final String other = routes.brokers().stream().filter((name) -> !known.contains(name)).findFirst().orElse("");

        return new RelayFault(ErrorCode.BROKER_NOT_NAMED,
            "broker " + other + " has topic " + routes.topicAt(other) + " too, and this relay copies only from " +
            setup.sourceBroker(), "Restart it with --broker " + setup.sourceBroker() + ". Unless the other broker " +
            "has only copies, start a relay with its own --name for it.", null);
    }
}
