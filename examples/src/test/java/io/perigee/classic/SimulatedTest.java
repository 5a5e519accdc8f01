package io.perigee.classic;

import io.perigee.client.exception.MQClientException;
import io.perigee.protocol.access.Policy;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;

import java.nio.file.Path;
import java.time.Duration;

/**
 * All behaviours, each in a simulation of its own.
 */
class SimulatedTest
{
    static final String DELAYS = "perigee.broker.delay.levels=10ms";

    @Nested
    @PerigeeSimulation(replicas = 1, settings = DELAYS)
    class OneBroker extends Suite
    {
        @Override
        public Topology topology()
        {
            return Topology.ONE_BROKER;
        }
    }

    @Nested
    @PerigeeSimulation(brokers = 3, replicas = 1, settings = DELAYS)
    class ThreeBrokers extends Suite
    {
        @Override
        public Topology topology()
        {
            return Topology.THREE_BROKERS;
        }
    }

    @Nested
    @PerigeeSimulation(settings = DELAYS)
    class RaftGroup extends Suite
    {
        @Override
        public Topology topology()
        {
            return Topology.RAFT_GROUP;
        }
    }

    abstract static class Suite
        implements TestCluster, SendBehaviour, QueryBehaviour, GroupBehaviour, ListenerBehaviour, PullBehaviour,
        NamespaceBehaviour, FilterBehaviour, HookBehaviour, TraceBehaviour, RequestBehaviour, DelayBehaviour,
        TransactionBehaviour, LastValueBehaviour, OpenTracingBehaviour
    {
        private SimulatedCluster cluster;
        private Application app;

        @BeforeEach
        void start(final SimulatedCluster simulated) throws MQClientException
        {
            cluster = simulated;
            if (this instanceof AccessBehaviour)
            {
                applyPolicy(Users.policy(null));
            }
            app = new Application(this, "test");
            app.start();
        }

        @AfterEach
        void stop()
        {
            app.close();
        }

        @Override
        public Application app()
        {
            return app;
        }

        @Override
        public String nameServers()
        {
            return cluster.nameServer();
        }

        @Override
        public Path credentials(final String user)
        {
            return this instanceof AccessBehaviour ? Path.of(user + ".pem") : null;
        }

        @Override
        public void applyPolicy(final Policy policy)
        {
            cluster.applyPolicy(policy);
        }

        @Override
        public long nowMs()
        {
            return cluster.now().toEpochMilli();
        }

        @Override
        public void pause()
        {
            cluster.advance(Duration.ofMillis(1));
        }

        @Override
        public void restartNameServers()
        {
            cluster.restart(cluster.nameServerNode());
        }

        @Override
        public void restartBroker()
        {
            cluster.restart(cluster.leader());
            cluster.leader();
        }
    }
}
