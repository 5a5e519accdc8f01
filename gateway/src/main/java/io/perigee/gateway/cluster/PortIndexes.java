package io.perigee.gateway.cluster;

import io.perigee.client.BrokerInfo;

import java.util.List;

/**
 * The place of each broker in the row of {@link Ports}.
 */
public interface PortIndexes
{
    int NONE = -1;

    /**
     * {@link #NONE} until it is assigned. It never changes afterwards.
     */
    int indexOf(String brokerName);

    /**
     * Try to give each broker an index.
     *
     * @param brokers all that the NameServers name, sorted by name.
     * @param onDone  runs on the loop, at once if each broker has an index.
     */
    void assign(List<BrokerInfo> brokers, Runnable onDone);
}
