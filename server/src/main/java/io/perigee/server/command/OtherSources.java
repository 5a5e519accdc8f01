package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.relay.RelayFault;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.protocol.ErrorCode;

import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Reports a further broker that gets a topic of a relay. A user who has named no source expects all messages of the
 * topics, and the relay reads only one broker. Queries of routes wait, so they have a thread of their own.
 */
final class OtherSources implements AutoCloseable
{
    private static final long INTERVAL_S = 5;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor((task) ->
    {
        final Thread daemon = new Thread(task, "perigee-relay-routes");
        daemon.setDaemon(true);
        return daemon;
    });
    private volatile RelayFault fault;

    /** @param known the names of the brokers that may have the topics. */
    void watch(final PerigeeClient source, final RelaySetup setup, final Set<String> known)
    {
        thread.scheduleWithFixedDelay(() -> check(source, setup, known), INTERVAL_S, INTERVAL_S, SECONDS);
    }

    /** Null while no other broker is known to have a topic. */
    RelayFault fault()
    {
        return fault;
    }

    @Override
    public void close()
    {
        thread.shutdownNow();
    }

    private void check(final PerigeeClient source, final RelaySetup setup, final Set<String> known)
    {
        try (Admin admin = source.admin())
        {
            for (final RelaySetup.Topic topic : setup.topics())
            {
                for (final BrokerInfo broker : admin.brokers(topic.source()))
                {
                    if (!known.contains(broker.name()))
                    {
                        fault = new RelayFault(ErrorCode.BROKER_NOT_NAMED, "broker " + broker.name() + " has topic " +
                            topic.source() + " too, and this relay copies only from " + setup.sourceBroker(),
                            "Restart it with --broker " + setup.sourceBroker() + ". Unless the other broker has only " +
                            "copies, start a relay with its own --name for it.", null);
                        return;
                    }
                }
            }
            fault = null;
        }
        catch (final PerigeeException ignore)
        {
            // The relay itself reports a missing topic or NameServer. The last result holds until the next one.
        }
    }
}
