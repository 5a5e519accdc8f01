package io.perigee.gateway.admin;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link SettingsTable} of each broker. */
public final class StoredSettings
{
    private static final long REFRESH_INTERVAL_MS = 10_000;
    private static final long RETRY_INTERVAL_MS = 1000;

    private final Map<Broker, SettingsTable> tables = new ConcurrentHashMap<>();
    private final Loop loop;

    public StoredSettings(final Loop loop, final Cluster cluster)
    {
        this.loop = loop;
        cluster.onBroker((broker) ->
        {
            tables.put(broker, new SettingsTable(cluster.client(), broker.name()));
            refresh(broker);
        });
    }

    /** Unlimited until the settings are read: the default could end the retries of a message too early. */
    public int maxRetries(final Broker broker, final String group)
    {
        return at(broker).isRead() ? at(broker).group(group).maxRetries() : Integer.MAX_VALUE;
    }

    /** Any thread. */
    SettingsTable at(final Broker broker)
    {
        return tables.get(broker);
    }

    /** Follows the changes of other gateways. After a failure the known settings stay. */
    private void refresh(final Broker broker)
    {
        broker.admin(at(broker)::refresh, (table, failure) ->
            loop.after(at(broker).isRead() ? REFRESH_INTERVAL_MS : RETRY_INTERVAL_MS, () -> refresh(broker)));
    }
}
