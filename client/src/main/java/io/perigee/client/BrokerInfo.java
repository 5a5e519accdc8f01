package io.perigee.client;

import io.perigee.transport.BrokerAddress;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A broker, as a NameServer describes it.
 *
 * @param name            of the broker's group.
 * @param cluster         of the broker.
 * @param brokerId        0 is the master; slaves have others.
 * @param term            of the master.
 * @param readQueueCount  readable queues of the requested topic.
 * @param writeQueueCount writable queues of the requested topic.
 * @param permission      of the topic: 4 read, 2 write.
 * @param address         of its links.
 */
public record BrokerInfo(
    String name,
    String cluster,
    int brokerId,
    long term,
    int readQueueCount,
    int writeQueueCount,
    int permission,
    BrokerAddress address)
{
    /** Whether this replica is the master of its name, which accepts messages. */
    public boolean isMaster()
    {
        return 0 == brokerId;
    }

    /** One replica for each name, in their order: the master, or else a slave. */
    public static List<BrokerInfo> onePerName(final List<BrokerInfo> replicas)
    {
        final Map<String, BrokerInfo> byName = new LinkedHashMap<>();
        replicas.forEach((replica) ->
            byName.merge(replica.name, replica, (first, second) -> second.brokerId < first.brokerId ? second : first));
        return List.copyOf(byName.values());
    }
}
