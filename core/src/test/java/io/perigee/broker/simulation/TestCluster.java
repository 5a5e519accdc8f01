package io.perigee.broker.simulation;

import io.perigee.client.common.MQAdminMethods;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Running brokers and NameServers, for clients with threads of their own. Used by the test's thread.
 */
public interface TestCluster extends AutoCloseable
{
    /** Short, so that tests need not wait for retries. */
    List<Long> DELAYS_NS = List.of(TimeUnit.MILLISECONDS.toNanos(10));

    /** The shape of a cluster. */
    enum Topology
    {
        ONE_BROKER(List.of("b0")),
        /** They start in another order than that of their names. */
        THREE_BROKERS(List.of("b2", "b0", "b1")),
        RAFT_GROUP(List.of("b0", "b0", "b0"));

        private final List<String> processNames;

        Topology(final List<String> processNames)
        {
            this.processNames = processNames;
        }

        /** The broker name of each process. */
        public List<String> processNames()
        {
            return processNames;
        }

        /** The names in a route, sorted. */
        public List<String> brokerNames()
        {
            return processNames.stream().distinct().sorted().toList();
        }
    }

    Topology topology();

    /** Point a client at this cluster, before its start. */
    void connect(MQAdminMethods client);

    /** Restart all NameServers at once. They may not know any broker yet when this returns. */
    void restartNameServers();

    /** Restart the process that serves {@code b0}, and wait until it is back. A Raft group changes its leader. */
    void restartBroker();

    /** Throw if a server has failed. */
    void check();

    @Override
    void close();
}
