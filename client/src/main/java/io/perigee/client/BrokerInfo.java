package io.perigee.client;

import io.perigee.protocol.RouteScope;
import io.perigee.transport.BrokerAddress;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A broker, as a NameServer describes it.
 *
 * @param name            of the broker, which its master and slaves share.
 * @param cluster         of the broker.
 * @param brokerId        0 is the master or leader; slaves have higher ones, and a broker that is away has -1.
 * @param term            the leadership term (epoch number) of the broker's master.
 * @param readQueueCount  readable queues of the requested topic.
 * @param writeQueueCount writable queues of the requested topic.
 * @param permission      of the topic: 4 read, 2 write.
 * @param address         at which clients connect to the broker.
 * @param memberId        the replica's id in its Raft group; 0 if it belongs to no Raft group.
 */
public record BrokerInfo(
    String name,
    String cluster,
    int brokerId,
    long term,
    int readQueueCount,
    int writeQueueCount,
    int permission,
    BrokerAddress address,
    int memberId)
{
    /**
     * Create a copy of this description with a new broker id (0 for the master, any other for a slave) and a new
     * leadership term.
     */
    public BrokerInfo as(final int newBrokerId, final long newTerm)
    {
        return new BrokerInfo(
            name, cluster, newBrokerId, newTerm, readQueueCount, writeQueueCount, permission, address, memberId);
    }

    /**
     * The id that identifies this replica even after an election: its Raft member id, or its broker id if it belongs to
     * no Raft group.
     */
    public int replicaId()
    {
        return 0 == memberId ? brokerId : memberId;
    }

    /** Whether this replica is the master, which accepts the messages for its broker name. */
    public boolean isMaster()
    {
        return 0 == brokerId;
    }

    /**
     * Whether the broker belongs to the topic or the cluster, but no replica of it is registered there. It then has its
     * last queue counts and an empty address. It stays in the route until it returns, or an operator removes it.
     */
    public boolean isAway()
    {
        return RouteScope.AWAY == brokerId;
    }

    /** Select one replica for each broker name, in the order of the list: the master, or else a slave. */
    public static List<BrokerInfo> onePerName(final List<BrokerInfo> replicas)
    {
        final Map<String, BrokerInfo> byName = new LinkedHashMap<>();
        replicas.forEach((replica) -> byName.merge(replica.name, replica,
            (first, second) -> Integer.compareUnsigned(second.brokerId, first.brokerId) < 0 ? second : first));
        return List.copyOf(byName.values());
    }
}
